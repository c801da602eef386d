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

// drawRunStatus draws the last but one row: whether the controller runs, what must not be forgotten, a
// message, and the next step.
func (d *dashboard) drawRunStatus(a area) {
	f, x := d.frame, 0
	put := func(spans ...span) {
		for _, s := range spans {
			x = a.Put(x, 0, s.Style, s.Text) + 1
		}
	}
	put(d.runBadge())
	put(d.reminders()...)
	if f.Copying != "" {
		put(span{keyName, "esc"}, span{plain, "cancels"}, span{warn, " copying into the lab, " + f.Copying + "  "})
	}
	if hint := d.stackHint(); hint != nil && a.W-x > besideNotice {
		w := canvas.Width(hint.Text())
		a.Sub(a.W-w, 0, w, 1).PutLine(0, hint)
		a.W -= w
	}
	told := d.notices.current().text != "" && d.dialogs.len() == 0 && !d.stepShowsNotice()
	if told {
		d.drawNotice(a.Sub(x, 0, a.W-x, 1))
		x += canvas.Width(d.notices.current().text) + reasonGap
	}
	if f.Copying != "" || told && a.W-x < besideNotice {
		return
	}
	if !f.Connection.Connected {
		put(span{bad, "no connection: " + panes.WhyNoConnection(f.Connection)})
	}
	if f.Progress != nil {
		put(span{warn, progressText(f.Progress)})
	}
	x = d.drawActivity(a, x)
	reasonIsTold := told && strings.Contains(d.notices.current().text, f.StopReason)
	if w := canvas.Width(f.StopReason); f.Run == model.Paused && !reasonIsTold && x+reasonGap+w <= a.W {
		a.Put(a.W-w, 0, warn, f.StopReason)
	}
}

// stackHint leads from a breakpoint's hit to the Step view. It takes no room from the warning of a loss.
func (d *dashboard) stackHint() line {
	f := d.frame
	isHit := slices.ContainsFunc(f.Breakpoints, func(b model.Breakpoint) bool { return b.String() == f.StopReason })
	if !isHit || f.Methods == nil || d.narratesSteps() || d.dialogs.len() > 0 || d.narrator().Loss() != "" {
		return nil
	}
	return line{{keyName, "  4"}, {plain, " call stack"}}
}

// runBadge says whether time passes on the screen, and how quickly.
func (d *dashboard) runBadge() span {
	f := d.frame
	run, st := strings.ToUpper(f.Run.String()), alarm
	if f.Run == model.Running || f.Run == model.Waiting && !d.pace.Slow(f) {
		run, st = "RUNNING", badge
	}
	if f.OnStandby() && f.Run == model.Running && f.At == nil {
		run, st = "STANDBY", alarm
	}
	switch {
	case f.Past != nil && f.Run != model.Running:
		return span{st, " PAST "}
	case f.Past != nil:
		run = "PLAYING"
	case f.Mode.Beside() && facts.IsStale(f) && f.Progress == nil:
		return span{alarm, " STALE "}
	case f.Mode.Beside(): // the controller is the cluster's own
		run = "LIVE"
	}
	if f.Pace > 0 {
		run += " " + itoa(int(f.Pace)) + "/s"
	}
	return span{st, " " + run + " "}
}

// reminders are what the operator has set up, and may have forgotten.
func (d *dashboard) reminders() (out []span) {
	f := d.frame
	if d.dialogs.len() == 0 { // otherwise the last row has them
		out = d.pauseWarnings()
	}
	if p := f.Batches; isMovingLeaders(f) && p.Of > 1 && f.Past == nil {
		out = append(out, span{warn, fmt.Sprintf("moving leaders: %d of %s; V stops ", p.Done, model.Plural(p.Total, "partition"))})
	}
	if o := f.Original; o != nil && o.Mode == model.ControlMode && (o.Run == model.Paused || o.Pace > 0) {
		out = append(out, span{alarm, " the real controller is paused: L "})
	}
	if n := armed(f); n > 0 {
		out = append(out, span{warn, "*" + itoa(n)})
	}
	if text := faultCount(f); text != "" {
		out = append(out, span{alarm, text})
	}
	return out
}

// countdown has no text unless a pause of a real cluster's controller is going to end by itself.
func (d *dashboard) countdown() span {
	f := liveFrame(d.frame)
	if f.ContinuesAt == 0 {
		return span{}
	}
	st := warn
	if f.Urgent != "" {
		st = alarm
	}
	return span{st, " " + countdownText(f) + " "}
}

// pauseWarnings say when a pause of a real cluster's controller ends, and what waits for that.
func (d *dashboard) pauseWarnings() (out []span) {
	f := liveFrame(d.frame)
	if f.ContinuesAt > 0 && d.dialogs.len() == 0 { // it comes first, because the row may be short; a dialog has it itself
		out = append(out, d.countdown())
	}
	if d.drawnStop.guard.hasIgnoredKey() && d.notices.current().level != model.Warn { // a later key's warning needs the room
		out = append(out, span{warn, "key ignored: too soon; wait 1 s "})
	}
	if f.Urgent != "" {
		out = append(out, span{alarm, " URGENT: " + f.Urgent + " "})
	} else if f.ClientWaits {
		out = append(out, span{warn, "client waiting " + canvas.Clean(f.ClientRequest) + " "})
	}
	hasOwnRow := f.ContinuedBecause == model.RequestEnded // see heldStepLines
	if d.pauseReminder.isDue(f) && d.notices.current().text == "" && !hasOwnRow {
		text := "the pause timed out at " + d.clock(f.ContinuedAt)
		if f.ContinuedBecause != "" {
			text = "the pause ended at " + d.clock(f.ContinuedAt) + ": " + f.ContinuedBecause
		}
		out = append(out, span{warn, text + " "})
	}
	return out
}

// drawActivity says what the controller is at, and returns the column after that.
func (d *dashboard) drawActivity(a area, x int) int {
	switch f := d.frame; {
	case f.Past != nil && f.Past.Differs != "":
		return a.Put(x, 0, bad, f.Past.Differs)
	case atReplayEnd(f):
		return a.Put(x, 0, faint, new(model.ReplayEnd).String())
	case d.narratesSteps() && f.Past != nil:
		x = d.drawSizes(a, x)
		d.drawTimeline(a.Sub(x, 0, a.W-x-canvas.Width(f.StopReason)-reasonGap, 1))
		return x
	case d.narratesSteps() && f.Alert == "" && f.Progress == nil && !f.Mode.Beside() && !f.OnStandby():
		return d.drawTreeKeys(a, d.drawSizes(a, x))
	case f.At != nil:
		when := narration.DoIt
		if f.Mode.Beside() && f.Origin != nil { // derived from writes that the picture has already
			x, when = a.Put(x, 0, faint, "last step: "), narration.DidIt
		} else if f.Run == model.Paused {
			x = a.Put(x, 0, faint, "next: ")
		}
		if loss := d.narrator().Loss(); loss != "" && when == narration.DoIt && f.Run == model.Paused {
			x = a.Put(x, 0, alarm, narration.NoReturn) + 1
			return a.Put(x, 0, bad, loss)
		}
		next := d.narrator().NextSentence(when, a.W-x)
		return a.Put(x, 0, next.Style, words.FitNames(f.Cluster(), line{next}, a.W-x).Text())
	case f.Past != nil:
		return a.Put(a.Put(x, 0, faint, "next: "), 0, good, dump.RecordLine(narration.NextRecord(f)).Text)
	default:
		idle := d.idleText()
		if idle.Text == "" && f.Mode.Beside() && (d.showsSteps() || d.view == &d.episodes || d.view == &d.records) {
			idle = span{faint, "~ = inferred"}
		}
		return a.Put(x, 0, idle.Style, idle.Text)
	}
}

// idleText says why there is no next step.
func (d *dashboard) idleText() span {
	switch f := d.frame; {
	case f.QueueLen > 0:
		return span{faint, fmt.Sprintf("between events, %d queued", f.QueueLen)}
	case f.Run == model.Paused && !f.OnStandby():
		return span{faint, "idle; will pause when there is work"}
	case !f.Connection.Connected || f.Progress != nil: // the row has said so
		return span{}
	case f.Alert != "":
		return span{alarm, " " + f.Alert + " "}
	case f.Mode.Beside():
		return span{faint, followingText(f.Following)}
	case f.OnStandby():
		return span{warn, standbyText(f)}
	case f.Mode == model.ControlMode:
		return d.listenerText()
	}
	return span{faint, "idle"}
}

// listenerPatienceMillis is how long brokers may leave ISRs shrunk without contacting kstate before the screen suspects
// its listener. After an ordinary restart, a follower must first catch up, and only then does its leader connect.
const listenerPatienceMillis = 60_000

// noteListenerWait tracks since when kstate has expected a broker to connect to its listener.
func (d *dashboard) noteListenerWait() {
	f := liveFrame(d.frame)
	a := f.Attention
	isrsShouldExpand := a != nil && a.UnderReplicated > 0 && a.BrokersDown == 0

	switch {
	case !isrsShouldExpand || !f.Controller.Self:
		d.listenerAwaitedSince = 0
	case d.listenerAwaitedSince == 0:
		d.listenerAwaitedSince = f.Now
	}
}

// listenerText says whether brokers have reached kstate. They connect only when they need the controller, as for an
// ISR change.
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

// followingText is empty while the cluster's own controller is followed without a surprise.
func followingText(f *model.Following) string {
	switch {
	case f == nil:
		return "showing the znodes"
	case !f.On:
		return "showing the znodes; not following the controller: " + f.Why
	case f.Diverged > 0:
		return "the controller just made " + model.Plural(f.Diverged, "unexpected change") + "; N for details"
	}
	return ""
}

// besideNotice is the least room in which the status row says more than a message.
const besideNotice = 45

// reasonGap separates the next step from the reason for the pause. Without room for
// both, the reason is left out.
const reasonGap = 3

func progressText(p *model.Progress) string {
	what := p.What
	if what == "" {
		what = "znodes"
	}
	if p.Total <= 0 {
		return fmt.Sprintf("loading %s: %d", what, p.Done)
	}
	return fmt.Sprintf("loading %s: %d of %d found so far", what, p.Done, p.Total)
}

// faultCount counts the faults that are armed and the responses that are held back.
func faultCount(f *model.Frame) string {
	n := 0
	for i := range f.Faults {
		if !f.Faults[i].Spent {
			n++
		}
	}
	text := ""
	if n > 0 {
		text = fmt.Sprintf(" faults: %d ", n)
	}
	if len(f.Held) > 0 {
		text += fmt.Sprintf(" held responses: %d ", len(f.Held))
	}
	return text
}
