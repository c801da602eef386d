package ui

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the tabs of the election dialog (key V) that move leaders by reordering replicas:
// 6 balance, 7 drain, 8 restore and 9 named leader.

func TestReorderDialogPictures(t *testing.T) {
	outage := electionFrame()
	for _, size := range []terminalSize{{80, 24}, {120, 36}} {
		s := newScreen(outage, size.w, size.h)
		var pictures strings.Builder
		addPicture := func(caption string) { fmt.Fprintf(&pictures, "%s\n%s\n", caption, s.text()) }

		s.pressKeys("V", balanceTab).answerLeaderPreview()
		addPicture("balance")

		s.pressKeys("right").answerLeaderPreview()
		addPicture("drain, from the list")

		s.pressKeys("b").typeText("1,2").pressKeys("enter").answerLeaderPreview()
		addPicture("drain")

		s.pressKeys("y")
		draining := *s.frame
		draining.Batches = &model.BatchProgress{What: "drain brokers 1,2", Done: 200, Total: 450, Batch: 1, Of: 3}
		s.setFrame(&draining)
		addPicture("its progress")

		checkGolden(t, fmt.Sprintf("reorder_%dx%d", size.w, size.h), pictures.String())
	}
}

func TestBalanceDrainAndRestoreByKeys(t *testing.T) {
	t.Parallel()
	// Broker 1 is the first replica of all 12 partitions, so no election would help.
	assignment := strings.Join(slices.Repeat([]string{"1,2,3"}, 12), ";")
	o, _ := startScenario(t, "skew", "brokers 3\ntopic orders assignment "+assignment+"\nstart:\n wait idle\n")

	// waitForLeaderCounts waits until the change is over and brokers 1, 2 and 3 lead that many partitions.
	waitForLeaderCounts := func(want ...int) {
		t.Helper()
		o.waitFor(fmt.Sprint("the leader counts ", want), func() bool {
			view := o.frame.View
			got := []int{view.Leads(1), view.Leads(2), view.Leads(3)}
			return o.frame.Batches != nil && o.frame.Batches.Over && slices.Equal(got, want)
		})
	}

	// The dialog proposes a balance.
	o.pressKeys("V")
	o.waitForMatch(`\[6 balance\].*8 leaders will change.*No data loss.*broker 1 +12 → +4`)
	o.pressKeys("y")
	waitForLeaderCounts(4, 4, 4)

	// The palette drains the selected broker.
	o.pressKeys("esc").openPage("Brokers").pressKeys("down").runCommand("drain")
	o.waitForMatch("Drain broker 2.*4 leaders will change")
	o.pressKeys("y")
	waitForLeaderCounts(6, 0, 6)

	// The dialog now proposes to undo the drain.
	o.pressKeys("esc", "V")
	o.waitForMatch(`from before: drain broker 2.*\[8 restore\].*4 leaders will change`)
	o.pressKeys("y")
	waitForLeaderCounts(4, 4, 4)

	// On Home, a named leader applies to all partitions.
	o.pressKeys("esc").openPage("Home").pressKeys("V", "9", "down", "down")
	o.waitForMatch("Make broker 3 the leader of all partitions.*8 leaders will change")
	o.pressKeys("y")
	waitForLeaderCounts(0, 0, 12)
	o.pressKeys("esc")
}

func TestADrainIsRememberedAndIsOneEvent(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "drain", "brokers 3\ntopic orders 6x3\ntopic audit assignment 3\nstart:\n wait idle\n")

	// Drain broker 3, which is the last in the list.
	o.openPage("Brokers").pressKeys("G", "V", "7")
	o.waitForText("2 leaders will change")
	o.pressKeys("y")
	o.waitForMatch("up, drained.*changed as planned")

	// Home reports the drain, and its fix (f) restores the leaders.
	o.openPage("Home")
	o.waitForMatch("broker 3 has been drained since .*stopping it will take 1.*partition.*f restore")
	o.pressKeys("f")
	o.waitForText("2 leaders will change")
	o.pressKeys("y")
	o.waitForText("changed as planned")

	// The log has one row for each change, and none for the operations of which they consist.
	o.openPage("Events")
	o.waitForMatch("broker 3 drained: 2 leaders moved.*broker 3 restored: 2 leaders moved")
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
	confirmChange := func() {
		o.waitForText("1 leader will change")
		o.pressKeys("y")
		o.waitForText("changed as planned")
	}

	// Drain broker 1, and then broker 2.
	o.openPage("Brokers").pressKeys("V", "7")
	confirmChange()
	o.openPage("Home")
	o.waitForText("broker 1 has been drained")
	o.openPage("Brokers").pressKeys("down", "V", "7")
	confirmChange()
	o.openPage("Home")
	o.waitForText("broker 2 has been drained")
	o.waitForText("broker 1 has been drained")
	o.waitForText("undo the later change first")

	// The restore tab undoes the later drain.
	o.pressKeys("V", "8")
	confirmChange()
	o.openPage("Events")
	o.waitForText("broker 2 restored")

	// Now Home offers to undo the earlier one.
	o.openPage("Home")
	o.waitForText("restore broker 1's leaders")
	o.pressKeys("f")
	confirmChange()
	o.openPage("Events")
	o.waitForText("broker 1 restored")
}

// A named leader may lose records only after the preview has said so.
func TestNamedLeaderIsUncleanOnlyAfterWarning(t *testing.T) {
	t.Run("in sync", func(t *testing.T) {
		s := newScreen(frameWithCluster(sampleCluster()), 80, 24)
		s.pressKeys("V", namedLeaderTab, "down").answerLeaderPreview()

		move := mustHaveSent[model.MoveLeaders](t, s.pressKeys("y"))
		if move.Leader != 2 {
			t.Errorf("got leader %d, want 2", move.Leader)
		}
		if move.Unclean {
			t.Error("got an unclean move, want a clean one")
		}
	})

	t.Run("out of sync", func(t *testing.T) {
		s := newScreen(needsUncleanElectionFrame(), 80, 24)
		s.pressKeys("V", namedLeaderTab).answerLeaderPreview()
		checkContains(t, "the preview", s.text(), "orders-0 will lose records.")

		move := mustHaveSent[model.MoveLeaders](t, s.pressKeys("y"))
		if !move.Unclean {
			t.Error("got a clean move, want an unclean one")
		}
	})
}

func TestBatchesCanBeStopped(t *testing.T) {
	for _, f := range []*model.Frame{labFrame(), adminFrame()} {
		t.Run(string(f.Mode), func(t *testing.T) {
			f.Batches = &model.BatchProgress{What: "drain broker 1", Done: 200, Total: 450, Batch: 1, Of: 3}
			s := newScreen(f, 80, 24)
			checkContains(t, "the status row", s.text(), "moving leaders: 200 of 450 partitions; V stops")

			checkContains(t, "after V", s.pressKeys("V").text(), "y stop after this batch")
			checkLastSent(t, s.pressKeys("y"), model.StopBatches{})
		})
	}
}

// Broker 2 looks drained, but the saved replica order never preferred it. Restoring that order wouldn't help.
func TestRestoreIsNotProposedForUnrelatedSavedOrder(t *testing.T) {
	s := newScreen(frameWithCluster(sampleCluster()), 80, 24).pressKeys("V")
	f := *s.frame
	f.Preview = &model.ElectionPreview{Uneven: true, Drained: []int32{2}}
	f.SavedOrder = &model.SavedOrder{Partitions: []model.SavedPartition{{Replicas: []int32{1, 2}}}}

	s.setFrame(&f)
	s.answerElectionPreview()

	checkContains(t, "the dialog", s.text(), "[1 preferred]", "If you drained broker 2, run kstate elect restore.")
}
