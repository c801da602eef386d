package cli

import (
	"strings"
	"testing"
)

// Plays a scenario in a terminal: it is set up, a key injects a fault into the next step,
// and the goal is reached.
func TestAScenarioInATerminal(t *testing.T) {
	t.Parallel()
	for _, size := range sizes() {
		p := openPane(t, size[0], size[1], "lab", "badversion-race")
		p.home()
		p.await(testTimeout, "the situation", func(text string) bool {
			return holding("Goal: ", "next: Elect broker 2 for orders-0")(text) && !strings.Contains(text, "Setting up")
		})
		p.asked("H", "Scenario badversion-race", "h")
		p.await(testTimeout, "a hint", holding("Hint: Inject a fault"))
		p.leaveDialogs()
		p.asked("F", "Faults", "y") // BADVERSION for the next write
		p.await(testTimeout, "the fault armed", holding("faults: 1"))
		p.keys("Space")
		p.await(testTimeout, "the goal reached", holding("✓ Goal reached"))
		if text, _ := p.capture(); strings.Contains(text, "faults: 1") {
			t.Errorf("a spent fault still counts:\n%s", text)
		}
		p.keys("q")
	}
}

// A key changes a setting of the lab, and the inspector shows a broker's disk.
func TestSettingsAndDisksInATerminal(t *testing.T) {
	t.Parallel()
	p := openPane(t, 160, 50, "lab", "delete-topic")
	p.await(testTimeout, "the situation", func(text string) bool {
		return strings.Contains(text, "Goal: ") && graphCounts(text)["OnlinePartition"] == 3
	})
	p.keys("3")
	p.keys("Enter")
	p.await(testTimeout, "the disk", holding("log directories", "/lab/broker-1/0", "orders-0"))
	p.asked("O", "Configuration", "Down", "y") // delete.topic.enable
	p.await(testTimeout, "the restart", holding("the controller was restarted, because Kafka"))
	p.await(testTimeout, "the controller again", holding("kstate epoch 2"))
	p.keys("2")
	p.asked("D", "delete topic clicks", "y")
	p.keys("v")
	p.await(testTimeout, "that the marker is dropped", holding("removing topics [clicks] since delete topic is disab"))
	p.keys("q")
}
