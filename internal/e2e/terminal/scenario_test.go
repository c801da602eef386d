//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// These tests open the lab's built-in scenarios in a terminal. AnswerDialog presses a key, waits for the dialog
// with the given title, and presses the remaining keys.

// The scenario pauses before an election. Its goal is to make the election's write fail with BADVERSION.
func TestScenarioCanBePlayedToItsGoal(t *testing.T) {
	t.Parallel()
	for _, size := range testSizes() {
		t.Run(size.String(), func(t *testing.T) {
			pane := clitest.OpenPane(t, size.width, size.height, "lab", "badversion-race")
			pane.AwaitHome()
			showsTask := clitest.ContainsAll("Goal: ", "next: Elect broker 2 for orders-0")
			waitForScreen(pane, "the finished setup", func(screen string) bool {
				return showsTask(screen) && !strings.Contains(screen, "Setting up")
			})

			// Ask for a hint.
			pane.AnswerDialog("H", "Scenario badversion-race", "h")
			waitForText(pane, "Hint: Inject a fault")
			pane.LeaveDialogs()

			// Arm the first fault in the list, which is BADVERSION for the next write, and continue.
			pane.StopTyping()
			pane.AnswerDialog("F", "Faults", "y")
			waitForText(pane, "faults: 1")
			pane.Keys("Space")

			waitForText(pane, "✓ Goal reached")
			if screen, _ := pane.Capture(); strings.Contains(screen, "faults: 1") {
				t.Errorf("the fault still counts as armed after it was triggered:\n%s", screen)
			}
			pane.Keys("q")
		})
	}
}

func TestScenarioShowsDisksAndAppliesConfigChange(t *testing.T) {
	t.Parallel()
	pane := clitest.OpenPane(t, 160, 50, "lab", "delete-topic")
	waitForCounts(pane, stateCounts{"OnlinePartition": 3}, "Goal: ")

	// Inspect the first broker.
	pane.Keys("3")
	pane.Keys("Enter")
	waitForText(pane, "Log directories", "/lab/broker-1/0", "orders-0")

	// Turn off delete.topic.enable, which restarts the controller.
	pane.AnswerDialog("O", "Configuration", "Down", "y")
	waitForText(pane, "the controller was restarted because Kafka")
	waitForText(pane, "kstate epoch 2")

	// A new controller has its epoch before it has read the topics, and D needs a selected row.
	pane.Keys("2")
	waitForText(pane, "Topic clicks")

	// The log shows that the controller now drops a deletion request.
	pane.AnswerDialog("D", "delete topic clicks", "y")
	pane.Keys("v")
	waitForText(pane, "removing topics [clicks] since delete topic is disab")
	pane.Keys("q")
}
