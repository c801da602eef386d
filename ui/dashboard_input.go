package ui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// This file routes keys and pasted text to the part of the screen that has the focus.

// press handles a key. It goes to the top dialog if one is open, else to the filter prompt if that is open, else to
// the current view (the page on the screen).
func (d *dashboard) press(k tea.KeyPressMsg) {
	defer d.syncInspector()
	d.dirty = true
	d.notices.dismiss()
	d.dialogs.forgetSubmitted()
	d.extendPause()
	d.pressedKey = k.String()
	defer func() { d.pressedKey = "" }()
	isLate := d.lateKeys.takeLate(k.String(), time.Now())
	if isLate {
		d.notify(model.Warn, "key ignored: the prompt has closed; press esc")
		return
	}
	if d.lateKeys.takeLatePause(k.String()) && d.frame.Run == model.Paused {
		d.notify(model.Warn, "key ignored: playback has ended")
		return
	}
	wasMeantForPause := d.lateKeys.takeLateResume(k.String(), d.isForwardKey(k))
	goesToView := d.dialogs.len() == 0 && d.prompt == nil
	if wasMeantForPause && goesToView && d.atFullSpeed() {
		d.notify(model.Warn, "key ignored: "+model.RequestEnded+", and the controller is running")
		return
	}
	d.pauseReminder.keyPressed(liveFrame(d.frame))
	d.noteDropSeen()
	switch s := k.String(); {
	case s == "ctrl+c" && (d.prompt == nil || d.tooSmall()): // in a visible prompt, ctrl+c only clears the filter
		d.interrupt()
	case d.tooSmall() && !d.isAskingToQuit(): // the terminal is too small to show what a key does
		if s == "q" {
			d.quit()
		}
	case d.dialogs.len() > 0:
		d.pressDialog(k)
	case d.prompt != nil:
		d.pressPrompt(k)
	default:
		d.pressView(k)
	}
}

// extendPause tells a paused controller that the operator is still there. On a real cluster, kstate's controller
// continues by itself after some time without input, because it handles no broker failures while it is paused.
func (d *dashboard) extendPause() {
	if liveFrame(d.frame).ContinuesAt > 0 {
		d.onCommand(model.KeepPaused{})
	}
}

// pressDialog passes a key to the top dialog, and carries out what the dialog asks for.
func (d *dashboard) pressDialog(k tea.KeyPressMsg) {
	d.handlingEnter = k.String() == "enter"
	d.applyOutcome(d.dialogs.top().press(d, k))
	d.handlingEnter = false
}

// pressView runs the action that a key is bound to in the current view.
func (d *dashboard) pressView(k tea.KeyPressMsg) {
	b := d.bindingOf(k)
	if b == nil {
		d.notify(model.Info, d.canvas.KeyNames(shownKey(k.String()))+" does nothing here; press ? for help")
		return
	}
	if !b.steps { // any other key cancels the debugger steps that are still queued
		d.steps = stepQueue{}
	}
	// Long lists are filtered and sorted in the background. A key that may act on a row waits for the result;
	// a key that only leaves the view need not.
	if v, ok := d.view.(searchable); ok && d.hasFrame() && b.group != viewGroup && k.String() != "esc" {
		v.await(d.frame)
	}
	b.try(d)
}

// paste inserts text into the focused text field. Pasted text never counts as keys, so it cannot start or confirm a
// change.
func (d *dashboard) paste(text string) {
	defer d.syncInspector()
	d.dirty = true
	switch target, acceptsText := d.dialogs.top().(pasted); {
	case d.tooSmall():
	case acceptsText:
		target.paste(text)
	case d.prompt != nil:
		d.prompt.insert(text)
		d.setFilter(d.prompt.value())
	default:
		d.notify(model.Info, "paste ignored; press / or : first")
	}
}
