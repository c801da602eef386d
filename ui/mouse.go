package ui

import (
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/inspect"
)

// A spot describes how a screen cell responds to the mouse. Any field may be nil.
type spot struct {
	view  view // that has drawn the cell
	click action
	wheel func(canvas.Movement) // for a view with several panes
}

// A keyHint is a mouse target for a key name shown on screen. Clicking it presses the key.
type keyHint tea.KeyPressMsg

func onClick(a area, click action) { a.Place(click) }

// onRow selects a row at the first click, and opens it at the second.
func onRow(a area, chosen bool, choose func()) {
	onClick(a, func(d *dashboard) {
		if chosen {
			d.press(tea.KeyPressMsg{Code: tea.KeyEnter})
			return
		}
		choose()
		if v := d.spotAt(a.X, a.Y).view; v != nil {
			d.activate(v)
			d.lookAtCursor(v)
		}
	})
}

// offerKeys makes a click on a key's name, or on the words behind it, press that key.
func offerKeys(a area) {
	for y := range a.H {
		for x := range a.W {
			if name := a.At(x, y); name.Style == keyName {
				a.Sub(x, y, a.W-x, 1).Place(keyHint{Code: rune(name.Text[0]), Text: name.Text})
				break
			}
		}
	}
}

func (d *dashboard) spotAt(x, y int) (s spot) {
	for target := range d.canvas.TargetsAt(x, y) {
		switch target := target.(type) {
		case keyHint: // it has no view, because a name behind the key is no link
			return spot{click: func(d *dashboard) { d.press(tea.KeyPressMsg(target)) }}
		case action:
			if s.click == nil {
				s.click = target
			}
		case model.Subject: // of a pane, which has no actions
			if s.click == nil {
				s.click = reveal(target)
			}
		case inspect.Target:
			if s.click == nil {
				s.click = func(d *dashboard) { d.inspector.Click(target) }
				s.wheel = func(m canvas.Movement) { d.inspector.Wheel(target, m) }
			}
		case view:
			s.view = target
			return s
		}
	}
	return s
}

func (d *dashboard) click(x, y int) {
	defer d.syncInspector()
	d.extendPause()
	if d.tooSmall() || !d.hasFrame() || d.prompt != nil {
		return
	}
	d.draw() // a key may have come just before
	d.dirty = true
	d.notices.dismiss()
	s := d.spotAt(x, y)
	switch s.view {
	case &d.home, &d.episodes, &d.records, &d.why: // in other lists, a name stands for its row
		for _, m := range mentions(d.canvas.All().Sub(0, y, d.w, 1), d.frame) {
			if m.Has(x, y) {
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
	defer d.syncInspector()
	d.extendPause()
	m, k := canvas.MoveDown, tea.KeyDown
	if up {
		m, k = canvas.MoveUp, tea.KeyUp
	}
	s := d.spotAt(x, y)
	switch v := s.view; {
	case d.tooSmall() || !d.hasFrame():
	case d.dialogs.len() > 0:
		d.press(tea.KeyPressMsg{Code: k})
	case v == &d.inspector && !d.showsInspect(): // a key has closed it since it was drawn
	case s.wheel != nil:
		for range wheelRows {
			s.wheel(m)
		}
		d.dirty = true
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
		d.notify(model.Info, "mouse clicks and scrolling are on")
	} else {
		d.notify(model.Info, "you can now select text; press m to turn clicks back on")
	}
}
