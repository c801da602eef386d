package ui

import (
	"testing"

	"kstate/internal/app"
	"kstate/model/command"
)

// These tests set breakpoints in a running lab, in which orders has three partitions and broker 3 is down.
// The dialog for a new breakpoint suggests one for whatever is selected on the screen.

// The keys in the list of breakpoints.
const (
	keyToggleBreakpointInList = "enter"
	keyEditBreakpointInList   = "e"
	keyRemoveBreakpointInList = "d"
)

const edgeToNewPartitionCondition = "from=NonExistentPartition state=NewPartition"

func TestBreakpointsOnEdgeAndFindingStopController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", deadBrokerScenario)

	// Creating a topic hits breakpoint 1, which is on an edge of the state graph.
	addBreakpointOnEdgeToNewPartition(o)
	createTopicWithFourPartitions(o, "late")
	o.waitForNextRecord("PAUSED", "move partition late-0 NonExistentPartition -> NewPartition")
	waitInMessagesFor(o, "stopped at breakpoint 1")
	o.pressKeys("esc") // deselects the edge

	// Its row in the list has its number, whether it is on, its condition and its hits. Turn it off.
	selectNewestBreakpoint(o)
	o.waitForInOrder(rowWithCells("1 on", edgeToNewPartitionCondition, "1 hit"))
	o.pressKeys(keyToggleBreakpointInList)
	o.waitForText("1 off")

	// The dead broker blocks the deletion of orders, which hits breakpoint 2, on that finding.
	addBreakpointInOpenList(o, "finding:deletion-blocked topic=orders")
	o.resumeController()
	o.deleteTopicInLab("orders")
	o.waitForText("PAUSED")
	waitInMessagesFor(o, "stopped at breakpoint 2")

	selectNewestBreakpoint(o)
	o.pressKeys(keyRemoveBreakpointInList)
	o.waitFor("only breakpoint 1 to be left", func() bool { return len(o.frame.Breakpoints) == 1 })
}

// An observer can't pause the controller, so a breakpoint stops only its screen, in the past.
func TestObserverScreenStopsAtBreakpoint(t *testing.T) {
	t.Parallel()
	_, l := startScenario(t, "live", deadBrokerScenario)
	options := app.ObserveOptions{Time: app.TimeOptions{HistoryBytes: 1 << 20}}

	observeLabWithOptions(t, l, options, func(o *operator) {
		// The list of brokers opens with the dead one selected.
		o.waitForText("1 broker down")
		o.openPage("Brokers").pressKeys(keyBreakpoints)
		acceptSuggestedBreakpoint(o)

		l.Session().Submit(command.WithoutReply(command.StartBroker{Broker: 3}))

		// The screen stops just before the broker registers.
		o.waitForNextRecord("PAST", "/brokers/ids/3")
		o.waitForText("1 broker down")
		o.runCommand("next call")
		o.waitForInOrder(rowWithCells("3", "up"))
	})
}

// addBreakpointOnEdgeToNewPartition selects that edge in the Step view, and accepts the breakpoint suggested for it.
func addBreakpointOnEdgeToNewPartition(o *operator) {
	o.t.Helper()
	o.openPage("Step").pressKeys(keyZoom) // zooms in on the graphs
	o.pressKeys("down")                   // selects the state NonExistentPartition
	o.pressKeys("down")                   // selects its edge
	o.pressKeys(keyZoom)                  // zooms out

	o.pressKeys(keyBreakpoints)
	o.waitForText(edgeToNewPartitionCondition)
	acceptSuggestedBreakpoint(o)
}

// addBreakpointInOpenList types a condition into the list's first row, "stop at any text or condition …". It waits
// until the status row counts one breakpoint, so any others must be off.
func addBreakpointInOpenList(o *operator, condition string) {
	o.t.Helper()
	o.pressKeys(keyFirstRow, keyEditBreakpointInList).typeText(condition).pressKeys("enter")
	o.waitForText(oneBreakpointBadge)
}

// acceptSuggestedBreakpoint chooses the first suggestion in the open dialog, and waits until it is set.
func acceptSuggestedBreakpoint(o *operator) {
	o.t.Helper()
	o.pressKeys("down", "enter")
	o.waitForText(oneBreakpointBadge)
}

// selectNewestBreakpoint opens the list of breakpoints, and moves to its end.
func selectNewestBreakpoint(o *operator) { o.pressKeys(keyBreakpoints, keyLastRow) }

// createTopicWithFourPartitions fills in the dialog, waits for its preview with two live brokers, and confirms.
func createTopicWithFourPartitions(o *operator, name string) {
	o.t.Helper()
	o.pressKeys(keyCreateTopic).typeText(name).pressKeys("tab").typeText("4")
	o.waitForInOrder("leaders per broker: 2; replicas: 2", "layout: 0→") // partition 0, on either broker
	o.pressKeys("enter", keyYes)
}

// waitInMessagesFor opens the list of recent messages, waits for one, and closes the list.
func waitInMessagesFor(o *operator, message string) {
	o.t.Helper()
	o.pressKeys(keyMessages)
	o.waitForText(message)
	o.pressKeys("esc")
}
