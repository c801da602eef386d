package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// This file draws the run status, which is the row above the footer. From left to right, it has a
// badge such as RUNNING or PAUSED, reminders, the current notice, the controller's next step, and the
// reason for a pause. Later parts are left out if earlier ones need the room.
//
// What the row says depends on whose controller is shown. kstate can pause and step its own, but it
// can only observe a broker's (Mode.Beside). If Frame.Past is set, the screen shows the history.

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

	// While a dialog is open, the footer shows the notice instead.
	noticeText := d.notices.current().text
	showsNotice := noticeText != "" && d.dialogs.len() == 0 && !d.stepViewShowsNotice()
	if showsNotice {
		d.drawNotice(a.Sub(x, 0, a.W-x, 1))
		x += canvas.Width(noticeText) + runStatusGap
	}
	if isCopying || (showsNotice && a.W-x < minRunStatusRoom) {
		return
	}

	if !f.Connection.Connected {
		x = putRunStatusItems(a, x, span{bad, "no connection: " + panes.WhyNoConnection(f.Connection)})
	}
	if f.Progress != nil {
		x = putRunStatusItems(a, x, span{warn, loadingProgressText(f.Progress)})
	}
	x = d.drawActivity(a, x)

	reasonX := a.W - canvas.Width(f.StopReason)
	noticeHasReason := showsNotice && strings.Contains(noticeText, f.StopReason)
	if f.Run == model.Paused && !noticeHasReason && x+runStatusGap <= reasonX {
		a.Put(reasonX, 0, warn, f.StopReason)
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
	stoppedHere := func(b model.Breakpoint) bool { return b.String() == f.StopReason }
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
	label, labelStyle := strings.ToUpper(f.Run.String()), alarm

	// A short wait for a step's result counts as running.
	waitsBriefly := f.Run == model.Waiting && !d.pace.ShowsWaitingStep(f)
	if f.Run == model.Running || waitsBriefly {
		label, labelStyle = "RUNNING", badge
	}
	if f.OnStandby() && f.Run == model.Running && f.At == nil {
		label, labelStyle = "STANDBY", alarm
	}

	// The history and an observed controller have their own labels.
	switch {
	case f.Past != nil && f.Run != model.Running:
		return span{labelStyle, " PAST "}
	case f.Past != nil:
		label = "PLAYING"
	case f.Mode.Beside() && facts.IsStale(f) && f.Progress == nil:
		return span{alarm, " STALE "}
	case f.Mode.Beside():
		label = "LIVE"
	}

	if f.Pace > 0 {
		label += " " + itoa(int(f.Pace)) + "/s"
	}
	return span{labelStyle, " " + label + " "}
}

// reminders returns the things that the operator has started or set up, and may have forgotten.
func (d *dashboard) reminders() []span {
	f := d.frame

	// While a dialog is open, the footer shows the warnings about a pause instead.
	var items []span
	if d.dialogs.len() == 0 {
		items = d.pauseWarnings()
	}

	if batches := f.Batches; isMovingLeaders(f) && batches.Of > 1 && f.Past == nil {
		total := model.Plural(batches.Total, "partition")
		items = append(items, span{warn, fmt.Sprintf("moving leaders: %d of %s; V stops ", batches.Done, total)})
	}

	// The screen may show a simulated copy while kstate still controls the original cluster.
	if original := f.Original; original != nil && original.Mode == model.ControlMode {
		if original.Run == model.Paused || original.Pace > 0 {
			items = append(items, span{alarm, " the real controller is paused: L "})
		}
	}

	if breakpoints := countEnabledBreakpoints(f); breakpoints > 0 {
		items = append(items, span{warn, "*" + itoa(breakpoints)})
	}
	if faults := activeFaultsText(f); faults != "" {
		items = append(items, span{alarm, faults})
	}
	return items
}

// countdown returns the time left until the pause of a real cluster's controller times out. The span
// is empty if no pause is going to time out.
func (d *dashboard) countdown() span {
	f := liveFrame(d.frame)
	if f.ContinuesAt == 0 {
		return span{}
	}

	countdownStyle := warn
	if f.Urgent != "" {
		countdownStyle = alarm
	}
	return span{countdownStyle, " " + countdownText(f) + " "}
}

// pauseWarnings returns the warnings about a pause of a real cluster's controller: when it will end,
// what is waiting for that, and whether it has ended by itself.
func (d *dashboard) pauseWarnings() []span {
	f := liveFrame(d.frame)
	var warnings []span

	// The countdown comes first, because the row may be cut off. A dialog draws its own.
	if f.ContinuesAt > 0 && d.dialogs.len() == 0 {
		warnings = append(warnings, d.countdown())
	}

	// If a later key has caused a warning of its own, leave the room to that.
	if d.visibleWarning.guard.hasIgnoredKey() && d.notices.current().level != model.Warn {
		warnings = append(warnings, span{warn, "key ignored: too soon; wait 1 s "})
	}

	if f.Urgent != "" {
		warnings = append(warnings, span{alarm, " URGENT: " + f.Urgent + " "})
	} else if f.ClientWaits {
		warnings = append(warnings, span{warn, "client waiting " + canvas.Clean(f.ClientRequest) + " "})
	}

	isInHeldStepLines := f.ContinuedBecause == model.RequestEnded
	if d.pauseReminder.isDue(f) && d.notices.current().text == "" && !isInHeldStepLines {
		text := "the pause timed out at " + d.formatTime(f.ContinuedAt)
		if f.ContinuedBecause != "" {
			text = "the pause ended at " + d.formatTime(f.ContinuedAt) + ": " + f.ContinuedBecause
		}
		warnings = append(warnings, span{warn, text + " "})
	}
	return warnings
}

// drawActivity says from column x on what the controller is doing, and returns the column after that.
func (d *dashboard) drawActivity(a area, x int) int {
	f := d.frame
	runsOwnController := !f.Mode.Beside() && !f.OnStandby()

	switch {
	case f.Past != nil && f.Past.Differs != "":
		return a.Put(x, 0, bad, f.Past.Differs)
	case atReplayEnd(f):
		return a.Put(x, 0, faint, new(model.ReplayEnd).String())

	// The Step and Inspect views describe the next step themselves, so there the row has controls.
	case d.narratesSteps() && f.Past != nil:
		x = d.drawStepSizes(a, x)
		timelineWidth := a.W - x - canvas.Width(f.StopReason) - runStatusGap
		d.drawTimeline(a.Sub(x, 0, timelineWidth, 1))
		return x
	case d.narratesSteps() && runsOwnController && f.Alert == "" && f.Progress == nil:
		x = d.drawStepSizes(a, x)
		return d.drawTreeKeys(a, x)

	case f.At != nil:
		return d.drawStepSentence(a, x)
	case f.Past != nil:
		x = a.Put(x, 0, faint, "next: ")
		return a.Put(x, 0, good, dump.RecordLine(narration.NextRecord(f)).Text)
	}

	idle := d.idleText()
	if idle.Text == "" && f.Mode.Beside() {
		// Use the free room to explain the mark that these views put on an observed controller's steps.
		if d.showsSteps() || d.view == &d.episodes || d.view == &d.records {
			idle = span{faint, "~ = inferred"}
		}
	}
	return a.Put(x, 0, idle.Style, idle.Text)
}

// drawStepSentence describes the step in Frame.At from column x on, and returns the column after that.
func (d *dashboard) drawStepSentence(a area, x int) int {
	f := d.frame
	tense := narration.Imperative

	switch {
	case f.Mode.Beside() && f.Origin != nil:
		// An observed controller's step is inferred from its writes, so it has already happened.
		x = a.Put(x, 0, faint, "last step: ")
		tense = narration.PastTense
	case f.Run == model.Paused:
		x = a.Put(x, 0, faint, "next: ")
	}

	// A warning that the step can lose records takes the place of its description.
	loss := d.narrator().LossWarning()
	if loss != "" && tense == narration.Imperative && f.Run == model.Paused {
		x = putRunStatusItems(a, x, span{alarm, narration.NoWayBackBadge})
		return a.Put(x, 0, bad, loss)
	}

	width := a.W - x
	sentence := d.narrator().NextSentence(tense, width)
	return a.Put(x, 0, sentence.Style, words.FitNames(f.Cluster(), line{sentence}, width).Text())
}

// idleText says why there is no next step.
func (d *dashboard) idleText() span {
	f := d.frame
	switch {
	case f.QueueLen > 0:
		return span{faint, fmt.Sprintf("between events, %d queued", f.QueueLen)}
	case f.Run == model.Paused && !f.OnStandby():
		return span{faint, "idle; will pause when there is work"}
	case !f.Connection.Connected || f.Progress != nil:
		return span{} // drawRunStatus has already said so
	case f.Alert != "":
		return span{alarm, " " + f.Alert + " "}
	case f.Mode.Beside():
		return span{faint, observerStatusText(f.Following)}
	case f.OnStandby():
		return span{warn, standbyText(f)}
	case f.Mode == model.ControlMode:
		return d.listenerText()
	}
	return span{faint, "idle"}
}

// listenerPatienceMillis is how long ISRs may stay shrunk, with no broker contacting kstate, before
// the screen suggests that kstate's listener is unreachable. After an ordinary restart, a follower
// must first catch up, and only then does its leader connect.
const listenerPatienceMillis = 60_000

// trackListenerWait records since when kstate has expected a broker to connect to its listener.
func (d *dashboard) trackListenerWait() {
	f := liveFrame(d.frame)
	problems := f.Attention
	isrsShouldExpand := problems != nil && problems.UnderReplicated > 0 && problems.BrokersDown == 0

	switch {
	case !isrsShouldExpand || !f.Controller.Self:
		d.listenerAwaitedSince = 0
	case d.listenerAwaitedSince == 0:
		d.listenerAwaitedSince = f.Now
	}
}

// listenerText says whether brokers have reached kstate. They connect only when they need the
// controller, for example to change an ISR.
func (d *dashboard) listenerText() span {
	f := d.frame
	isOverdue := d.listenerAwaitedSince != 0 && f.Now-d.listenerAwaitedSince >= listenerPatienceMillis

	switch {
	case len(f.ReachedBy) > 0:
		return span{faint, "idle; kstate's listener was reached by " + model.Plural(len(f.ReachedBy), "broker")}
	case isOverdue:
		return span{warn, "no broker has reached kstate's listener; quit if ISRs don't expand"}
	}
	return span{faint, "idle; no broker has reached kstate's listener yet"}
}

// observerStatusText says why kstate can't account for the actions of the controller that it observes.
// It returns "" while that controller behaves as expected.
func observerStatusText(following *model.Following) string {
	switch {
	case following == nil:
		return "showing the znodes"
	case !following.On:
		return "showing the znodes; not following the controller: " + following.Why
	case following.Diverged > 0:
		return "the controller just made " + model.Plural(following.Diverged, "unexpected change") + "; N for details"
	}
	return ""
}

func loadingProgressText(p *model.Progress) string {
	what := p.What
	if what == "" {
		what = "znodes"
	}
	if p.Total <= 0 {
		return fmt.Sprintf("loading %s: %d", what, p.Done)
	}
	return fmt.Sprintf("loading %s: %d of %d found so far", what, p.Done, p.Total)
}

// activeFaultsText counts the injected faults that can still fire, and the broker responses that
// faults are holding back. It returns "" if there are none.
func activeFaultsText(f *model.Frame) string {
	active := 0
	for i := range f.Faults {
		if !f.Faults[i].Spent {
			active++
		}
	}

	text := ""
	if active > 0 {
		text = fmt.Sprintf(" faults: %d ", active)
	}
	if len(f.Held) > 0 {
		text += fmt.Sprintf(" held responses: %d ", len(f.Held))
	}
	return text
}
