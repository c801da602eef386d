package ui

import (
	"strings"

	"kstate/internal/statetree"
)

// This oracle of TestInspectMarksWhatEachStepChanged reads the selected row of the Inspect view from the screen.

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

	_, exists := now.rows[want]
	wantGone := !exists
	if got := inspectRowLooksGone(want, row); got != wantGone {
		s.t.Fatalf("row %q: got shown as gone %t, want %t:\n%s", row, got, wantGone, s.text())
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
	const scrollHint = "↓"
	countsNothing := strings.HasSuffix(strings.TrimRight(row, " "+scrollHint), " 0")
	switch {
	case strings.Contains(row, "  removed"):
		return true
	case id.IsGroup() && countsNothing:
		return true
	case id.Parent().IsGroup():
		return strings.Contains(row, "not in this group")
	default:
		return strings.Contains(row, "absent")
	}
}
