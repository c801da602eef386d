package ui

import (
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// consent shows the plan of a change, asks for y or a name, and then shows how the change
// goes on. It opens before the plan is ready.
type consent struct {
	before  *model.Plan // the previous plan
	seen    uint64      // the newest notice when the dialog opened
	plan    *model.Plan // nil until it is ready
	typed   input
	given   bool // the operator agreed, and sees the outcome
	done    bool // the change is complete
	err     string
	sight   sight
	batches *batches // of a change of leaders

	summary, details pages
	exact            bool // the details are shown
}

// planned tells that a command needs a plan first.
func planned(d *dashboard, c model.Command) bool {
	return d.frame.Mode.Plans() && model.IsPlanned(c)
}

func newConsent(d *dashboard) *consent {
	return &consent{before: d.frame.Plan, seen: d.seen, typed: newInput(""), batches: newBatches(d)}
}

// payloadLimit is the most bytes of a payload on the screen.
const payloadLimit = 4000

// follow shows a newer frame.
func (c *consent) follow(d *dashboard) {
	if o := d.frame.Outcome; o != nil && c.plan != nil && o.Number == c.plan.Number {
		c.done = o.Done
	}
	if c.given && c.plan.Leaders != nil {
		c.batches.follow(d)
	}
	p := d.frame.Plan
	if c.plan != nil || p == nil || p == c.before {
		return
	}
	c.plan = p
	summary := p.Summary()
	for i := range summary { // the details stay exact
		summary[i].Text = strings.ReplaceAll(summary[i].Text, " -> ", " → ")
	}
	c.summary, c.details = planPages(summary), planPages(p.Details(payloadLimit))
}

func planPages(lines []model.PlanText) pages {
	p := pages{indent: ownIndent}
	for _, l := range lines {
		p.lines = append(p.lines, line{{planStyle(l.Kind), l.Text}})
	}
	return p
}

// body is the part of the plan that is shown.
func (c *consent) body() *pages {
	if c.exact {
		return &c.details
	}
	return &c.summary
}

func planStyle(k model.PlanTextKind) style {
	switch k {
	case model.PlanTitle, model.PlanOp, model.PlanOutcome:
		return strong
	case model.PlanSafe:
		return good
	case model.PlanHeading:
		return heading
	case model.PlanHolds:
		return faint
	case model.PlanFails:
		return bad
	case model.PlanOld:
		return removed
	case model.PlanNew:
		return added
	case model.PlanWarning:
		return warn
	}
	return plain
}

func (c *consent) title() string {
	switch {
	case c.plan == nil:
		return "Planning"
	case c.given:
		return "Written"
	case c.writable():
		return "Confirm"
	}
	return "Plan"
}

// writable tells that there is something to agree to.
func (c *consent) writable() bool {
	return c.plan != nil && c.plan.Refused() == "" && c.plan.Nothing == ""
}

// asking tells that the operator has yet to agree.
func (c *consent) asking() bool { return c.writable() && !c.given }

// needsName tells that y is not enough.
func (c *consent) needsName() bool { return c.asking() && c.plan.Risk != model.NoDataLoss }

const consentWidth = 100

// footRows are a rule, and the question or the outcome below it.
func (c *consent) footRows() int {
	switch {
	case c.given:
		return 6
	case c.needsName():
		return 4
	case c.asking():
		return 3
	}
	return 0
}

func (c *consent) size(d *dashboard) (w, h int) {
	if c.plan == nil {
		return consentWidth, 6
	}
	return consentWidth, len(c.body().broken(min(consentWidth, d.w-frameWidth))) + c.footRows()
}

func (c *consent) draw(a area, d *dashboard) {
	if c.plan == nil {
		d.drawAwaited(a, "making a plan …", c.seen)
		return
	}
	c.sight.drawn = true
	foot := a.below(a.h - c.footRows())
	c.body().draw(a.sub(0, 0, a.w, a.h-foot.h), d)
	foot.fill(0, 0, a.w, border, "─")
	c.drawFoot(foot.below(1), d)
}

// drawFoot asks for consent, or shows the outcome.
func (c *consent) drawFoot(a area, d *dashboard) {
	switch {
	case c.given:
		if p := c.batches.progress; p != nil {
			a.putLine(0, progressBar(p, a.w))
			a = a.below(1)
		}
		a.putLines(c.outcomeLines(d, a.w, a.h))
	case c.needsName():
		x := a.put(0, 0, plain, "To write this, type ")
		x = a.put(x, 0, strong, c.plan.Confirm)
		x = a.put(x, 0, plain, ": ")
		if room := a.w - x; room >= len(c.plan.Confirm)+2 {
			c.typed.draw(a.sub(x, 0, room, 1), true)
		} else {
			c.typed.draw(a.sub(0, 1, a.w, 1), true)
		}
	case c.asking():
		a.putLine(0, line{{plain, "Press "}, {keyName, "y"}, {plain, " to write this."}})
	}
	if c.asking() {
		a.put(0, a.h-1, bad, c.err)
	}
}

// outcomeLines returns the last lines about the change, as many as fit.
func (c *consent) outcomeLines(d *dashboard, w, h int) []line {
	p := d.frame.Outcome
	if p == nil || p.Number != c.plan.Number {
		text := d.toldSince(c.seen, model.Warn)
		if text == "" {
			return []line{{{faint, "writing …"}}}
		}
		return wrapText(bad, text, w, 0)
	}
	var out []line
	for i := range p.Lines {
		l := &p.Lines[i]
		st := plain
		switch {
		case l.Level >= model.Error:
			st = bad
		case l.Level == model.Warn:
			st = warn
		case p.Done && i == len(p.Lines)-1:
			st = good
		}
		out = append(out, wrap(line{{faint, d.clock(l.At) + " "}, {st, l.Text}}, w, noticeIndent)...)
	}
	return out[max(0, len(out)-h):]
}

func (c *consent) press(d *dashboard, k tea.KeyPressMsg) outcome {
	c.err = ""
	switch s := k.String(); {
	case s == "esc", s == "q" && c.plan != nil && !c.needsName():
		if c.asking() {
			return outcome{close: 1, command: model.Withdraw{Number: c.plan.Number}}
		}
		return outcome{close: 1}
	case s == "y" && (c.plan == nil || c.asking() && !c.needsName()):
		if c.sight.agrees() {
			return c.agree(d, s)
		}
		c.err = "Nothing was written: y came before the plan."
	case c.plan == nil:
	case s == stopKey.Key && c.batches.running():
		return outcome{command: model.StopBatches{}}
	case s == "tab":
		c.exact = !c.exact
	case s == "up", s == "down", s == "pgup", s == "pgdown":
		c.body().scroll.move(movementOf(k))
	case s == "enter" && !c.asking():
		return outcome{close: 1}
	case !c.needsName():
	case s != "enter":
		c.typed.press(k)
	case c.typed.value() == c.plan.Confirm, c.typed.value() == clean(c.plan.Confirm):
		return c.agree(d, c.plan.Confirm)
	default:
		c.err = "Type " + clean(c.plan.Confirm) + " to confirm."
	}
	return outcome{}
}

func (c *consent) agree(d *dashboard, typed string) outcome {
	c.given = true
	o := outcome{command: model.Consent{Number: c.plan.Number, Typed: typed}}
	if d.frame.Mode == model.ControlMode && d.frame.Run == model.Paused { // nothing happens until the operator steps
		o.close = 1
		d.say(model.Info, "checking the plan again")
	}
	return o
}

func (c *consent) paste(text string) {
	if c.needsName() {
		c.err = ""
		c.typed.insert(text)
	}
}

func (c *consent) keys(d *dashboard) []key.Help {
	other, scrolling := key.Help{Key: "tab", Desc: "exact write"}, key.Help{Key: "↑ ↓", Desc: "scroll"}
	switch {
	case c.exact:
		other.Desc = "outcome"
	case !c.writable():
		other.Desc = "checks"
	}
	switch {
	case c.plan == nil:
		return []key.Help{cancelKey}
	case c.needsName():
		return []key.Help{{Key: "enter", Desc: "write"}, other, scrolling, cancelKey}
	case c.asking():
		return []key.Help{{Key: "y", Desc: "write"}, other, scrolling, cancelKey}
	case c.batches.running():
		return append([]key.Help{other}, c.batches.keys(d)...)
	case c.given && !c.done:
		return []key.Help{other, {Key: "esc", Desc: "close; kstate keeps watching"}}
	}
	return []key.Help{other, scrolling, closeKey}
}
