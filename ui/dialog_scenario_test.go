package ui

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// A lab that runs a scenario shows its goal in a banner. The key H opens the scenario's hints.

// scenarioFrame shows a lab that runs a scenario, and is paused before a write to the state of orders-1.
// A fault is armed, and a response from the silent broker 2 is held back.
func scenarioFrame() *frame.Frame {
	f := inspectedFrame()
	f.Scenario = &frame.Scenario{
		Name:     "deletion-dead-broker",
		Title:    "A deletion that waits",
		Goal:     "Unblock the deletion of orders, which is waiting for broker 3",
		Teaches:  []string{"A topic with a replica on a dead broker is not eligible for deletion"},
		Hints:    []string{"Press 5", "Start broker 3 (S)"},
		Solution: []string{"start broker 3", "expect eventually topic orders absent"},
		Goals: []frame.GoalCheck{
			{Text: "topic orders is gone", Found: "exists"},
			{Text: "broker 3 is up", Holds: true, Found: "live"},
		},
	}
	f.Settings = []model.SettingValue{
		{Name: "unclean.leader.election.enable", Value: "false"},
		{Name: "delete.topic.enable", Value: "true", AtStart: true},
	}

	fault := command.Fault{
		Match:  command.FaultMatch{At: command.AtOp, Op: command.AnyWrite, Path: "/admin/*", Nth: 2},
		Effect: command.FaultEffect{Kind: command.LostAfter},
	}
	f.Faults = []command.ArmedFault{{ID: 4, Seen: 1, Fault: fault}}
	f.Held = []command.HeldAnswer{{Broker: 2, Request: "StopReplica orders-0 epoch=-2 delete"}}
	f.Brokers[1].Behavior = "silent"
	return f
}

func TestScenarioBannerFallsBackToTitleAndName(t *testing.T) {
	f := scenarioFrame()
	f.Scenario.Goal = ""
	f.Scenario.Goals = nil
	text := newScreen(f, 80, 24).text()
	checkContains(t, "without a goal", text, "Scenario: A deletion that waits")
	checkOmits(t, "without a goal", text, "Goal:")

	f.Scenario.Title = ""
	checkContains(t, "without a goal or title", newScreen(f, 80, 24).text(), "Scenario: deletion-dead-broker")
}

func TestScenarioBannerHidesNeitherTabsNorGraphs(t *testing.T) {
	stages := []struct {
		name       string
		change     func(*frame.Scenario)
		wantPrefix string
	}{
		{"ready", func(*frame.Scenario) {}, "Goal: "},
		{"setting up", func(s *frame.Scenario) { s.Doing = "kill broker 3" }, "Setting up: "},
		{"reached", func(s *frame.Scenario) { s.Reached = true }, "✓ Goal reached: "},
		{"failed", func(s *frame.Scenario) { s.Failed = "line 3" }, "Setup failed: "},
	}
	for _, size := range []terminalSize{{60, 16}, {80, 24}, {100, 30}, {160, 50}} {
		for _, stage := range stages {
			t.Run(fmt.Sprintf("%dx%d/%s", size.w, size.h, stage.name), func(t *testing.T) {
				for _, view := range viewNames() {
					f := scenarioFrame()
					stage.change(f.Scenario)

					text := newScreen(f, size.w, size.h).showView(view).text()

					rows := strings.Split(text, "\n")
					checkContains(t, "the tabs above "+view, rows[0], "5 Log")
					banner := rows[2]
					if !strings.HasPrefix(banner, stage.wantPrefix) || !strings.HasSuffix(banner, "H hints") {
						t.Errorf("%s: got the banner %q, want %q", view, banner, stage.wantPrefix+"… H hints")
					}
					if view == "Step" && size.w >= 80 {
						checkContains(t, "the graphs", text, "DeletionSuccessful", "Offline")
					}
				}
			})
		}
	}
}

func TestScenarioShowsLessonOnlyAfterGoal(t *testing.T) {
	f := scenarioFrame()
	checkOmits(t, "before the goal", newScreen(f, 80, 24).pressKeys("H").text(), "Learn:")

	f.Scenario.Reached = true
	checkContains(t, "after the goal", newScreen(f, 80, 24).pressKeys("H").text(), "Learn:")
}

func TestScenarioPictures(t *testing.T) {
	var pictures album
	pictures.add("the banner above Home", newScreen(scenarioFrame(), 80, 24).text())

	dialogKeys := [][]string{
		{"H"},              // the goal
		{"H", "h", "s"},    // with a hint and the solution
		{"F"},              // faults
		{"3", "down", "Z"}, // ways to break broker 2
		{"2", "O"},         // a topic's configs
		{"U"},              // a breakpoint
	}
	for _, keys := range dialogKeys {
		pictures.add(strings.Join(keys, " "), dialogText(newScreen(scenarioFrame(), 80, 24).pressKeys(keys...)))
	}
	pictures.add("H h s at 60x16", dialogText(newScreen(scenarioFrame(), 60, 16).pressKeys("H", "h", "s")))
	pictures.add("F at 60x16", dialogText(newScreen(scenarioFrame(), 60, 16).pressKeys("F")))

	// A request to a broker has other faults than a write to ZooKeeper.
	entry := model.StopReplicaEntry{TopicPartition: model.TP("orders", 0), Delete: true}
	atRequest := scenarioFrame()
	atRequest.PendingStep = &model.Send{
		Broker:  2,
		Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{entry}},
	}
	atRequest.Forecast = nil
	pictures.add("F at a request", dialogText(newScreen(atRequest, 80, 24).pressKeys("F")))

	checkGolden(t, "scenario", pictures.String())
}
