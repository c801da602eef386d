package ui

import (
	"kstate/model"
	"kstate/ui/internal/story"
)

// This file keeps a step that erases data on real brokers for the Step view, with its warning on the screen. In other
// views, the same keys open a row or sort a list.

// needsStepView reports whether a step of size g may not be taken in this view, because it may erase something. Only
// phases and calls show that without a forecast.
func (d *dashboard) needsStepView(g model.Grain) bool {
	f := d.frame
	if d.showsWholeStepView() || f.Mode != model.ControlMode || f.At == nil || story.MustDrop(f) {
		return false
	}
	narrator := d.narrator()
	next := narrator.NextStep()
	isForecast := g == d.stepSize && f.Forecast != nil && next.Unknown == ""
	isKnown := isForecast || g == model.EffectGrain || g == model.IOGrain
	return !isKnown || f.Erases || next.ErasesOffsets || narrator.Loss() != ""
}

// showsWholeStepView is false for a zoomed pane, which has no room for the warning.
func (d *dashboard) showsWholeStepView() bool { return d.showsSteps() && !d.zoomed }

// wayToStepView fits beside the countdown, in 80 columns.
func (d *dashboard) wayToStepView() string {
	if d.showsSteps() {
		return "may erase data: zoom out (z) first"
	}
	return "may erase data: go to Step (4)"
}

// openStepView shows work that has begun. Before an erasing step it leaves the view as it is, because the next key may
// still be meant for that.
func (d *dashboard) openStepView() {
	if !d.showsInspect() && !d.frame.Erases {
		d.show(&d.graphs)
	}
}

// A warnedStop identifies a controller pause that requires a warning, because the pending step
// erases data or is outdated. If any field changes, the dashboard treats the warning as new.
type warnedStop struct {
	position   uint64
	isOutdated bool
	noWayBack  bool // depends on the step size
}

// warnedStop is zero unless the current frame of a real cluster has such a pause.
func (d *dashboard) warnedStop() warnedStop {
	f := d.frame
	isPaused := f.Mode == model.ControlMode && f.Past == nil && f.Run == model.Paused
	switch {
	case isPaused && story.MustDrop(f):
		return warnedStop{position: f.Position, isOutdated: true}
	case isPaused && f.Erases && d.showsWholeStepView():
		narrator := d.narrator()
		return warnedStop{position: f.Position, noWayBack: narrator.Loss() != ""}
	}
	return warnedStop{}
}

// A drawnStop records which warning about the paused controller is currently on screen. It is the
// zero value if no warning is shown.
type drawnStop struct {
	stop  warnedStop
	guard confirmGuard
}

// noteDrawnStop is called for each drawing of the screen.
func (d *dashboard) noteDrawnStop() {
	isCovered := d.dialogs.len() > 0
	if detail, ok := d.dialogs.top().(*stepDetail); ok { // its first rows have the warning
		isCovered = detail.scroll.Y > 0
	}
	switch stop := d.warnedStop(); {
	case stop == warnedStop{} || isCovered || d.tooSmall():
		d.drawnStop = drawnStop{}
	case stop != d.drawnStop.stop:
		d.drawnStop = drawnStop{stop: stop}
		d.drawnStop.guard.markDrawn()
	}
}

// erasingKey is the only key that takes a step which erases data. The other stepping keys are letters.
const erasingKey = "right"

// acceptsStepKey reports whether the pressed key may take the held step, or drop it. If not, the screen says why.
func (d *dashboard) acceptsStepKey() bool {
	drops := story.MustDrop(d.frame)
	isFromPalette := d.handlingEnter
	switch {
	case !drops && !d.frame.Erases, drops && isFromPalette:
		return true
	case !drops && d.pressedKey != erasingKey:
		d.notify(model.Warn, "this step erases data: press "+d.canvas.KeyNames(shownKey(erasingKey)))
		return false
	case d.drawnStop.stop != d.warnedStop():
		d.notify(model.Warn, "key ignored: read the warning first")
		return false
	}
	return d.drawnStop.guard.acceptsAfter(deliberateGap) // pauseWarnings reports an ignored key
}
