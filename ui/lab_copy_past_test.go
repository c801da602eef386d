package ui

import (
	"testing"

	"kstate/internal/query"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The operator can look at a past moment of the cluster (the screen says PAST), and copy that into a lab (the
// screen says COPY) to try another course. The scenarios are in the language of docs/scenarios.md.

// With the settings of the present, a copy of the past would lose records that its original had kept.
func TestPastAndItsCopyKeepTheirOwnSettings(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "settings", twoOfflineScenario) // only an unclean election could help these two
	beforeChanges := o.frame.History.End() - 1

	o.submitCommand(command.ChangeSetting{Name: model.UncleanSetting, Value: "true"})
	o.waitForText("have lost records")
	o.submitCommand(command.ChangeSetting{Name: "delete.topic.enable", Value: "false"})
	o.waitForText("delete off") // the header's note on that setting

	// Go back, and ask why a partition is offline.
	o.submitCommand(command.LookAt{Record: beforeChanges})
	o.waitForText(" PAST ")
	o.waitForText("2 offline")
	o.openPage("Partitions").pressKeys(keyWhy)
	o.waitForText("Fix: start broker 1")
	checkOmits(t, "the past", o.text(), "delete off", "next election")

	// In a copy of that moment, a new controller makes no unclean election.
	o.pressKeys(keyLabCopy)
	o.waitForText("COPY")
	o.submitCommand(command.Continue{})
	o.submitCommand(command.RestartController{})
	o.waitFor("the new controller to be idle", func() bool {
		return o.frame.View.Epoch == 2 && o.frame.PendingStep == nil
	})
	if got := o.frame.View.PartitionCounts[model.OfflinePartition]; got != 2 {
		t.Errorf("got %d offline partitions, want 2", got)
	}
}

func TestCopyOfPastCanRejectISRChangeThatSucceeded(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "isr", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1
 start broker 2
 expect eventually isr orders-0 1,2
 wait idle
`)

	// Copy the moment before the last write, which added broker 2 to the ISR.
	o.submitCommand(command.LookAt{Record: indexOfLastZooKeeperWrite(o.frame)})
	o.waitForText(" PAST ")
	o.pressKeys(keyLabCopy)
	o.waitForInOrder("COPY", "paused before the same step")

	// Inject a fault that fails the write, and finish its event. The controller must not run on, because
	// the copy's leader soon asks for the same change again.
	injectBadVersion(o)
	o.submitCommand(command.StepBy{Grain: model.EventGrain, Position: o.frame.Position})
	o.waitFor("the write to fail", func() bool { return len(o.frame.Faults) == 1 && o.frame.Faults[0].Hit == 1 })

	// The comparison with the original now lists the partition.
	o.pressKeys(keyCompareCopy)
	o.waitForMatch("Original and copy.*orders-0")

	if isr := o.frame.View.Leadership(model.TP("orders", 0)).ISR; len(isr) != 1 {
		t.Errorf("got ISR %v, want only the leader", isr)
	}
}

// indexOfLastZooKeeperWrite returns the index of the newest record in f's history that writes to ZooKeeper.
func indexOfLastZooKeeperWrite(f *frame.Frame) int {
	for n := f.History.End() - 1; ; n-- {
		record := query.Record{Record: f.History.Record(n)}
		if record.Writes() {
			return n
		}
	}
}
