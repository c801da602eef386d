package ui

import (
	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/ui/internal/canvas"
)

// pages is a dialog that shows scrollable, read-only text.
type pages struct {
	name   string
	indent int // of the rows after the first of a broken line
	width  int // the width that it would like to have
	scroll canvas.Scroll
	lines  []line // before they are broken

	rows     []line // the lines broken at rowWidth, nil after a change
	rowWidth int
}

// broken returns the lines broken at a width.
func (h *pages) broken(w int) []line {
	if h.rows == nil || h.rowWidth != w {
		h.rows, h.rowWidth = h.rows[:0], w
		for _, l := range h.lines {
			h.rows = append(h.rows, canvas.Wrap(l, w, h.indent)...)
		}
	}
	return h.rows
}

func (h *pages) title() string { return h.name }

func (h *pages) size(d *dashboard) (int, int) {
	return h.width, len(h.broken(min(h.width, d.w-frameWidth))) + 1
}

func (h *pages) draw(a area, _ *dashboard) { h.scroll.Draw(a, h.broken(a.W)) }

func (h *pages) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case "esc", "q", "?", "N", "enter":
		return outcome{close: 1}
	case "o":
		if d.hasFrame() {
			return outcome{open: newNames(d)}
		}
	}
	h.scroll.Move(movementOf(k))
	return outcome{}
}

func (h *pages) keys(*dashboard) []key.Help {
	return []key.Help{{Key: "↑ ↓ pgup pgdown", Desc: "scroll"}, closeKey}
}
