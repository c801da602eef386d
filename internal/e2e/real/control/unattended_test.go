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
// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// The operator stops at a deletion's NO WAY BACK, and never takes it. However
// that pause ends, kstate must abandon the deletion, and the topic must keep its records.
func TestRealControlAbandonsUnconfirmedDeletion(t *testing.T) {
	cluster := startProductionCluster(t, 4)
	op := newOperator(t, cluster)
	unrelated := op.createTopicWithProducer("unrelated", []int32{4, 1, 2})

	tests := []struct {
		name     string             // also of the case's topic
		endPause func(op *operator) // also ends kstate
	}{
		{"reads-help", readHelpUntilTimeout},
		{"reads-dialog", readAbandonPromptUntilTimeout},
		{"answers-late", confirmAfterTimeout},
		{"loses-terminal", closeTerminal},
		{"presses-p", pressUnusedKeyAndQuit},
		{"gets-sigterm", terminateAndReadMessage},
		{"leader-dies", func(op *operator) { killLeaderOfOtherTopic(op, unrelated) }},
	}

	// The cases share a cluster, which is bound to t, so they are not subtests.
	for _, tt := range tests {
		t.Log(tt.name)
		topic := tt.name
		writes := op.createTopicWithProducer(topic, []int32{1, 2, 3})
		op.takeOverAndStepDeletion(topic)
		op.stepUpToNoWayBack()

		tt.endPause(op)

		writes.waitForNewAcks()
		op.waitForISR(topic, 1, 2, 3)
		writes.checkNothingLost()
	}
	unrelated.checkNothingLost()
}

// A stepped deletion waits two minutes for a key. Its countdown reads "abandoning your deletion in 90 s".
const untilPauseTimesOut = 2*time.Minute + clitest.Timeout

// readHelpUntilTimeout leaves the help open, which must not stop the countdown.
func readHelpUntilTimeout(op *operator) {
	op.press(keyHelp).waitFor("─ Help ─", "abandoning your deletion in")
	op.Await(untilPauseTimesOut, "the end of the countdown", func(screen string) bool {
		return !strings.Contains(screen, "abandoning your")
	})

	// A key that follows Escape too soon would arrive as that key with Alt.
	op.press(clitest.EscapeKey)
	op.Await(clitest.Timeout, "the end of the help", func(screen string) bool {
		return !strings.Contains(screen, "─ Help ─")
	})
	op.waitFor("is abandoned", "RUNNING")
	op.quit()
}

// readAbandonPromptUntilTimeout opens the prompt to abandon the deletion, and never answers it.
func readAbandonPromptUntilTimeout(op *operator) {
	op.press(keyAbandon).waitFor("the logs stay", "abandoning your deletion in")
	op.waitUpTo(untilPauseTimesOut, "is abandoned", "RUNNING")
	op.quit()
}

// confirmAfterTimeout opens the prompt to finish the deletion, and confirms it too late.
func confirmAfterTimeout(op *operator) {
	op.press(keyResume).waitFor("y will delete answers-late", "abandoning your deletion in")
	op.waitUpTo(untilPauseTimesOut, "is abandoned", "RUNNING")

	// Press repeatedly, because a message about the deletion can replace the response.
	op.pressUntil(keyFinishDeletion, "that the key is ignored", clitest.ContainsAll("the prompt has closed"))

	op.press(clitest.EscapeKey) // a bare "Escape" could merge with the key that waitUntilIdle sends
	op.waitUntilIdle("RUNNING")
	op.quit()
}

// closeTerminal does what a lost SSH connection would.
func closeTerminal(op *operator) {
	op.Tmux("kill-server")
}

// pressUnusedKeyAndQuit presses p, which must leave the deletion paused, and then quits.
func pressUnusedKeyAndQuit(op *operator) {
	op.press("p")
	op.press(keyMessages).waitFor("p does nothing here")
	op.press("Escape").waitFor("NO WAY BACK", "Q abandon") // still before the erasure
	op.quit()
}

// terminateAndReadMessage sends SIGTERM, after which kstate must report the outcome on standard error.
func terminateAndReadMessage(op *operator) {
	op.terminate()
	op.waitFor("gets-sigterm is abandoned")
}

// killLeaderOfOtherTopic kills broker 4, which leads the topic of writes. The failover must end the
// pause, even though the operator keeps pressing keys.
func killLeaderOfOtherTopic(op *operator, writes *producer) {
	op.cluster.KillBroker(4)
	op.waitWithoutPauseTimeout(2*time.Minute, "is abandoned", "RUNNING", "broker 4 died")
	writes.waitForNewAcks()
	op.quit()
}

// An operator who reads for a minute at each stop must be able to step a deletion to its end.
func TestRealControlWaitsForSlowReader(t *testing.T) {
	const maxSteps = 12
	op := newOperator(t, startThreeBrokers(t))
	op.createTopicWithProducer("doomed", []int32{1, 2, 3})
	op.takeOverAndStepDeletion("doomed")

	for steps := 0; op.topicExists("doomed"); steps++ {
		time.Sleep(time.Minute)
		screen := op.screen()
		if !strings.Contains(screen, "PAUSED") {
			t.Fatalf("after %d steps: want the controller still paused, got:\n%s", steps, screen)
		}
		if steps > maxSteps {
			t.Fatalf("the deletion takes more than %d steps:\n%s", maxSteps, screen)
		}
		op.takeStep()
		op.waitUntilIdle()
	}

	op.waitFor("doomed was deleted", "RUNNING")
	op.checkLogsOnDisk("doomed", 0)
}
