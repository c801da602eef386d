package ui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// spot is a part of the screen that reacts to the mouse. Whatever draws something says what a click
// on it does, so the two always agree.
type spot struct {
	area
	view  view // that has drawn it; may be nil
	click action
}

func (a area) has(x, y int) bool { return x >= a.x && x < a.x+a.w && y >= a.y && y < a.y+a.h }

func (a area) onClick(click action) {
	a.c.spots = append(a.c.spots, spot{a, a.c.drawing, click})
}

// onRow selects a row at the first click, and opens it at the second.
func (a area) onRow(chosen bool, choose func()) {
	v := a.c.drawing
	a.onClick(func(d *dashboard) {
		if chosen {
			d.press(tea.KeyPressMsg{Code: tea.KeyEnter})
			return
		}
		choose()
		if v != nil {
			d.activate(v)
			d.lookAtCursor(v)
		}
	})
}

// offerKeys makes a click on a key's name, or on the words behind it, press that key.
func (a area) offerKeys() {
	for y := range a.h {
		row := a.c.cells[(a.y+y)*a.c.w+a.x:][:a.w]
		if x := slices.IndexFunc(row, func(k cell) bool { return k.style == keyName }); x >= 0 {
			k := tea.KeyPressMsg{Code: rune(row[x].text[0]), Text: row[x].text}
			a.c.spots = append(a.c.spots, spot{area: a.sub(x, y, a.w-x, 1), click: func(d *dashboard) { d.press(k) }})
		}
	}
}

// spotAt is the one that was drawn last there.
func (d *dashboard) spotAt(x, y int) spot {
	for _, s := range slices.Backward(d.canvas.spots) {
		if s.has(x, y) {
			return s
		}
	}
	return spot{}
}

func (d *dashboard) click(x, y int) {
	d.extendPause()
	if d.tooSmall() || !d.hasFrame() || d.prompt != nil {
		return
	}
	d.draw() // a key may have come just before
	d.dirty = true
	d.notices.dismiss()
	s := d.spotAt(x, y)
	switch s.view {
	case &d.home, &d.episodes, &d.records, &d.inspector: // in other lists, a name stands for its row
		for _, m := range mentions(d.canvas.all().sub(0, y, d.w, 1), d.frame) {
			if m.has(x, y) {
				d.reveal(m.subject)
				return
			}
		}
	}
	if s.click != nil {
		s.click(d)
	}
}

const wheelRows = 3

// wheel scrolls the dialog, or else the view under the pointer.
func (d *dashboard) wheel(x, y int, up bool) {
	d.extendPause()
	m, k := moveDown, tea.KeyDown
	if up {
		m, k = moveUp, tea.KeyUp
	}
	switch v := d.spotAt(x, y).view; {
	case d.tooSmall() || !d.hasFrame():
	case d.dialogs.len() > 0:
		d.press(tea.KeyPressMsg{Code: k})
	case v != nil && v != &d.graphs:
		for range wheelRows {
			v.move(d.frame, m)
		}
		d.lookAtCursor(v)
		d.dirty = true
	}
}

func (d *dashboard) toggleMouse() {
	d.terminal.toggleMouse()
	if d.terminal.capturesMouse() {
		d.notify(model.Info, "the mouse clicks and scrolls")
	} else {
		d.notify(model.Info, "the mouse selects text now; press m to click again")
	}
}
