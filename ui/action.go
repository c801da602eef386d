package ui

import (
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// action is what a key, a click or an item of a menu does.
type action func(*dashboard)

// sends passes a command on.
func sends(c model.Command) action {
	return func(d *dashboard) { d.sendCommand(c) }
}

// asksTerminal asks something of Bubble Tea.
func asksTerminal(c tea.Cmd) action {
	return func(d *dashboard) { d.terminal.request(c) }
}

func open(of func(*dashboard) dialog) action {
	return func(d *dashboard) { d.applyOutcome(outcome{open: of(d)}) }
}

func show(v view) action {
	return func(d *dashboard) { d.show(v) }
}

func reveal(s model.Subject) action {
	return func(d *dashboard) { d.reveal(s) }
}

func showNext(by int) action {
	return func(d *dashboard) { d.showNext(by) }
}

func move(m movement) action {
	return func(d *dashboard) {
		d.view.move(d.frame, m)
		d.lookAtCursor(d.view)
	}
}

// sideways scrolls, or says why nothing has moved. How far a view goes is known only once it is drawn.
func sideways(m movement) action {
	return func(d *dashboard) {
		d.render()
		before := d.canvas.text()
		d.view.move(d.frame, m)
		d.render()
		if d.canvas.text() == before {
			d.notify(model.Info, "there is nothing more on that side")
		}
	}
}
