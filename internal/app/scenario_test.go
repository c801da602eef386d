package app_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model/frame"
	"kstate/model/history"
)

// A scenario (see docs/scenarios.md) has three sections. Start sets up a problem, Reached states the
// goal as expectations, and Solution gets there. PlayScenario returns how many expectations failed.

// Values for the solution parameter of app.PlayScenario.
const (
	withSolution = true
	startOnly    = false
)

func scenarioOptions(scenario *script.Scenario, seed uint64) app.LabOptions {
	return app.LabOptions{Scenario: scenario, Cluster: lab.Options{Seed: seed}}
}

// A transcript is an app.ScenarioReport that keeps the course of a scenario for failure messages.
type transcript struct{ strings.Builder }

func (t *transcript) Record(record history.Record) { fmt.Fprintln(t, labtest.RecordText(&record)) }
func (t *transcript) Begin(line script.Line)       { fmt.Fprintln(t, ">", line.Do) }
func (t *transcript) End(outcome script.Outcome) {
	fmt.Fprintf(t, "failed %t: %s\n", outcome.Failed, outcome.Text)
}

// Each scenario that comes with kstate must be solved by its own solution.
func TestShippedScenarios(t *testing.T) {
	t.Parallel()
	names := script.Names()
	if len(names) < 16 {
		t.Errorf("got %d shipped scenarios, want at least 16", len(names))
	}

	// A sample is enough, because the dashboard's tests solve each scenario with keystrokes.
	for _, name := range rounds.Sample(names, 4) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario, err := script.Shipped(name)
			must(t, err)

			var log transcript
			failed, err := app.PlayScenario(t.Context(), scenarioOptions(scenario, 1), withSolution, &log)

			if err != nil || failed > 0 {
				t.Errorf("got %d failed expectations and error %v, want neither\n%s", failed, err, &log)
			}
		})
	}
}

// checkGoalAfter plays a scenario's start and the given lines, and then checks its goal at once,
// without waiting for it.
func checkGoalAfter(t *testing.T, scenario *script.Scenario, lines []script.Line, wantReached bool) {
	t.Helper()
	scenario.Start = slices.Concat(scenario.Start, lines, scenario.Reached)

	var log transcript
	failed, err := app.PlayScenario(t.Context(), scenarioOptions(scenario, 1), startOnly, &log)
	if err != nil {
		t.Fatalf("%v\n%s", err, &log)
	}
	if reached := failed == 0; reached != wantReached {
		t.Errorf("goal reached: got %t, want %t\n%s", reached, wantReached, &log)
	}
}

func TestGoalsAreNotReachedAtStart(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"delete-topic", "offline-restart", "deletion-dead-broker"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario, err := script.Shipped(name)
			must(t, err)

			checkGoalAfter(t, scenario, nil, false)
		})
	}
}

// A goal must accept any solution that does what the goal's text asks for, and no shortcut. The
// comment beside a scenario's name gives the requirement that the shortcut violates.
func TestGoalsAcceptOnlyValidAlternativeSolutions(t *testing.T) {
	t.Parallel()
	tests := []struct {
		scenario    string
		solution    string
		wantReached bool
	}{
		{
			scenario: "recreation",
			solution: `
				start broker 2
				expect eventually znode /admin/delete_topics/orders absent
				create topic orders 3x1
				expect eventually partition orders-2 Online`,
			wantReached: true,
		},
		{
			scenario: "deletion-failover", // the new controller must finish the deletion
			solution: `
				continue
				expect eventually topic orders absent
				restart controller
				expect eventually epoch 2`,
			wantReached: false,
		},
		{
			scenario: "offline-restart", // no record may be lost
			solution: `
				elect unclean all
				expect eventually leader orders-0 2`,
			wantReached: false,
		},
		{
			scenario: "offline-unclean-election", // broker 1 must stay down
			solution: `
				start broker 1
				expect eventually leader orders-0 1`,
			wantReached: false,
		},
		{
			scenario: "offline-unclean-setting", // only the topic may allow unclean elections
			solution: `
				set unclean.leader.election.enable true
				expect eventually leader orders-0 2
				set unclean.leader.election.enable true of topic orders
				expect eventually event TopicUncleanLeaderElectionEnable`,
			wantReached: false,
		},
		{
			scenario: "balancer", // the automatic rebalance must move the leader
			solution: `
				elect preferred all
				expect eventually leader orders-0 1`,
			wantReached: false,
		},
		{
			scenario: "migration-back-by-hand", // broker 1 must stay down
			solution: `
				start broker 1
				expect eventually broker 1 live`,
			wantReached: false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.scenario, func(t *testing.T) {
			t.Parallel()
			text, _ := script.Text(tt.scenario)
			problem, _, _ := strings.Cut(text, "solution:")
			scenario, err := script.Parse(tt.scenario, problem+"solution:\n"+tt.solution+"\n")
			must(t, err)

			checkGoalAfter(t, scenario, scenario.Solution, tt.wantReached)
		})
	}
}

func TestLabSeedDeterminesTopicIDs(t *testing.T) {
	t.Parallel()
	first := topicZnodeWithSeed(t, 1)
	if first == "" {
		t.Fatal("the topic's znode is empty")
	}

	checkEqual(t, "topic znode with the same seed", topicZnodeWithSeed(t, 1), first)
	if topicZnodeWithSeed(t, 2) == first {
		t.Errorf("seeds 1 and 2 both gave %s, want different topic IDs", first)
	}
}

// topicZnodeWithSeed plays a scenario with one topic, and returns the znode that holds its ID.
func topicZnodeWithSeed(t *testing.T, seed uint64) string {
	scenario, err := script.Parse("x", "brokers 1\ntopic a 1x1\nstart:\nwait idle\n")
	must(t, err)
	probe := &znodeProbe{path: "/brokers/topics/a"}
	scenario.Start = append(scenario.Start, script.Line{Do: &script.Expect{Condition: probe}})

	_, err = app.PlayScenario(t.Context(), scenarioOptions(scenario, seed), startOnly, &transcript{})
	must(t, err)
	return probe.data
}

// A znodeProbe is a scenario condition that always holds. It reads a znode while the lab is running.
type znodeProbe struct{ path, data string }

func (p *znodeProbe) String() string { return "probe " + p.path }

func (p *znodeProbe) Holds(_ *frame.Frame, cluster script.Surroundings) (bool, string) {
	p.data = string(cluster.Znode(p.path).Data)
	return true, ""
}
