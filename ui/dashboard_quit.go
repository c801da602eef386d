package ui

import (
	"cmp"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// quit handles q. It asks first if quitting would lose something: the controller of a real cluster, or a copy. A
// copy is a simulated cluster that was started from another cluster's state, which may have changed since.
func (d *dashboard) quit() {
	showsCopy := d.frame.Original != nil || d.frame.ForkOf != nil
	if d.inControlMode() || showsCopy {
		d.dialogs.push(newQuit(d))
		return
	}
	d.terminal.request(tea.Quit)
}

// interrupt handles ctrl+c. It quits at once, except in control mode, where it closes all dialogs and asks first.
func (d *dashboard) interrupt() {
	if d.inControlMode() {
		d.dialogs = dialogStack{}
		d.quit()
	} else {
		d.terminal.request(tea.Quit)
	}
}

// inControlMode reports whether kstate is the controller of a real Kafka cluster, or is waiting to become it. That
// remains true while the screen shows a copy; the frame's Original then describes the real cluster.
func (d *dashboard) inControlMode() bool {
	return cmp.Or(d.frame.Original, d.frame).Mode == model.ControlMode
}

// isAskingToQuit reports whether the top dialog is the question whether to quit.
func (d *dashboard) isAskingToQuit() bool {
	q, ok := d.dialogs.top().(*question)
	return ok && q.do.quit
}
