package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
)

// This file draws the run status, which is the row above the footer. From left to right, it has a
// badge such as RUNNING or PAUSED, reminders, the current notice, the controller's next step, and the
// reason for a pause. Later parts are left out if earlier ones need the room.
//
// What the row says depends on whose controller is shown. kstate can pause and step its own, but it
// can only observe a broker's (Mode.Observes). If Frame.Past is set, the screen shows the history.

const (
	// minRunStatusRoom is how many free columns the row needs to show anything after a notice, or to
	// show the call stack hint.
	minRunStatusRoom = 45
	// runStatusGap is the space after a notice, and the least space before the reason for a pause.
	runStatusGap = 3
)

func (d *dashboard) drawRunStatus(a area) {
	f := d.frame

	x := putRunStatusItems(a, 0, d.runBadge())
	x = putRunStatusItems(a, x, d.reminders()...)
	isCopying := f.Copying != ""
	if isCopying {
		progress := span{warn, " copying into the lab, " + f.Copying + "  "}
		x = putRunStatusItems(a, x, span{keyName, "esc"}, span{plain, "cancels"}, progress)
	}

	// The hint takes the right end of the row away from everything that follows.
	if hint := d.callStackHint(); hint != nil && a.W-x > minRunStatusRoom {
		hintWidth := canvas.Width(hint.Text())
		a.Sub(a.W-hintWidth, 0, hintWidth, 1).PutLine(0, hint)
		a.W -= hintWidth
	}

	notice := d.runStatusNotice()
	if notice != "" {
		d.drawNotice(a.Sub(x, 0, a.W-x, 1))
		x += canvas.Width(notice) + runStatusGap
	}

	noticeFillsRow := notice != "" && a.W-x < minRunStatusRoom
	if !isCopying && !noticeFillsRow {
		d.drawControllerState(a, x, notice)
	}
}

// runStatusNotice returns the text of the notice that belongs in the row, or "". While a dialog is open,
// the footer shows the notice instead.
func (d *dashboard) runStatusNotice() string {
	if d.dialogs.len() > 0 || d.stepViewShowsNotice() {
		return ""
	}
	return d.notices.current().text
}

// drawControllerState fills the row from column x on. It omits the reason for a pause if the notice has it.
func (d *dashboard) drawControllerState(a area, x int, notice string) {
	f := d.frame
	if !f.Connection.Connected {
		x = putRunStatusItems(a, x, span{bad, "no connection: " + panes.WhyNoConnection(f.Connection)})
	}
	if f.Progress != nil {
		x = putRunStatusItems(a, x, span{warn, loadingProgressText(f.Progress)})
	}
	x = d.drawActivity(a, x)

	reasonX := a.W - canvas.Width(f.Pause.Reason)
	reasonFits := x+runStatusGap <= reasonX
	if f.Run == frame.Paused && reasonFits && !strings.Contains(notice, f.Pause.Reason) {
		a.Put(reasonX, 0, warn, f.Pause.Reason)
	}
}

// putRunStatusItems draws items from column x on, each followed by a space, and returns the next column.
func putRunStatusItems(a area, x int, items ...span) int {
	for _, item := range items {
		x = a.Put(x, 0, item.Style, item.Text) + 1
	}
	return x
}

// callStackHint names the key that shows the call stack after a breakpoint was hit, or returns nil.
// There is no hint if the row needs the room to warn that the next step can lose records.
func (d *dashboard) callStackHint() line {
	f := d.frame
	stoppedHere := func(b command.Breakpoint) bool { return b.String() == f.Pause.Reason }
	isAtBreakpoint := slices.ContainsFunc(f.Breakpoints, stoppedHere)
	hasCallStacks := f.Methods != nil
	if !isAtBreakpoint || !hasCallStacks {
		return nil
	}
	if d.narratesSteps() || d.dialogs.len() > 0 || d.narrator().LossWarning() != "" {
		return nil
	}
	return line{{keyName, "  4"}, {plain, " call stack"}}
}

// runBadge returns the badge that says whether time is passing on the screen, and how quickly.
func (d *dashboard) runBadge() span {
	f := d.frame
	state := d.runState()

	switch {
	case f.Past != nil && f.Run != frame.Running:
		return span{state.Style, " PAST "}
	case f.Past != nil:
		return pacedBadge(f, state.Style, "PLAYING")
	case f.Mode.Observes() && facts.IsStale(f) && f.Progress == nil:
		return span{alarm, " STALE "}
	case f.Mode.Observes():
		return pacedBadge(f, state.Style, "LIVE")
	}
	return pacedBadge(f, state.Style, state.Text)
}

// runState returns the word for the controller's state, such as PAUSED, in the style of its badge.
func (d *dashboard) runState() span {
	f := d.frame
	waitsBriefly := f.Run == frame.Waiting && !d.pace.ShowsWaitingStep(f) // for a step's result

	switch {
	case f.OnStandby() && f.Run == frame.Running && f.PendingStep == nil:
		return span{alarm, "STANDBY"}
	case f.Run == frame.Running || waitsBriefly:
		return span{badge, "RUNNING"}
	}
	return span{alarm, strings.ToUpper(f.Run.String())}
}

// pacedBadge returns a badge with the label and, in slow motion, the pace, as in " RUNNING 5/s ".
func pacedBadge(f *frame.Frame, st style, label string) span {
	if f.Pace > 0 {
		label += " " + text.Itoa(int(f.Pace)) + "/s"
	}
	return span{st, " " + label + " "}
}

func loadingProgressText(p *frame.Progress) string {
	what := p.What
	if what == "" {
		what = "znodes"
	}
	if p.Total <= 0 {
		return fmt.Sprintf("loading %s: %d", what, p.Done)
	}
	return fmt.Sprintf("loading %s: %d of %d found so far", what, p.Done, p.Total)
}
