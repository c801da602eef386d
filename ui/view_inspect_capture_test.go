package ui

import (
	"reflect"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
)

// These helpers of TestInspectMarksWhatEachStepChanged take snapshots (see view_inspect_snapshot_test.go) of a
// paused lab, now or in the past.
//
// The lab's history is a numbered list of records, one for each step of the controller and for each input that it
// got. Where the controller paused, the debugger has saved its state and the znodes with the next record.
// Such a saved state is a history.Moment.

// snapshotBefore returns the state that was saved just before the record with the given number.
func (s *randomStepper) snapshotBefore(record int) inspectSnapshot {
	saved, _ := s.frame.History.Moment(record)
	tree, _ := znodes.Of(saved)
	return newInspectSnapshot(saved, &tree)
}

// waitForCurrentSnapshot waits until Inspect has caught up with the ZooKeeper server, to which the
// brokers may write at any time. It returns the state at that point.
func (s *randomStepper) waitForCurrentSnapshot() inspectSnapshot {
	var onServer znodes.Tree
	s.waitFor("Inspect to show the server's znodes", func() bool {
		onServer = s.store().Znodes()
		if !s.hasCurrentInspection() {
			return false
		}
		hasAllQueuedEvents := s.frame.Inspection.Now.QueueLen == s.frame.QueueLen
		return hasAllQueuedEvents && s.inspectionHasZnodes(&onServer)
	})

	controllerState := &history.Moment{View: s.frame.View, QueueLen: s.frame.QueueLen}
	return newInspectSnapshot(controllerState, &onServer)
}

// hasCurrentInspection reports whether the controller is paused, and the Inspect view's data is for the point in
// the history that the frame shows. That data is computed in the background, so it can lag behind.
func (s *randomStepper) hasCurrentInspection() bool {
	inspection := s.frame.Inspection
	return s.controllerIsPaused() && inspection != nil && inspection.Record == s.nextRecordNumber()
}

// nextRecordNumber returns the number of the record just after the state on the screen.
func (s *randomStepper) nextRecordNumber() int { return s.frame.NextRecord() }

// inspectionHasZnodes reports whether the frame's Inspect data has each znode of tree, unchanged.
func (s *randomStepper) inspectionHasZnodes(tree *znodes.Tree) bool {
	allEqual := true
	tree.Walk("/", func(path string, node *znodes.Node) bool {
		want := node.Znode(path)
		want.Stat.NumChildren = int32(node.Len()) // Znode leaves this out, but Inspect shows it
		allEqual = allEqual && reflect.DeepEqual(s.frame.Inspection.Now.Znodes.Znode(path), want)
		return allEqual
	})
	return allEqual
}

// waitForRecordOf waits until the history has a record of step at or after the number from, and returns its number.
// Records of the controller's inputs may come before it.
func (s *randomStepper) waitForRecordOf(step model.Step, from int) int {
	var number int
	s.waitFor("the step's record", func() (found bool) {
		number, found = findRecordOfStep(s.frame.History, step, from)
		return found
	})
	return number
}

func findRecordOfStep(records history.View, step model.Step, from int) (number int, found bool) {
	for n := from; n < records.End(); n++ {
		if records.Record(n).Step == step {
			return n, true
		}
	}
	return 0, false
}

// previousPause returns the number of the last record before end at which stepping with the given size pauses.
func (s *randomStepper) previousPause(end int, size model.Grain) int {
	for n := end - 1; n >= 0; n-- {
		if pausesBefore(s.frame.History.Record(n), size) {
			return n
		}
	}
	s.t.Fatalf("found no pause before record %d", end)
	return 0
}

// pausesBefore reports whether the controller did pause before a record, or would have with the given step size.
func pausesBefore(record *history.Record, size model.Grain) bool {
	if record.Stop {
		return true // it did pause there
	}
	if record.SteppedOver {
		return false // the debugger skips the pause for a leader's ISR update
	}

	// The previous run matters only for model.TransitionRunGrain, which is not a size of these tests.
	var previousRun history.TransitionRun
	return history.StopsAt(size, record, previousRun)
}
