package ui

import (
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// This file sends commands, and puts a confirmation before those that change a cluster. A command is a request to
// the code behind the dashboard. It returns nothing: its result shows in a later frame (snapshot of the cluster).
//
// There are two kinds of confirmation:
//   - On a real cluster, a change is "planned": its command only asks for a plan, which says what would be written.
//     The consent dialog shows that plan, and sends a second command if the operator agrees.
//   - In the lab, kstate's simulated cluster, a command acts at once, so any question comes before it is sent.

// sendCommand sends c without asking, and prepares the screen for its result. It does nothing if c is nil.
func (d *dashboard) sendCommand(c model.Command) {
	switch c := c.(type) {
	case nil:
		return
	case model.DeleteTopic:
		if !planned(d, c) { // the deletion starts now, so show its progress
			d.following.AwaitDeletion(d.frame, c.Topic)
			d.show(&d.graphs)
		}
	case model.Travel, model.LookAt, model.Continue: // these change the time on the screen, and the logs must follow
		d.drivingLog = nil
	}
	d.onCommand(c)
}

// applyOutcome carries out what a dialog or a key asks for. In this order, it closes dialogs, sends the command,
// opens a dialog, runs the follow-up action, and quits; each part is optional. If the command needs a confirmation,
// the dialog for that is opened.
func (d *dashboard) applyOutcome(o outcome) {
	if d.handlingEnter && d.needsYes(o) { // only y confirms a change, never enter
		o = outcome{open: newChangeQuestion(o)}
	}
	if o.command != nil {
		d.dialogs.popSubmitted(o.close, d.frame.Present().Now, d.notices.lastSeq())
	} else {
		d.dialogs.pop(o.close)
	}
	if planned(d, o.command) {
		o.open = newConsent(d, o.command)
	} else if warning := guard(d.frame, o.command); warning != nil && !o.confirmed {
		// The command can destroy data in the lab. The warning sends it if the operator agrees.
		o.open = warning
		o.command = nil
	} else if _, moves := o.command.(model.MoveLeaders); moves && o.open == nil {
		o.open = newBatches(d, nil, nil) // shows the progress of the move
	}
	d.sendCommand(o.command)
	if o.open != nil {
		d.dialogs.push(o.open)
	}
	if o.then != nil {
		o.then(d)
	}
	if o.quit {
		d.terminal.request(tea.Quit)
	}
	d.updateTopDialog()
}

// updateTopDialog lets the top dialog read the current frame, if it is one that waits for results.
func (d *dashboard) updateTopDialog() {
	if g, ok := d.dialogs.top().(follower); ok {
		g.follow(d)
	}
}

// togglePause pauses the controller, or lets a paused one continue.
func (d *dashboard) togglePause() {
	if d.frame.Run == model.Paused {
		d.sendCommand(model.Continue{})
	} else {
		d.sendCommand(model.Pause{})
	}
}
