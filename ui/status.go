package ui

import (
	"fmt"
	"strings"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
)

// drawStatus draws the second row: the mode, the source, the controller and the
// connection.
func (d *dashboard) drawStatus(a area) {
	f := d.frame
	mode := f.Mode
	if mode.Replays() {
		mode = model.ReplayMode
	}
	look := badge
	if mode.Plans() && !f.ReadOnly {
		look = alarm
	}
	x := a.Put(0, 0, look, " "+strings.ToUpper(string(mode))+" ")
	if f.Context != "" {
		x = a.Put(x, 0, strong, " "+canvas.Clean(f.Context)+" ")
	}
	if f.ReadOnly && !mode.Replays() {
		x = a.Put(x, 0, good, " READ-ONLY ")
	}
	if f.Journal != nil {
		x = drawJournal(a, x, f.Journal)
	}
	if f.Doubts > 0 {
		x = a.Put(x, 0, alarm, " INCOMPLETE ")
	}
	if facts.DeletionOff(f) {
		x = a.Put(x+1, 0, warn, "delete off")
	}
	link, st := d.linkText(false)
	controller := controllerText(f, "controller")
	crowded := func() bool { return x+canvas.Width(f.Source)+canvas.Width(controller)+canvas.Width(link)+4 > a.W }
	if crowded() { // say the same in fewer words
		controller = controllerText(f, "ctl")
	}
	if crowded() {
		link, _ = d.linkText(true)
	}
	w := a.W - canvas.Width(link)
	a.Put(w, 0, st, link)
	source := shortSource(f, w-canvas.Width(controller)-x-4)
	at := max(w-canvas.Width(controller)-2, x+1+canvas.Width(source)+1)
	a.Sub(0, 0, w-1, 1).Put(at, 0, controllerStyle(&f.Controller), controller)
	a.Sub(0, 0, w-1, 1).Put(x+1, 0, plain, source)
}

// leastSource is the least width of a source. If it needs more room than there is,
// the text on its right is cut.
const leastSource = 12

// shortSource cuts a source to n columns, in its middle, because it begins with the
// server and ends with the chroot. Of "COPY of ADDRESS at TIME, here ADDRESS" the
// second address goes first, and the time never.
func shortSource(f *model.Frame, n int) string {
	s := canvas.Clean(f.Source)
	if canvas.Width(s) <= n {
		return s
	}
	if f.ForkOf == nil {
		return canvas.ShortMiddle(s, max(n, leastSource))
	}
	at := " at " + f.ForkOf.Time()
	n -= canvas.Width("COPY of ") + canvas.Width(at)
	if n < leastSource/2 {
		return "COPY" + at
	}
	return "COPY of " + canvas.ShortMiddle(canvas.Clean(f.ForkOf.Source), n) + at
}

// linkText says how current the screen is.
func (d *dashboard) linkText(short bool) (string, style) {
	since, unit := "since ", " s old"
	if short {
		since, unit = "", "s"
	}
	switch f := d.frame; {
	case f.Past != nil:
		return d.pastText(), alarm
	case !f.Connection.Connected:
		return " STALE " + since + d.clock(f.Connection.Since) + " ", alarm
	case f.Connection.Heard == 0 || f.Now-f.Connection.Heard < pingMillis:
		return "connected", good
	default:
		return "connected, " + itoa((f.Now-f.Connection.Heard)/1000) + unit, good
	}
}

// pingMillis is for how long a server may be silent on a sound connection.
const pingMillis = 10_000

// roomy is the width from which words need no abbreviation.
const roomy = 100

// drawJournal says whether the journal records everything.
func drawJournal(a area, x int, j *model.JournalStatus) int {
	switch {
	case j.Failing != "" && j.Lost > 0:
		return a.Put(x, 0, alarm, fmt.Sprintf(" JOURNAL ERROR, %d LOST ", j.Lost))
	case j.Failing != "":
		return a.Put(x, 0, alarm, " JOURNAL ERROR ")
	case j.Lost > 0:
		return a.Put(x, 0, alarm, fmt.Sprintf(" JOURNAL LOST %d ", j.Lost))
	case a.W < roomy:
		return a.Put(x+1, 0, good, "rec")
	}
	return a.Put(x+1, 0, good, "recording")
}

func (d *dashboard) clock(ms int64) string { return time.UnixMilli(ms).In(d.zone).Format("15:04:05") }

// controllerText says who the controller is. noun is "controller", or short for it.
func controllerText(f *model.Frame, noun string) string {
	c := &f.Controller
	if c.Status == "" && f.Past != nil {
		return noun + " unknown"
	}
	who := "no " + noun
	switch {
	case c.ID >= 0 && c.Self:
		who = noun + " kstate"
	case c.ID >= 0:
		who = fmt.Sprintf("%s %d", noun, c.ID)
	}
	if c.Status != model.ControllerActive && c.Status != model.ControllerAbsent && c.Status != "" {
		who += " (" + strings.ReplaceAll(string(c.Status), "-", " ") + ")"
	}
	switch {
	case f.Unaware(): // the epoch is not known
		return who
	case c.Epoch < 0:
		return who + " no epoch"
	}
	return fmt.Sprintf("%s epoch %d", who, c.Epoch)
}

func controllerStyle(c *model.ControllerStatus) style {
	if c.Status == model.ControllerActive {
		return strong
	}
	return bad
}
