package inspect

import (
	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// A Target is a mouse target that the inspector places on the canvas. It identifies a tree row or,
// if zero, the details pane.
type Target struct {
	row     statetree.ID
	y       int
	toggles bool // it is the row's arrow
}

// Click handles a mouse click on t. Clicking a row selects it. Clicking the row again, or clicking
// its arrow, expands or collapses it.
func (in *Inspector) Click(t Target) {
	if t.row == statetree.Root {
		in.reading = in.query == ""
		return
	}
	again := t.row == in.cursor && !in.reading
	in.Select(t.row)
	in.y = t.y
	switch {
	case !again && !t.toggles:
	case in.query == "" && in.open[t.row]:
		delete(in.open, t.row)
	default:
		in.Enter()
	}
}

// Wheel applies the mouse wheel movement m to the pane under the pointer.
func (in *Inspector) Wheel(t Target, m canvas.Movement) {
	if t.row == statetree.Root {
		in.scroll.Move(m)
		return
	}
	in.reading = false
	in.Move(m)
}
