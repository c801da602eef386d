package ui

import (
	"time"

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
		return "may erase data: z ends the zoom"
	}
	return "may erase data: take it in Step (4)"
}

// openStepView shows work that has begun. Before an erasing step it leaves the view as it is, because the next key may
// still be meant for that.
func (d *dashboard) openStepView() {
	if !d.showsInspect() && !d.frame.Erases {
		d.show(&d.graphs)
	}
}

// drawnStop is the held step of a real cluster, as the Step view has last drawn it. It is zero while the screen shows
// anything else.
type drawnStop struct {
	viewSince time.Time
	position  uint64 // of the last pause
	since     time.Time
}

// noteDrawnStop is called for each drawing of the screen.
func (d *dashboard) noteDrawnStop() {
	f := d.frame
	isCovered := d.dialogs.len() > 0
	if detail, ok := d.dialogs.top().(*stepDetail); ok { // its first rows have the warning
		isCovered = detail.scroll.Y > 0
	}
	isLive := f.Mode == model.ControlMode && f.Past == nil
	if !isLive || !d.showsWholeStepView() || isCovered || d.tooSmall() {
		d.drawnStop = drawnStop{}
		return
	}
	if d.drawnStop.viewSince.IsZero() {
		d.drawnStop.viewSince = time.Now()
	}
	if f.Run == model.Paused && d.drawnStop.position != f.Position {
		d.drawnStop.position = f.Position
		d.drawnStop.since = time.Now()
	}
}

// hasWarned reports whether the warning of the held step has reached the terminal, and the key cannot have been meant
// for the view before, such as Inspect, the past or a copy.
func (d *dashboard) hasWarned() bool {
	shown := d.drawnStop
	isVisible := shown.position == d.frame.Position && time.Since(shown.since) >= minRedrawInterval
	return isVisible && time.Since(shown.viewSince) >= deliberateGap
}
