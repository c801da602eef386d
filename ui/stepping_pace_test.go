package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/command"
)

// The brokers keep working while the controller is paused. Still, an operator who takes time to read
// must be shown the same steps as one who doesn't. The brokers of this lab are so quick that they report
// their ISRs between any two keys of the slow operator.
func TestStepsDoNotDependOnOperatorsPace(t *testing.T) {
	t.Parallel()
	readingMillis := rounds.Tiered(250, 500, 30_000) // in a normal run, a thorough run and a sweep
	readingTime := time.Duration(readingMillis) * time.Millisecond

	// A test's scenario (see docs/scenarios.md) consists of the healthy cluster and its setup.
	const (
		healthy = `brokers 4
topic orders assignment 1,2,3;2,3,1;3,1,2
lag 100ms
catch-up 10ms
start:
 wait idle
`
		killBroker3  = " kill broker 3\n expect eventually leader orders-2 1\n wait idle\n"
		startBroker3 = " start broker 3\n expect eventually isr orders-2 1,2,3\n wait idle\n"
		deleteTopic  = " delete topic orders\n wait idle\n"
	)
	tests := []struct {
		name    string
		setup   string
		command command.Command
		endText string // the screen shows this when the command's work is done
	}{
		{
			name:    "deletion",
			command: command.DeleteTopic{Topic: "orders"},
			endText: "orders was deleted",
		},
		{
			name:    "blocked deletion",
			setup:   killBroker3 + deleteTopic,
			command: command.StartBroker{Broker: 3},
			endText: "orders was deleted",
		},
		{
			name:    "broker failure",
			command: command.KillBroker{Broker: 1},
			endText: "✓ replicas offline",
		},
		{
			name:    "broker start",
			setup:   killBroker3,
			command: command.StartBroker{Broker: 3},
			endText: "✓ replicas online",
		},
		{
			name:    "controlled shutdown",
			command: command.ShutDownBroker{Broker: 1},
			endText: "✓ replicas offline",
		},
		{
			name:    "preferred election",
			setup:   killBroker3 + startBroker3,
			command: command.RunElection{Strategy: model.PreferredStrategy},
			endText: "✓ written",
		},
		{
			name:    "reassignment",
			command: command.Reassign{TopicPartition: model.TP("orders", 0), Target: []int32{4, 2, 3}},
			endText: "✓ old replicas removed",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			fast := stepsAtPace(t, healthy+tt.setup, tt.command, tt.endText, 0)
			slow := stepsAtPace(t, healthy+tt.setup, tt.command, tt.endText, readingTime)

			if !slices.Equal(slow, fast) {
				t.Errorf("the slow operator got the steps\n%q\nwant those of the fast one:\n%q", slow, fast)
			}
		})
	}
}

// Brokers respond in any order, so steps are compared without the ID of the one that responded.
var respondingBrokerPattern = regexp.MustCompile(`that broker \d deleted`)

// stepsAtPace starts a lab and steps through a command, waiting for readingTime before each key. It
// returns the sentence with which the Step view announced each step.
func stepsAtPace(t *testing.T, scenario string, cmd command.Command, endText string, readingTime time.Duration) []string {
	o, _ := startScenario(t, "pace", scenario)
	o.waitUntilIdle()
	o.openPage("Step")
	o.stepThrough(cmd, nil) // pauses the controller, and sends the command
	o.waitForStop()

	var steps []string
	for o.hasPendingStep() {
		steps = append(steps, respondingBrokerPattern.ReplaceAllString(announcedSentence(o), ""))

		time.Sleep(readingTime)
		o.pressKeys(keyStep)
		waitForStepOrEndText(o, endText)
	}
	return steps
}

// announcedSentence returns the sentence in the Step view's row "Next".
func announcedSentence(o *operator) string {
	const sentenceGroup = 1
	return nextRowsPattern.FindStringSubmatch(o.text())[sentenceGroup]
}

// waitForStepOrEndText waits until the step that was just requested is done, and the controller either has
// another one or has finished the command. An idle controller may just be waiting for a broker.
func waitForStepOrEndText(o *operator, endText string) {
	o.waitFor("the next step or the end", func() bool {
		stepIsDone := o.controllerIsPaused() && !o.steps.hasInFlight()
		return stepIsDone && (o.hasPendingStep() || strings.Contains(o.text(), endText))
	})
}
