package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// When the paused controller's next step is dropped, Pause.Dropped says how that went. The screen
// shows this outcome until the operator has had a chance to read it, and then presses a key.

// hasUnreadDrop reports whether a step has been dropped, and no key has dismissed the outcome yet.
func (d *dashboard) hasUnreadDrop() bool {
	return d.frame.Pause.Dropped != nil && d.frame.Pause.Dropped != d.seenDrop
}

// dropReadingMillis is how long keys can't dismiss the outcome of a drop that the operator didn't ask
// for. A key that comes sooner may have been meant for the pause that has just ended.
const dropReadingMillis = 5000

// markDropSeen is called for each keypress. It dismisses the outcome of the last drop if the operator
// has had a chance to read it.
func (d *dashboard) markDropSeen() {
	f := d.frame.Present()
	mayBeCovered := d.dialogs.len() > 0
	resumedByItself := f.Pause.ContinuedAt > 0
	isTooSoon := f.Pause.Dropped != nil && resumedByItself && f.Now-f.Pause.Dropped.At < dropReadingMillis
	if !mayBeCovered && !isTooSoon {
		d.seenDrop = f.Pause.Dropped
	}
}

// dropOutcomeLines returns the outcome of the last drop, wrapped to width columns.
func (d *dashboard) dropOutcomeLines(width int) []line {
	drop := d.frame.Pause.Dropped
	levelStyles := map[model.Level]style{model.Info: good, model.Warn: warn, model.Error: bad}
	message := line{{faint, " " + d.formatTime(drop.At) + " "}, {levelStyles[drop.Level], words.Sentence(drop.Text)}}
	return canvas.Wrap(message, width, keyGap)
}

// stepViewShowsNotice reports whether the current notice is the outcome of a drop, and the Step view
// already shows all of it in its heldStepLines.
func (d *dashboard) stepViewShowsNotice() bool {
	f := d.frame
	if !d.hasUnreadDrop() || f.Pause.Dropped.Text != d.notices.current().text {
		return false
	}

	showsHeldStepLines := d.showsSteps() && !d.zoomed && f.Progress == nil
	warningComesFirst := f.Pause.Outdated != nil || !f.Connection.Connected
	return showsHeldStepLines && !warningComesFirst && len(d.dropOutcomeLines(d.w)) <= maxHeldStepLines
}
