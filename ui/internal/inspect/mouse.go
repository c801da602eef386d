package inspect

import (
	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// A Target is a mouse target that the inspector places on the canvas. It identifies a tree row or,
// if zero, the details pane.
type Target struct {
	row     statetree.ID
	y       int  // the row's line within the tree pane
	isArrow bool // the target covers only the row's expand/collapse arrow
}

func (t Target) isDetailsPane() bool { return t.row == noRow }

// Click handles a mouse click on t. Clicking a row selects it. Clicking the row again, or clicking
// its arrow, expands or collapses it. Clicking the details pane gives it focus, except during a search.
func (in *Inspector) Click(t Target) {
	if t.isDetailsPane() {
		in.detailsFocused = !in.isSearching()
		return
	}

	wasSelected := t.row == in.cursor && !in.detailsFocused
	in.Select(t.row)
	in.cursorY = t.y
	if !wasSelected && !t.isArrow {
		return
	}

	if !in.isSearching() && in.expanded[t.row] {
		delete(in.expanded, t.row)
	} else {
		in.Enter()
	}
}

// Wheel applies the mouse wheel movement m to the pane under the pointer.
func (in *Inspector) Wheel(t Target, m canvas.Movement) {
	if t.isDetailsPane() {
		in.detailsScroll.Move(m)
		return
	}
	in.detailsFocused = false
	in.Move(m)
}
