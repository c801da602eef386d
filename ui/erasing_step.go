package ui

import (
	"kstate/model"
	"kstate/ui/internal/story"
)

// In control mode, kstate is the controller of a real cluster, and the operator can pause it and take one step at a
// time. Some steps erase logs or offsets on real brokers. This file keeps a stray key from taking such a step:
//
//   - The step can be taken only in the Step view, which shows a warning. In other views, the same keys open a row or
//     sort a list.
//   - Only → takes it, not one of the letters that also step.
//   - The warning must have been on the screen long enough to be read.
//
// The last rule also applies when a step key drops an outdated step, one that has become harmful because the cluster
// changed during the pause. Space and c are not step keys, and are checked by guardRun instead.

// needsStepView reports whether a step of the given size must be refused in the current view, because it may
// erase data.
func (d *dashboard) needsStepView(size model.Grain) bool {
	f := d.frame
	hasStepToTake := f.Mode == model.ControlMode && f.At != nil && !story.MustDrop(f)
	if !hasStepToTake || d.showsWholeStepView() {
		return false
	}

	narrator := d.narrator()
	next := narrator.NextStep()

	// For a phase or a single call, the frame itself says whether it erases data. Any other step size needs a forecast
	// of what the step will do.
	isPhaseOrCall := size == model.EffectGrain || size == model.IOGrain
	hasForecast := size == d.stepSize && f.Forecast != nil && next.WhyIncomplete == ""
	if !isPhaseOrCall && !hasForecast {
		return true
	}
	return f.Erases || next.ErasesOffsets || narrator.LossWarning() != ""
}

// showsWholeStepView reports whether the Step view is open and not zoomed. A zoomed pane has no room for the warning.
func (d *dashboard) showsWholeStepView() bool { return d.showsSteps() && !d.zoomed }

// stepViewAdvice returns the message for a step that needsStepView has refused. The message must fit beside the pause's
// countdown on a terminal of 80 columns.
func (d *dashboard) stepViewAdvice() string {
	if d.showsSteps() {
		return "may erase data: zoom out (z) first"
	}
	return "may erase data: go to Step (4)"
}

// openStepView opens the Step view to show work that has begun, unless Inspect is open. If the next step erases data,
// the view doesn't change either, because the operator's next key may still be meant for the old view.
func (d *dashboard) openStepView() {
	if !d.showsInspect() && !d.frame.Erases {
		d.show(&d.graphs)
	}
}

// A stepWarning identifies the warning about a pending step that erases data or is outdated. If any field changes, the
// warning counts as new and has to be read again. The zero value means that there is no warning.
type stepWarning struct {
	position     uint64 // identifies the step
	isOutdated   bool
	losesRecords bool // this depends on the step size too
}

// dueStepWarning returns the warning that the screen should show now, or the zero value if there is none.
func (d *dashboard) dueStepWarning() stepWarning {
	f := d.frame
	isPausedOnRealCluster := f.Mode == model.ControlMode && f.Past == nil && f.Run == model.Paused
	if !isPausedOnRealCluster {
		return stepWarning{}
	}

	switch {
	case story.MustDrop(f):
		return stepWarning{position: f.Position, isOutdated: true}
	case f.Erases && d.showsWholeStepView():
		narrator := d.narrator()
		return stepWarning{position: f.Position, losesRecords: narrator.LossWarning() != ""}
	}
	return stepWarning{}
}

// A visibleWarning records which warning about the pending step is on the screen, and since when. It is the zero
// value if no warning is visible.
type visibleWarning struct {
	warning stepWarning
	guard   confirmGuard
}

// updateVisibleWarning updates the record of the visible warning. It is called each time that the screen is drawn.
func (d *dashboard) updateVisibleWarning() {
	// Any dialog hides the warning, except that the step's details repeat it in their first rows.
	isHidden := d.dialogs.len() > 0
	if detail, ok := d.dialogs.top().(*stepDetail); ok {
		isHidden = detail.scroll.Y > 0
	}

	warning := d.dueStepWarning()
	switch {
	case warning == stepWarning{} || isHidden || d.tooSmall():
		d.visibleWarning = visibleWarning{}
	case warning != d.visibleWarning.warning:
		// A new warning has appeared, so the time for reading it starts now.
		d.visibleWarning = visibleWarning{warning: warning}
		d.visibleWarning.guard.markDrawn()
	}
}

// erasingKey is the only key that takes a step which erases data. The other stepping keys are letters.
const erasingKey = "right"

// acceptsStepKey reports whether the pressed key may take the pending step, or drop it if it is outdated. If not, the
// screen says why.
func (d *dashboard) acceptsStepKey() bool {
	if story.MustDrop(d.frame) {
		// A command from the palette, where it is chosen with enter, can't be a stray key.
		isFromPalette := d.currentKey.submitsDialog
		return isFromPalette || d.acceptsKeyAfterWarning()
	}
	if !d.frame.Erases {
		return true
	}

	if d.currentKey.name != erasingKey {
		d.notify(model.Warn, "this step erases data: press "+d.canvas.KeyNames(keyDisplayName(erasingKey)))
		return false
	}
	return d.acceptsKeyAfterWarning()
}

// acceptsKeyAfterWarning reports whether the current warning has been on the screen long enough for a key to count. A
// key that comes too early restarts the wait.
func (d *dashboard) acceptsKeyAfterWarning() bool {
	if d.visibleWarning.warning != d.dueStepWarning() {
		d.notify(model.Warn, "key ignored: read the warning first")
		return false
	}

	// If the guard ignores the key, pauseWarnings tells the operator so.
	return d.visibleWarning.guard.acceptsAfter(minReadingTime)
}
