package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// These tests move leaders in a running lab, with the tabs of the election dialog that reorder replicas. A
// drain moves all leaders off a broker, and saves the previous order of replicas. A restore undoes that.

// confirmLeaderChange waits for a preview that contains the text, confirms it, and waits for the result.
func confirmLeaderChange(o *operator, preview string) {
	o.t.Helper()
	o.waitForText(preview)
	o.pressKeys("y")
	o.waitForText("changed as planned")
}

// waitForLeaderCounts waits until the change is over and brokers 1, 2 and 3 lead that many partitions.
func waitForLeaderCounts(o *operator, want ...int) {
	o.t.Helper()
	o.waitFor(fmt.Sprint("the leader counts ", want), func() bool {
		view := o.frame.View
		got := []int{view.Leads(1), view.Leads(2), view.Leads(3)}
		return o.frame.Batches != nil && o.frame.Batches.Over && slices.Equal(got, want)
	})
}

func TestBalanceDrainAndRestoreByKeys(t *testing.T) {
	t.Parallel()
	// Broker 1 is the first replica of all 12 partitions, so no election would help.
	assignment := strings.Join(slices.Repeat([]string{"1,2,3"}, 12), ";")
	o, _ := startScenario(t, "skew", "brokers 3\ntopic orders assignment "+assignment+"\nstart:\n wait idle\n")

	// The dialog proposes a balance. Brackets mark its current tab.
	o.pressKeys(keyElect)
	o.waitForInOrder("[6 balance]", "8 leaders will change", "No data loss")
	o.waitForMatch(`broker 1\s+12 → \s*4`) // its leaders now and afterwards
	o.pressKeys("y")
	waitForLeaderCounts(o, 4, 4, 4)
	o.pressKeys("esc")

	// The palette drains the selected broker.
	o.openPage("Brokers").pressKeys("down") // select broker 2
	o.runCommand("drain")
	o.waitForInOrder("Drain broker 2", "4 leaders will change")
	o.pressKeys("y")
	waitForLeaderCounts(o, 6, 0, 6)
	o.pressKeys("esc")

	// The dialog now proposes to undo the drain.
	o.pressKeys(keyElect)
	o.waitForInOrder("from before: drain broker 2", "[8 restore]", "4 leaders will change")
	o.pressKeys("y")
	waitForLeaderCounts(o, 4, 4, 4)
	o.pressKeys("esc")

	// On Home, a named leader applies to all partitions.
	o.openPage("Home").pressKeys(keyElect, namedLeaderTab).selectBrokerInElection(3)
	o.waitForInOrder("Make broker 3 the leader of all partitions", "8 leaders will change")
	o.pressKeys("y")
	waitForLeaderCounts(o, 0, 0, 12)
	o.pressKeys("esc")
}

func TestADrainIsRememberedAndIsOneEvent(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "drain", "brokers 3\ntopic orders 6x3\ntopic audit assignment 3\nstart:\n wait idle\n")

	// Drain broker 3. The list of brokers then says so.
	o.openPage("Brokers").pressKeys("end") // select broker 3
	o.pressKeys(keyElect, drainTab)
	confirmLeaderChange(o, "2 leaders will change")
	o.waitForInOrder("up, drained", "changed as planned")

	// Home reports the drain, warns that audit-0 has no other replica, and offers to restore the leaders.
	o.openPage("Home")
	o.waitForInOrder("broker 3 has been drained since ", "stopping it will take 1", "partition", "f restore")
	o.pressKeys(keyFix)
	confirmLeaderChange(o, "2 leaders will change")

	// The log has one row for each change, and none for the operations of which they consist.
	o.openPage("Events")
	o.waitForInOrder("broker 3 drained: 2 leaders moved", "broker 3 restored: 2 leaders moved")
	checkOmits(t, "the log", o.text(), "reassignment", "election")
}

func TestEachDrainIsRememberedAndRestored(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 4
topic a assignment 1,3;3,1
topic b assignment 2,4;4,2
start:
 wait idle
`
	o, _ := startScenario(t, "drains", scenario)
	o.resize(160, 50)

	// Drain broker 1, which is selected at first.
	o.openPage("Brokers").pressKeys(keyElect, drainTab)
	confirmLeaderChange(o, "1 leader will change")
	o.openPage("Home")
	o.waitForText("broker 1 has been drained")

	// Drain broker 2 as well.
	o.openPage("Brokers").pressKeys("down")
	o.pressKeys(keyElect, drainTab)
	confirmLeaderChange(o, "1 leader will change")
	o.openPage("Home")
	o.waitForText("broker 2 has been drained")
	o.waitForText("broker 1 has been drained")
	o.waitForText("undo the later change first")

	// The restore tab undoes the later drain.
	o.pressKeys(keyElect, restoreTab)
	confirmLeaderChange(o, "1 leader will change")
	o.openPage("Events")
	o.waitForText("broker 2 restored")

	// Now Home offers to undo the earlier one.
	o.openPage("Home")
	o.waitForText("restore broker 1's leaders")
	o.pressKeys(keyFix)
	confirmLeaderChange(o, "1 leader will change")
	o.openPage("Events")
	o.waitForText("broker 1 restored")
}
