package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The Inspect view shows the controller's memory and the znodes as a tree, and marks the rows that the
// last step changed. This test steps through random operations in a lab (see stepper_rig_test.go), with
// random step sizes, and then steps back. After each key, the marks must match the difference between two
// snapshots, which the test takes without the product's tree code.
//
// The snapshots are in view_inspect_snapshot_test.go, and their comparison with the tree is in
// view_inspect_marks_test.go.
func TestInspectMarksWhatEachStepChanged(t *testing.T) {
	t.Parallel()
	const randomOperations = 4
	for seed := range uint64(rounds.Tiered(2, 6, 60)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 98))
			o, l := startScenario(t, "inspected", randomScenario(random))
			o.resize(200, 40)
			o.pressKeys("6")
			o.pressSpace()
			o.waitForText("PAUSED")
			s := &randomStepper{operator: o, lab: l, random: random}

			for _, command := range s.riskyCommands(seed) {
				s.startOperation(command)
				s.inspectOperation()
			}
			for round := range randomOperations {
				s.startRandomOperation(round)
				s.inspectOperation()
			}
		})
	}
}

// inspectOperation steps to the end of the current operation, goes back a few steps, and returns to the present.
func (s *randomStepper) inspectOperation() {
	const (
		maxStepsOfRandomSize = 8 // small steps would take long to reach the end
		maxStepsBack         = 4
	)
	size := pickOne(s.random, []model.Grain{
		model.EventGrain, model.EffectGrain, model.EffectGrain, model.TransitionGrain, model.IOGrain,
	})

	steps := 0
	for s.waitForNextStep() {
		if steps == maxStepsOfRandomSize {
			size = model.EffectGrain
		}
		s.setStepSize(size)
		s.inspectStepForward()
		steps++
	}

	for range min(steps, maxStepsBack) {
		s.inspectStepBack(size)
	}
	s.pressKeys(".")
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}

// inspectStepForward selects a random row and takes a step. It then checks the marks and the cursor.
func (s *randomStepper) inspectStepForward() {
	rows := slices.Sorted(maps.Keys(s.waitForCurrentSnapshot()))
	selectedRow := pickOne(s.random, rows)
	s.inspector.Reveal(selectedRow)

	step := s.frame.At
	stepRecord := s.frame.History.End()
	s.pressKeys("s")
	s.waitFor("the step's record", func() bool {
		// The records of inputs may come first.
		history := s.frame.History
		for stepRecord < history.End() && history.Record(stepRecord).Step != step {
			stepRecord++
		}
		return stepRecord < history.End()
	})

	after := s.waitForCurrentSnapshot()
	checkInspectMarks(s.operator, s.snapshotBefore(stepRecord), after)
	s.checkInspectCursor(selectedRow, after)
}

// inspectStepBack goes back one step. The marks must then show the step that led to that moment.
func (s *randomStepper) inspectStepBack(size model.Grain) {
	from := s.frame.Moment()
	s.pressKeys("b")
	s.waitFor("an earlier moment", func() bool {
		return s.frame.Past != nil && s.frame.Moment() < from && s.hasCurrentInspection()
	})

	// That step began where the controller really paused, or where a step of this size would pause.
	beginsStep := func(r *model.Record) bool {
		return r.Stop || (!r.Passed && size.StopsAt(r, model.Phase{}))
	}
	end := s.frame.Moment()
	start := end - 1
	for !beginsStep(s.frame.History.Record(start)) {
		start--
	}
	checkInspectMarks(s.operator, s.snapshotBefore(start), s.snapshotBefore(end))
}

// checkInspectCursor checks that the cursor is still on the wanted row, even if the step has removed it.
// On the screen, the row must say whether it is gone, and begin with the mark for its change.
func (s *randomStepper) checkInspectCursor(want statetree.ID, now inspectSnapshot) {
	s.t.Helper()
	if got := s.inspector.Cursor(); got != want {
		s.t.Fatalf("got the cursor on %s, want %s:\n%s", got, want, s.text())
	}
	row := s.highlightedInspectRow()
	if !strings.Contains(row, want.Name()) {
		s.t.Fatalf("got the highlighted row %q, want %s:\n%s", row, want, s.text())
	}

	_, exists := now[want]
	if looksGone := inspectRowLooksGone(want, row); looksGone == exists {
		s.t.Fatalf("row %q: got shown as gone %t, want %t:\n%s", row, looksGone, !exists, s.text())
	}

	marks := map[statetree.Change]string{statetree.Modified: "*", statetree.Added: "+", statetree.Removed: "-"}
	change := statetree.New(s.frame, s.frame.Inspection).Change(want)
	if !strings.HasPrefix(row, marks[change]) {
		s.t.Fatalf("got row %q, want it to begin with %q", row, marks[change])
	}
}

// highlightedInspectRow returns the text of the tree's selected row, without the pane's borders.
func (s *screen) highlightedInspectRow() string {
	const columnInTree = 2
	lines := strings.Split(s.text(), "\n")
	row := ""
	for y := range s.h {
		if s.canvas.All().At(columnInTree, y).Style&selected != 0 {
			row = strings.Split(lines[y], "│")[1]
		}
	}
	return row
}

// inspectRowLooksGone reports whether the text of a row says that its subject doesn't exist.
func inspectRowLooksGone(id statetree.ID, row string) bool {
	absent := "absent"
	if id.Parent().IsGroup() {
		absent = "not in this group"
	}
	isEmptyGroup := id.IsGroup() && strings.HasSuffix(strings.TrimRight(row, " ↓"), " 0")
	return strings.Contains(row, "  removed") || strings.Contains(row, absent) || isEmptyGroup
}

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
