package ui

import (
	"fmt"
	"strings"

	"kstate/model"
)

// drawStepRow draws the last but one row: whether the controller runs, and its next
// step.
func (d *dashboard) drawStepRow(a area) {
	f := d.frame
	run, st := f.Run.String(), alarm
	if f.Run == model.Running || f.Run == model.Waiting && !d.pace.slow(f) {
		run, st = model.Running.String(), badge
	}
	if f.Mode.Beside() { // the controller is the cluster's own
		run = "follows"
	}
	if onStandby(f) && f.Run == model.Running && f.At == nil {
		run, st = "standby", alarm
	}
	if f.Past != nil {
		run = map[bool]string{true: "playing", false: "past"}[f.Run == model.Running]
	}
	if f.Pace > 0 && (f.Past == nil || f.Run == model.Running) {
		run += " " + itoa(int(f.Pace)) + "/s"
	}
	x := a.put(0, 0, st, " "+strings.Replace(strings.ToUpper(run), "/S", "/s", 1)+" ") + 1
	if f := f.Present(); f.ContinuesAt > 0 {
		x = a.put(x, 0, alarm, fmt.Sprintf(" continues in %d s ", max(0, f.ContinuesAt-f.Now+999)/1000)) + 1
	}
	if o := f.Original; o != nil && o.Mode == model.ControlMode && (o.Run == model.Paused || o.Pace > 0) {
		x = a.put(x, 0, alarm, " the real controller is held: L ") + 1
	}
	if n := armed(f); n > 0 {
		x = a.put(x, 0, warn, "*"+itoa(n)) + 1
	}
	if text := faultCount(f); text != "" {
		x = a.put(x, 0, alarm, text) + 1
	}
	if f.Copying != "" {
		x = a.put(x, 0, warn, "copying into the lab, "+f.Copying) + 1
		x = a.put(x, 0, faint, "(esc cancels)") + reasonGap
		if d.notice.text != "" && len(d.dialogs) == 0 {
			d.drawNotice(a.sub(x, 0, a.w-x, 1))
		}
		return
	}
	if d.notice.text != "" && len(d.dialogs) == 0 {
		d.drawNotice(a.sub(x, 0, a.w-x, 1))
		if x += width(d.notice.text) + reasonGap; a.w-x < besideNotice {
			return
		}
	}
	if !f.Connection.Connected {
		x = a.put(x, 0, bad, "no connection: "+orNone(f.Connection.Text)) + 1
	}
	if p := f.Progress; p != nil {
		x = a.put(x, 0, warn, progressText(p)) + 1
	}
	switch {
	case f.Past != nil && f.Past.Differs != "":
		x = a.put(x, 0, bad, f.Past.Differs)
	case atReplayEnd(f):
		x = a.put(x, 0, faint, new(model.ReplayEnd).String())
	case d.showsSteps() && (f.Past != nil || f.Alert == "" && f.Progress == nil && !f.Mode.Beside() && !onStandby(f)):
		x = d.drawSizes(a, x)
	case f.Past != nil && f.At == nil:
		x = a.put(a.put(x, 0, faint, "next: "), 0, good, recordLine(f.History.Record(f.Past.Record)).text)
	case f.At != nil:
		when := doIt
		if f.Mode.Beside() && f.Origin != nil { // derived from writes that the picture has already
			x, when = a.put(x, 0, faint, "it did: "), didIt
		} else if f.Run == model.Paused {
			x = a.put(x, 0, faint, "next: ")
		}
		next, _ := d.nextSentence(when)
		x = a.put(x, 0, next.st, next.text)
	case f.QueueLen > 0:
		x = a.put(x, 0, faint, fmt.Sprintf("between events, %d queued", f.QueueLen))
	case f.Run == model.Paused && !onStandby(f):
		x = a.put(x, 0, faint, "idle; will pause when there is work")
	case !f.Connection.Connected || f.Progress != nil: // nothing to add
	case f.Alert != "":
		x = a.put(x, 0, alarm, " "+f.Alert+" ")
	case f.Mode.Beside():
		x = a.put(x, 0, faint, followingText(f.Following))
	case onStandby(f):
		x = a.put(x, 0, warn, standbyText(f))
	default:
		x = a.put(x, 0, faint, "idle")
	}
	if w := width(f.StopReason); f.Run == model.Paused && x+reasonGap+w <= a.w {
		a.put(a.w-w, 0, warn, f.StopReason)
	}
}

// followingText says whether the cluster's own controller can be followed.
func followingText(f *model.Following) string {
	switch {
	case f == nil:
		return "showing the znodes"
	case !f.On:
		return "showing the znodes; not following the controller: " + f.Why
	case f.Diverged > 0:
		return fmt.Sprintf("following the controller; ~ is inferred; %d not as expected", f.Diverged)
	}
	return "following the controller; ~ is inferred"
}

// besideNotice is the least room in which the status row says more than a message.
const besideNotice = 45

// reasonGap separates the next step from the reason for the pause. Without room for
// both, the reason is left out: mostly it is a key that the operator just pressed.
const reasonGap = 3

// pace decides whether to show that a step waits for its result. While the controller
// runs, most steps wait for a moment only, and the screen would flicker.
type pace struct {
	held     bool   // paused, or stepping
	position uint64 // of the waiting step
	since    int64  // when it was first seen, ms since 1970
}

const slowMillis = 500

func (p *pace) note(f *model.Frame) {
	switch {
	case f.Run == model.Paused:
		p.held = true
	case f.Run == model.Running:
		p.held = false
	case p.position != f.Position:
		p.position, p.since = f.Position, f.Now
	}
}

// stands tells that the screen shows a moment that does not pass by itself.
func (p *pace) stands(f *model.Frame) bool {
	return f.Past != nil && f.Run == model.Paused || f.Past == nil && p.held
}

// slow tells that the waiting step is worth showing.
func (p *pace) slow(f *model.Frame) bool { return p.held || f.Now-p.since >= slowMillis }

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
