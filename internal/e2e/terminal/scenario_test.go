//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Plays a scenario in a terminal: it is set up, a key injects a fault into the next step,
// and the goal is reached.
func TestAScenarioInATerminal(t *testing.T) {
	t.Parallel()
	for _, size := range sizes() {
		p := clitest.OpenPane(t, size[0], size[1], "lab", "badversion-race")
		p.Home()
		p.Await(clitest.Timeout, "the situation", func(text string) bool {
			return clitest.Holding("Goal: ", "next: Elect broker 2 for orders-0")(text) && !strings.Contains(text, "Setting up")
		})
		p.Asked("H", "Scenario badversion-race", "h")
		p.Await(clitest.Timeout, "a hint", clitest.Holding("Hint: Inject a fault"))
		p.LeaveDialogs()
		p.Asked("F", "Faults", "y") // BADVERSION for the next write
		p.Await(clitest.Timeout, "the fault armed", clitest.Holding("faults: 1"))
		p.Keys("Space")
		p.Await(clitest.Timeout, "the goal reached", clitest.Holding("✓ Goal reached"))
		if text, _ := p.Capture(); strings.Contains(text, "faults: 1") {
			t.Errorf("a spent fault still counts:\n%s", text)
		}
		p.Keys("q")
	}
}

// A key changes a setting of the lab, and the inspector shows a broker's disk.
func TestSettingsAndDisksInATerminal(t *testing.T) {
	t.Parallel()
	p := clitest.OpenPane(t, 160, 50, "lab", "delete-topic")
	p.Await(clitest.Timeout, "the situation", func(text string) bool {
		return strings.Contains(text, "Goal: ") && clitest.GraphCounts(text)["OnlinePartition"] == 3
	})
	p.Keys("3")
	p.Keys("Enter")
	p.Await(clitest.Timeout, "the disk", clitest.Holding("Log directories", "/lab/broker-1/0", "orders-0"))
	p.Asked("O", "Configuration", "Down", "y") // delete.topic.enable
	p.Await(clitest.Timeout, "the restart", clitest.Holding("the controller was restarted because Kafka"))
	p.Await(clitest.Timeout, "the controller again", clitest.Holding("kstate epoch 2"))
	p.Keys("2")
	// A new controller has its epoch before it has read the topics, and D needs a selected row.
	p.Await(clitest.Timeout, "the selected topic", clitest.Holding("Topic clicks"))
	p.Asked("D", "delete topic clicks", "y")
	p.Keys("v")
	p.Await(clitest.Timeout, "that the marker is dropped", clitest.Holding("removing topics [clicks] since delete topic is disab"))
	p.Keys("q")
}
