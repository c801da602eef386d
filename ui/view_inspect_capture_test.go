package ui

import (
	"reflect"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// These helpers of TestInspectMarksWhatEachStepChanged take snapshots of a paused lab, now or in the past.

// snapshotBefore returns the state that the debugger saved just before a record of the history.
func (s *randomStepper) snapshotBefore(record int) inspectSnapshot {
	moment, _ := s.frame.History.Moment(record)
	tree, _ := znodes.Of(moment)
	return newInspectSnapshot(moment, &tree)
}

// waitForCurrentSnapshot waits until Inspect has caught up with the ZooKeeper server, to which the
// brokers may write at any time. It returns the state at that point.
func (s *randomStepper) waitForCurrentSnapshot() inspectSnapshot {
	var onServer znodes.Tree
	s.waitFor("Inspect to show the server's znodes", func() bool {
		onServer = s.store().Znodes()
		return s.hasCurrentInspection() &&
			s.frame.Inspection.Now.QueueLen == s.frame.QueueLen &&
			s.inspectionHasZnodes(&onServer)
	})
	return newInspectSnapshot(&model.Moment{View: s.frame.View, QueueLen: s.frame.QueueLen}, &onServer)
}

// hasCurrentInspection reports whether the frame is paused, and has the Inspect data for its own moment.
func (s *randomStepper) hasCurrentInspection() bool {
	inspection := s.frame.Inspection
	return s.frame.Run == model.Paused && inspection != nil && inspection.Record == s.frame.Moment()
}

// inspectionHasZnodes reports whether the frame's Inspect data has each znode of tree, unchanged.
func (s *randomStepper) inspectionHasZnodes(tree *znodes.Tree) bool {
	allEqual := true
	tree.Walk("/", func(path string, node *znodes.Node) bool {
		want := node.Znode(path)
		want.Stat.NumChildren = int32(node.Len())
		allEqual = allEqual && reflect.DeepEqual(s.frame.Inspection.Now.Znodes.Znode(path), want)
		return allEqual
	})
	return allEqual
}

// findRecordOfStep returns the index of step's record, or history.End() if it has none yet. The search
// starts at from, where the records of inputs may come first.
func findRecordOfStep(history model.HistoryView, step model.Step, from int) int {
	n := from
	for n < history.End() && history.Record(n).Step != step {
		n++
	}
	return n
}

// previousStop returns the index of the record at which the step that led to moment began.
func previousStop(history model.HistoryView, moment int, size model.Grain) int {
	for n := moment - 1; ; n-- {
		record := history.Record(n)
		switch {
		case record.Stop: // the controller really paused here
			return n
		case record.Passed: // the debugger skipped this pause, which a leader's ISR update caused
			continue
		case size.StopsAt(record, model.Phase{}): // a step of this size would have paused here
			return n
		}
	}
}
