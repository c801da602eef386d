//go:build unix

package terminal_test

import (
	"strings"
	"testing"
)

// With --allow-faults, the F key of kstate control injects faults into a live cluster. For startControl,
// see control_cluster_test.go. For AnswerDialog, see helpers_test.go.

func TestControlInjectsFaults(t *testing.T) {
	t.Parallel()
	cluster := startControl(t, "--allow-faults", "--inter-broker-protocol", "3.9",
		"--override", "auto.leader.rebalance.enable=false")
	pane := cluster.pane
	waitForText(pane, "controller kstate epoch 1")
	cluster.startBrokers(1)
	onBroker1 := []int32{1}

	// Events are handled in order. Once this topic is online, no write of the takeover is left that could
	// trigger the fault.
	cluster.createTopic("first", 1, onBroker1)
	cluster.waitUntilOnline(1, 1)

	// End the session just before the next write. The topic comes online anyway, in the next epoch.
	pane.AnswerDialog("F", "Faults", "Down", "Down", "Down", "y")
	waitForText(pane, "faults: 1")
	cluster.createTopic("a", 1, onBroker1)
	waitForText(pane, "controller kstate epoch 2")
	cluster.waitUntilOnline(2, 2)

	// Hold back the broker's next response. A late response to an earlier request may trigger this at once.
	pane.AnswerDialog("F", "Faults", "Down", "Down", "Down", "Down", "y")
	waitForScreen(pane, "that the fault is armed or triggered", func(screen string) bool {
		return strings.Contains(screen, "faults: 1") || strings.Contains(screen, "held responses: 1")
	})
	cluster.createTopic("b", 1, onBroker1)
	waitForText(pane, "held responses: 1")

	// Release the response. That entry comes just before the last two, which clear the faults.
	pane.AnswerDialog("F", "release broker 1's responses", "End", "Up", "Up", "y")
	waitForText(pane, "released 1 answer")
	pane.Keys("q")
}

func TestFaultKeyNamesMissingFlag(t *testing.T) {
	t.Parallel()
	pane := startControl(t).pane

	pane.Keys("F")

	waitForText(pane, "--allow-faults")
	pane.Keys("q")
}
