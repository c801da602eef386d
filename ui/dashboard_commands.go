package ui

import (
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/story"
)

// This file sends commands, and puts a confirmation before those that change a cluster. A command is a request to
// the code behind the dashboard. It returns nothing: its result shows in a later frame (snapshot of the cluster).
//
// There are three kinds of confirmation:
//   - On a real cluster, the command for a change only asks for a plan, which says what would be written. The planDialog
//     shows that plan, and sends a second command if the operator agrees.
//   - In the lab, kstate's simulated cluster, a command acts at once. If it can destroy data, a warning comes first.
//   - Any other change gets a short question if it was submitted with enter, because only y confirms a change.

// sendCommand sends c, and prepares the screen for its result. It does nothing if c is nil. It asks first only as
// guardRun says.
func (d *dashboard) sendCommand(c model.Command) {
	if story.LetsRun(c) {
		c = d.guardRun(c)
	}
	switch c := c.(type) {
	case nil:
		return
	case model.Pause:
		d.pausedForStep = false
	case model.Rehearse:
		d.leavesCopy = !c.On && d.frame.Original != nil
	case model.DeleteTopic:
		if !needsPlan(d, c) { // the deletion starts now, so show its progress
			d.following.AwaitDeletion(d.frame, c.Topic)
			d.showDeletion()
		}
	case model.Travel, model.LookAt, model.Continue: // these change the time on the screen, and the logs must follow
		d.drivingLog = nil
	}
	d.onCommand(c)
}

// guardRun takes every command that lets the controller run, from whichever key or menu. It returns the command to
// send, or nil if something else has been done in its place.
func (d *dashboard) guardRun(c model.Command) model.Command {
	switch {
	case !d.inControlMode():
		return c
	case d.leavesCopy:
		d.notify(model.Warn, "key ignored: the copy was closed")
	case story.MustDrop(d.frame):
		d.dropOutdated()
	case c != model.Continue{}: // a step, or the answer to the question
		return c
	case d.frame.Stepped != nil:
		d.askToContinue()
	default: // the frame may be behind, so the controller checks it
		return model.Continue{Seen: d.frame}
	}
	return nil
}

// showDeletion opens the Step view for a deletion that has begun. Home and Inspect show its progress themselves.
func (d *dashboard) showDeletion() {
	if d.view != &d.home || d.frame.Run == model.Paused {
		d.openStepView()
	}
}

// applyOutcome carries out what a dialog or a key asks for. In this order, it closes dialogs, sends the command,
// opens a dialog, runs the follow-up action, and quits; each part is optional.
func (d *dashboard) applyOutcome(o outcome) {
	if o.stillValid != nil && !o.stillValid(d) {
		d.notify(model.Warn, "nothing was done because the cluster has changed; check it again")
		o = outcome{close: o.close}
	}
	if d.handlingEnter && d.needsYes(o) {
		o = outcome{open: confirmationOf(o)} // the question applies the original outcome after a y
	}
	if o.command != nil {
		// Remember the form that is closed, to reopen it with its text if the command is refused.
		d.dialogs.popSubmitted(o.close, d.frame.Present().Now, d.notices.lastSeq())
		d.leaveElectionForCause()
	} else {
		d.dialogs.pop(o.close)
	}
	o = d.withDialogForCommand(o)
	if o.steps {
		d.dialogs.pop(d.dialogs.len())
		d.stepThrough(o.command)
	} else {
		d.endStepping(o.command)
		d.sendCommand(o.command)
	}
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

// withDialogForCommand returns o with the dialog that its command calls for: a plan, or a warning. Stepping
// then waits for that dialog's answer.
func (d *dashboard) withDialogForCommand(o outcome) outcome {
	warning := dataLossWarning(d.frame, o.command)
	switch {
	case needsPlan(d, o.command):
		plan := newConsent(d, o.command) // the command is still sent: it only asks for the plan
		if o.steps {
			plan.answer = stepByStep
		}
		o.open = plan
		o.steps = false
	case warning != nil && !o.confirmed:
		o.open = warning
		o.command = nil // the warning sends it if the operator agrees
		o.steps = false
	}
	return o
}

// updateTopDialog lets the top dialog read the current frame, if it is one that waits for results.
func (d *dashboard) updateTopDialog() {
	if watcher, ok := d.dialogs.top().(frameWatcher); ok {
		watcher.follow(d)
	}
}

// togglePause pauses the controller, or lets a paused one continue.
func (d *dashboard) togglePause() {
	switch f := d.frame; {
	case f.Run == model.Paused:
		d.sendCommand(model.Continue{})
	case f.Past != nil && f.Mode == model.ControlMode: // if the playback has ended meanwhile, Pause would hold the controller
		d.sendCommand(model.LookAt{Record: f.Past.Record})
	default:
		d.sendCommand(model.Pause{})
	}
}
