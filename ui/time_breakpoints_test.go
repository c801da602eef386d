package ui

import (
	"testing"

	"kstate/internal/app"
	"kstate/model"
)

// These tests set breakpoints in a running lab, in which orders has three partitions and broker 3 is down.
// The dialog for a new breakpoint suggests one for whatever is selected on the screen.

func TestBreakpointsOnEdgeAndFindingStopController(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "stops", deadBrokerScenario)

	// Creating a topic hits a breakpoint on the state graph's edge to NewPartition.
	selectEdgeToNewPartition(o)
	o.pressKeys(keyBreakpoints)
	o.waitForText("from=NonExistentPartition state=NewPartition")
	acceptSuggestedBreakpoint(o)
	createTopicWithFourPartitions(o, "late")
	o.waitForNextRecord("PAUSED", "late-0")
	waitInMessagesFor(o, "stopped at breakpoint 1")
	o.pressKeys("esc")

	// Turn that breakpoint off.
	selectNewestBreakpoint(o)
	o.waitForInOrder("1 on ", "1 hit")
	o.pressKeys("enter")
	o.waitForText("1 off")

	// The dead broker blocks the deletion of orders, which hits a breakpoint on that finding.
	const keyEditCondition = "e"
	o.pressKeys(keyFirstRow, keyEditCondition).typeText("finding:deletion-blocked topic=orders").pressKeys("enter")
	o.waitForText(oneBreakpointBadge)
	o.resumeController()
	o.deleteTopicInLab("orders")
	o.waitForText("PAUSED")
	waitInMessagesFor(o, "stopped at breakpoint 2")

	// Delete the second breakpoint.
	const keyDeleteBreakpoint = "d"
	selectNewestBreakpoint(o)
	o.pressKeys(keyDeleteBreakpoint)
	o.waitFor("one breakpoint", func() bool { return len(o.frame.Breakpoints) == 1 })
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

		l.Session().Do(model.StartBroker{Broker: 3})

		// The screen stops just before the broker registers.
		o.waitForNextRecord("PAST", "/brokers/ids/3")
		o.waitForText("1 broker down")
		o.runCommand("next call")
		o.waitForInOrder(rowWithCells("3", "up"))
	})
}

// selectEdgeToNewPartition zooms in on the Step view's graphs, moves down to the state NonExistentPartition and
// on to its edge, and zooms out again.
func selectEdgeToNewPartition(o *operator) {
	o.openPage("Step").pressKeys(keyZoom, "down", "down", keyZoom)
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
	o.waitForInOrder("leaders per broker: 2; replicas: 2", "layout: 0→")
	o.pressKeys("enter", keyYes)
}

// waitInMessagesFor opens the list of recent messages, waits for one, and closes the list.
func waitInMessagesFor(o *operator, message string) {
	o.t.Helper()
	o.pressKeys(keyMessages)
	o.waitForText(message)
	o.pressKeys("esc")
}
