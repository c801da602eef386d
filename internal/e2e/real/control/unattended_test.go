//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// These tests cover an operator who is stepping a deletion, and then is slow or goes away.
//
// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// The operator stops just before the step that erases a topic's logs, and never takes it. However
// that pause ends, kstate must abandon the deletion, and the topic must keep its records.
func TestRealControlAbandonsUnconfirmedDeletion(t *testing.T) {
	// A stepped deletion waits two minutes for a key.
	const untilTimeout = 2*time.Minute + clitest.Timeout

	cluster := startProductionCluster(t, 4)
	op := newOperator(t, cluster)
	unrelated := op.createTopicWithProducer("unrelated", []int32{4, 1, 2})

	tests := []struct {
		topic    string // named after what happens
		endPause func() // also ends kstate
	}{
		{"reads-help", func() {
			op.press(keyHelp).waitFor("─ Help ─", "abandoning your deletion in")
			op.Await(untilTimeout, "the end of the countdown", func(screen string) bool {
				return !strings.Contains(screen, "abandoning your")
			})
			op.press("Escape").waitFor("is abandoned", "RUNNING")
			op.quit()
		}},
		{"reads-dialog", func() {
			op.press(keyAbandon).waitFor("the logs stay", "abandoning your deletion in")
			op.waitUpTo(untilTimeout, "is abandoned", "RUNNING")
			op.quit()
		}},
		{"answers-late", func() {
			op.press("Space").waitFor("y will delete answers-late", "abandoning your deletion in")
			op.waitUpTo(untilTimeout, "is abandoned", "RUNNING")
			op.Await(clitest.Timeout, "that ctrl+y is ignored", func(screen string) bool {
				op.Keys(keyFinishDeletion) // repeatedly, because a message about the deletion can replace the response
				return strings.Contains(screen, "the prompt has closed")
			})
			op.press(clitest.EscapeKey)
			op.waitUntilIdle("RUNNING")
			op.quit()
		}},
		{"loses-terminal", func() {
			op.Tmux("kill-server")
		}},
		{"presses-p", func() {
			op.press("p")
			op.press(keyMessages).waitFor("p does nothing here") // N lists the messages
			op.press("Escape").waitFor("NO WAY BACK", "Q abandon")
			op.quit()
		}},
		{"gets-sigterm", func() {
			op.terminate()
			op.waitFor("gets-sigterm is abandoned") // on standard error
		}},
		{"leader-dies", func() {
			cluster.KillBroker(4) // the leader of "unrelated"
			op.waitWithoutPauseTimeout(2*time.Minute, "is abandoned", "RUNNING", "broker 4 died")
			unrelated.waitForNewAcks()
			op.quit()
		}},
	}

	// The cases share a cluster, which is bound to t, so they are not subtests.
	for _, tt := range tests {
		t.Log(tt.topic)
		writes := op.createTopicWithProducer(tt.topic, []int32{1, 2, 3})
		op.takeOverAndStepDeletion(tt.topic)
		op.stepUpToLogErasure()

		tt.endPause()

		op.waitUntilUnmarked(tt.topic)
		writes.waitForNewAcks()
		op.waitForISR(tt.topic, 1, 2, 3)
		writes.checkNothingLost()
	}
	unrelated.checkNothingLost()
}

// An operator who reads for a minute at each stop must be able to step a deletion to its end.
func TestRealControlWaitsForSlowReader(t *testing.T) {
	const maxSteps = 12
	op := newOperator(t, startThreeBrokers(t))
	op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	op.takeOverAndStepDeletion("doomed")

	for steps := 0; op.isMarkedForDeletion("doomed"); steps++ {
		time.Sleep(time.Minute)
		screen := op.screen()
		if !strings.Contains(screen, "PAUSED") {
			t.Fatalf("after %d steps: want the controller still paused, got:\n%s", steps, screen)
		}
		if steps > maxSteps {
			t.Fatalf("the deletion takes more than %d steps:\n%s", maxSteps, screen)
		}
		op.press(keyStep)
		op.waitUntilIdle()
	}

	op.waitFor("doomed was deleted", "RUNNING")
	op.checkLogsOnDisk("doomed", 0)
}
