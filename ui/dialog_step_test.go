package ui

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// A question about a change offers two keys: y runs the change, and s pauses the controller to step
// through it.

// s and y may be letters of the name, so neither acts before enter. Nothing is paused until the operator has chosen.
func TestStepOrRunIsChosenAfterTypedName(t *testing.T) {
	f := labFrame()
	f.Mode = model.ControlMode
	f.PauseLimit = 20_000
	s := newScreen(f, 120, 24).pressKeys("D").typeText("orders").pressKeys("enter")
	s.setFrame(withPlan(f, samplePlan(1), nil))
	request := model.DeleteTopic{Topic: "orders"}

	s.typeText("orderss").pressKeys("backspace", "y", "backspace", "enter", "enter")
	checkContains(t, "after the name", s.text(),
		"s step  y delete",
		"(20 s at most without a keypress) or you",
		"quit, the deletion will be abandoned",
		"only if you keep stepping, or press space and",
		"ctrl+y")
	checkSentExactly(t, s.commands, request)

	s.pressKeys("s")
	checkSentExactly(t, s.commands, request, model.Pause{ForPlan: true}, model.Consent{Number: 1, Typed: "orders"})
}

func TestSTypedAheadDoesNotConfirmPlan(t *testing.T) {
	f := labFrame()
	f.Mode = model.ControlMode
	plan := samplePlan(1)
	plan.Risk = model.NoDataLoss
	s := newScreen(f, 80, 24).pressKeys("C").typeText("fresh").pressKeys("enter")

	// Press s before the plan has arrived, and again before it is drawn.
	s.pressKeys("s")
	s.setFrame(withPlan(f, plan, nil))
	s.press(keyPress("s"))

	checkNothingSent(t, s.commands[1:]) // only the plan was requested
	checkContains(t, "the plan", s.text(), "s was pressed before the plan")
}

// Each kind of work stops before its first effect, although the operator has not paused the controller.
func TestSStopsBeforeFirstEffect(t *testing.T) {
	const scenario = "brokers 4\ntopic orders assignment 1,2,3;2,3,1;3,1,2\nstart:\n wait idle\n"
	tests := []struct {
		name         string
		openQuestion keystrokes
		wantNextStep string
	}{
		{"delete a topic", keystrokes{"D", typing("orders"), "enter"}, "Take 3 partitions offline"},
		{"create a topic", keystrokes{"C", typing("fresh"), "enter"}, "Create fresh-0"},
		{"reassign", keystrokes{"R", typing("orders-0"), "tab", typing("2,3,4"), "enter"}, "Add broker 4 to orders-0"},
		{"kill a broker", keystrokes{"K", typing("1")}, "Take orders-0 offline"},
		{"shut down a broker", keystrokes{"d", typing("1")}, "Elect broker 2 for orders-0"},
		{"start a broker", keystrokes{"S", "enter"}, "Tell 4 brokers"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			o, _ := startScenario(t, "step", scenario)
			o.waitUntilIdle()
			o.perform(tt.openQuestion...)

			o.pressKeys("s")
			o.waitForMatch("Next ═  " + tt.wantNextStep + ".*\n PAUSED")

			view := o.frame.View
			if view.TopicCount < 1 {
				t.Error("got no topics, want orders to remain")
			}
			if got := view.PartitionCounts[model.OnlinePartition]; got != 3 {
				t.Errorf("got %d online partitions, want still 3:\n%s", got, o.text())
			}
			if got := view.ReplicaCounts[model.OnlineReplica]; got != 9 {
				t.Errorf("got %d online replicas, want still 9:\n%s", got, o.text())
			}
		})
	}
}

// stepDeletionToEnd deletes a topic with s, and takes all its steps. The controller is then idle, but paused.
func stepDeletionToEnd(o *operator, topic string) {
	o.t.Helper()
	const moreThanEnoughSteps = 12
	o.waitUntilIdle()
	o.pressKeys("D").typeText(topic).pressKeys("enter", "s")
	for range moreThanEnoughSteps {
		o.pressKeys("right")
	}
	o.waitForMatch(topic + " was deleted.*PAUSED")
	o.waitFor("the last step", func() bool { return o.frame.At == nil && len(o.steps.queued) == 0 })
}

// If the controller stayed paused, y in the next question would seem to do nothing.
func TestYRunsDeletionAfterSteppedChange(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "two", "brokers 3\ntopic orders 1x1\ntopic other 1x1\nstart:\n wait idle\n")
	stepDeletionToEnd(o, "orders")

	o.pressKeys("D").typeText("other").pressKeys("enter", "y")
	o.waitForMatch("other was deleted.*RUNNING")
}

func TestYMovesLeadersAfterSteppedChange(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "skew", "brokers 2\ntopic orders assignment 1,2;1,2\ntopic other 1x1\nstart:\n wait idle\n")
	stepDeletionToEnd(o, "other")

	o.pressKeys("V", balanceTab)
	o.waitForText("1 leader will change")
	o.pressKeys("y")
	o.waitForMatch("RUNNING.*changed as planned")
}

func TestYResumesOnlyIdleLabAfterStepping(t *testing.T) {
	tests := []struct {
		name       string
		mode       model.Mode
		nextStep   model.Step
		wantResume bool
	}{
		{name: "idle lab", mode: model.LabMode, wantResume: true},
		{name: "lab with a step left", mode: model.LabMode, nextStep: &model.MovePartition{}},
		{name: "control mode", mode: model.ControlMode},
	}
	isContinue := func(c model.Command) bool {
		_, ok := c.(model.Continue)
		return ok
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, command := range commandsWithWork {
				// The controller is paused because the operator chose to step through a deletion.
				s := newScreen(labFrame(), 80, 24).openPage("Topics").pressKeys("D", "s")
				paused := *s.frame
				paused.Mode = tt.mode
				paused.Run = model.Paused
				paused.At = tt.nextStep
				s.setFrame(&paused)
				sentBefore := len(s.commands)

				s.dialogs.push(&question{onYes: outcome{close: 1, command: command, confirmed: true}})
				s.pressKeys("y")

				checkLastSent(t, s, command)
				sent := s.commands[sentBefore:]
				if resumes := slices.ContainsFunc(sent, isContinue); resumes != tt.wantResume {
					t.Errorf("%T: y sent %#v, want resume=%t", command, sent, tt.wantResume)
				}
			}
		})
	}
}

// commandsWithWork has one command of each type that gives the lab's controller work.
var commandsWithWork = []model.Command{
	model.CreateTopic{}, model.AddPartitions{}, model.DeleteTopic{}, model.Reassign{},
	model.RunElection{}, model.MoveLeaders{},

	model.StartBroker{}, model.KillBroker{}, model.ShutDownBroker{}, model.RestartBroker{},
	model.ExpireSession{}, model.CutBroker{}, model.HealBroker{}, model.SetBehavior{},
	model.FailLogDir{}, model.RepairLogDirs{}, model.FillDisk{},

	model.WriteZnode{}, model.ChangeSetting{}, model.ForceMove{}, model.Produce{}, model.ReleaseAnswers{},
	model.MoveController{}, model.RestartController{}, model.RivalTakesOver{}, model.RivalLeaves{},
	model.Sequence{Commands: []model.Command{model.ClearFault{}, model.MoveLeaders{}}},
}

// commandsWithoutWork names the other types. By line, they inspect the cluster, control stepping, prepare
// or end work, and exist only on real clusters.
var commandsWithoutWork = strings.Fields(`
	Inspect Explain AskBrokers PreviewElection PreviewLeaders PreviewStep PreviewDrop Travel LookAt Rehearse
	Pause Continue KeepPaused StepBy RunUntil ChangePace SetPace SetBreakpoint
	InjectFault ClearFault ResetLab DropStep StopBatches
	Consent Withdraw TakeOver CancelDeletion`)

// A new type of command must join one of the two lists, or the test above could miss it.
func TestEveryCommandIsListedWithOrWithoutWork(t *testing.T) {
	listed := slices.Clone(commandsWithoutWork)
	for _, command := range commandsWithWork {
		listed = append(listed, commandTypeName(command))
	}
	slices.Sort(listed)

	if want := declaredCommandTypes(t); !slices.Equal(listed, want) {
		t.Errorf("the lists have\n%v\nwant the types in package model:\n%v", listed, want)
	}
}

// declaredCommandTypes returns the sorted names of the types that implement model.Command.
func declaredCommandTypes(t *testing.T) []string {
	markerMethod := regexp.MustCompile(`(?m)^func \((\w+)\) command\(\)`)
	files, _ := filepath.Glob("../model/*.go")

	var names []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range markerMethod.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	slices.Sort(names)
	return names
}
