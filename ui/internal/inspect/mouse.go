package inspect

import (
	"kstate/internal/statetree"
	"kstate/ui/internal/canvas"
)

// Target is what the inspector places on the canvas for the mouse: a row, or else the details.
type Target struct {
	row     statetree.ID
	y       int
	toggles bool // it is the row's arrow
}

// Click selects a row. On its arrow, or on the selected row, it opens or closes it.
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

// Wheel moves the pane under the mouse.
func (in *Inspector) Wheel(t Target, m canvas.Movement) {
	if t.row == statetree.Root {
		in.scroll.Move(m)
		return
	}
	in.reading = false
	in.Move(m)
}
