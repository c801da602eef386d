package ui

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// planDialog is the dialog that shows the plan for a change. After the operator confirms the
// change, the dialog shows its progress. The dialog opens before the plan is ready.
//
// The operator confirms by pressing y or, for some changes, by typing a name. If the change supports
// stepping, the operator can press s instead of y to step through it. When a name is required, the choice
// between y and s comes afterwards, because the name may contain those letters.
type planDialog struct {
	command model.Command
	before  *model.Plan // the previous plan
	seen    uint64      // the newest notice when the dialog opened
	plan    *model.Plan // nil until it is ready
	typed   input
	named   bool   // the name has been typed
	answer  answer // if it was given before the plan was shown
	given   bool   // the operator agreed, and sees the outcome
	done    bool   // the change is complete
	err     string
	guard   confirmGuard

	summary, details pages
	exact            bool // the details are shown
}

// An answer records whether the operator chose to run a change immediately or to step through it.
type answer uint8

const (
	notAnswered answer = iota
	atOnce
	stepByStep
)

// needsPlan reports whether a command changes a real cluster, and so must be planned and confirmed first.
func needsPlan(d *dashboard, c model.Command) bool {
	return d.frame.Mode.Plans() && model.IsPlanned(c)
}

func newConsent(d *dashboard, c model.Command) *planDialog {
	return &planDialog{command: c, before: d.frame.Plan, seen: d.notices.lastSeq(), typed: newInput("")}
}

// payloadLimit is the most bytes of a payload on the screen.
const payloadLimit = 4000

// follow shows a newer frame. Once a deletion is written, the deletion queue shows the rest.
func (c *planDialog) follow(d *dashboard) {
	c.takePlan(d.frame)
	o := facts.OutcomeOf(d.frame, c.plan)
	if o == nil {
		return
	}
	c.done = o.Done
	if _, deletes := c.command.(model.DeleteTopic); deletes && o.Written() {
		d.applyOutcome(outcome{close: 1, then: (*dashboard).showDeletion})
	}
	warns := slices.ContainsFunc(o.Lines, func(l model.PlanLine) bool { return l.Level >= model.Warn })
	if _, takesOver := c.command.(model.TakeOver); takesOver && o.Done && d.frame.Controller.Self && !warns {
		d.applyOutcome(outcome{close: 1})
	}
}

// takePlan is true if the frame has a new plan for the command. That one has to be seen before it can be confirmed.
func (c *planDialog) takePlan(f *model.Frame) bool {
	p := f.Plan
	if c.given || p == nil || p == c.before || c.plan != nil && p.Number == c.plan.Number || f.Planned != nil && !reflect.DeepEqual(f.Planned, c.command) {
		return false
	}
	c.show(f, p)
	return true
}

func (c *planDialog) show(f *model.Frame, p *model.Plan) {
	c.plan = p
	c.guard.markChanged()
	c.typed = newInput("")
	c.named = false
	summary, details := planTexts(f, p)
	if deletion, ok := c.command.(model.DeleteTopic); ok && c.writable() {
		summary = deletionSummary(summary, deletion.Topic)
	}
	c.summary, c.details = planPages(summary), planPages(details)
}

// planRowWidth is a row of the dialog on a terminal of 80 columns.
const planRowWidth = 80 - frameWidth

// deletionSummary keeps a long name, which the question has, only in the title, and only if that fits into a row.
func deletionSummary(summary []model.PlanText, topic string) (short []model.PlanText) {
	for _, l := range summary {
		if l.Kind == model.PlanTitle {
			l.Text = words.WithoutTopic(line{{plain, l.Text}}, topic, planRowWidth).Text()
		} else if !strings.Contains(l.Text, " --") { // a command must stay as it is
			l.Text = words.WithoutTopic(line{{plain, l.Text}}, topic, 0).Text()
		}
		short = append(short, l)
	}
	return short
}

// planTexts sums up the warnings about unknown settings in one line, and moves them to the details.
func planTexts(f *model.Frame, p *model.Plan) (summary, details []model.PlanText) {
	short := *p
	short.Warnings = nil
	var unknown []string
	for _, text := range p.Warnings {
		if setting := p.UnknownSettings[text]; setting != "" {
			unknown = append(unknown, setting)
			details = append(details, model.PlanText{Kind: model.PlanWarning, Text: panes.WithAskKey(f, text, panes.CloseAndAsk)})
		} else {
			short.Warnings = append(short.Warnings, text)
		}
	}
	if unknown != nil {
		short.Notes = append(slices.Clip(p.Notes), "unknown: "+strings.Join(unknown, ", ")+" (tab for details)")
	}
	if lines := words.ExpectedByTopic(p); lines != nil {
		short.Expect = lines
		details = append(details, model.PlanText{Kind: model.PlanHeading, Text: "expected:"})
		for _, text := range p.Expect {
			details = append(details, model.PlanText{Kind: model.PlanFact, Text: "  " + text})
		}
	}
	summary = short.Summary()
	for i := range summary { // the details stay exact
		summary[i].Text = panes.WithAskKey(f, strings.ReplaceAll(summary[i].Text, " -> ", " → "), panes.CloseAndAsk)
	}
	return summary, append(p.Details(payloadLimit), details...)
}

func planPages(lines []model.PlanText) pages {
	p := pages{indent: canvas.OwnIndent}
	for _, l := range lines {
		p.lines = append(p.lines, line{{planStyle(l.Kind), l.Text}})
	}
	return p
}

// body is the part of the plan that is shown.
func (c *planDialog) body() *pages {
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

func (c *planDialog) title() string {
	switch {
	case c.plan == nil:
		return "Planning"
	case c.given:
		return "Confirmed"
	case c.writable():
		return "Confirm"
	}
	return "Plan"
}

// writable tells that there is something to agree to.
func (c *planDialog) writable() bool {
	return c.plan != nil && c.plan.Refused() == "" && c.plan.Nothing == ""
}

// asking tells that the operator has yet to agree.
func (c *planDialog) asking() bool { return c.writable() && !c.given }

// needsName tells that y is not enough.
func (c *planDialog) needsName() bool {
	return c.asking() && c.plan.Risk != model.NoDataLoss && c.plan.DeletedAnyway == nil && !c.named
}

// name is what the operator is asked to type: the partition if the change is of only one, or else the plan's subject.
func (c *planDialog) name() string {
	var scope model.Scope
	switch command := c.command.(type) {
	case model.RunElection:
		scope = command.Scope
	case model.MoveLeaders:
		scope = command.Scope
	}
	if scope.Subject.Kind == model.PartitionSubject {
		return canvas.Clean(scope.Subject.Name())
	}
	return canvas.Clean(c.plan.Confirm)
}

// verb is what agreeing does.
func (c *planDialog) verb() string {
	switch c.command.(type) {
	case model.DeleteTopic:
		return "delete"
	case model.CreateTopic:
		return "create"
	case model.RunElection:
		return "elect"
	case model.DropStep:
		return c.plan.Confirm
	}
	return "apply"
}

const consentWidth = 100

// footRows are a rule, and the question or the outcome below it.
func (c *planDialog) footRows(d *dashboard, w int) int {
	switch {
	case c.given:
		return 6
	case c.needsName():
		return len(c.question(d, w)) + 3
	case c.asking():
		return len(c.question(d, w)) + 2
	}
	return 0
}

// question has what stepping means, and the whole name to type, however long it is.
func (c *planDialog) question(d *dashboard, w int) (lines []line) {
	if note := d.stepNote(c.command, c.plan); note != "" && c.answer != atOnce {
		lines = canvas.WrapText(plain, note, w, 0)
	}
	switch {
	case c.needsName():
		return append(lines, canvas.Wrap(line{{plain, "To confirm, type "}, {strong, c.name()}}, w, 0)...)
	case c.named:
		yes := " to " + c.verb() + " now."
		if d.frame.Run == model.Paused {
			yes = " to queue it; the controller stays paused."
		}
		choice := line{{strong, "Press "}, {keyName, "s"}, {strong, " to step through it, or "}, {keyName, "y"}, {strong, yes}}
		return append(lines, choice)
	}
	return lines
}

func (c *planDialog) size(d *dashboard) (w, h int) {
	if c.plan == nil {
		return consentWidth, 6
	}
	inside := min(consentWidth, d.w-frameWidth)
	return consentWidth, len(c.body().broken(inside)) + c.footRows(d, inside)
}

func (c *planDialog) draw(a area, d *dashboard) {
	if c.plan == nil {
		d.drawAwaited(a, "planning …", c.seen)
		return
	}
	c.guard.markDrawn()
	foot := a.Below(a.H - c.footRows(d, a.W))
	c.body().draw(a.Sub(0, 0, a.W, a.H-foot.H), d)
	foot.Fill(0, 0, a.W, border, "─")
	c.drawFoot(foot.Below(1), d)
}

// drawFoot asks for consent, or shows the outcome.
func (c *planDialog) drawFoot(a area, d *dashboard) {
	if c.given {
		a.PutLines(c.outcomeLines(d, a.W, a.H))
		return
	}
	question := c.question(d, a.W)
	a.Take(len(question)).PutLines(question)
	if c.needsName() {
		c.typed.draw(a.Take(1), true)
	}
	if _, drops := c.command.(model.DropStep); !drops && facts.IsStale(d.frame) {
		a.Put(0, 0, bad, "Nothing can be written: "+staleReason+".")
		return
	}
	a.Put(0, 0, bad, c.err)
}

// outcomeLines returns the last lines about the change, as many as fit.
func (c *planDialog) outcomeLines(d *dashboard, w, h int) []line {
	p := facts.OutcomeOf(d.frame, c.plan)
	if p == nil {
		text := d.lastNoticeAfter(c.seen, model.Warn)
		if text == "" {
			return []line{{{faint, "writing …"}}}
		}
		return canvas.WrapText(bad, text, w, 0)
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
		out = append(out, canvas.Wrap(line{{faint, d.clock(l.At) + " "}, {st, l.Text}}, w, noticeIndent)...)
	}
	return out[max(0, len(out)-h):]
}

func (c *planDialog) press(d *dashboard, k tea.KeyPressMsg) outcome {
	c.err = ""
	switch s := k.String(); {
	case s == "esc", s == "q" && c.plan != nil && !c.needsName():
		return c.cancel()
	case s == "y" && (c.plan == nil || c.asking() && !c.needsName()):
		return c.answered(d, s, cmp.Or(c.answer, atOnce))
	case s == stepThroughKey.Key && c.offersStep(d) && (c.plan == nil || (c.asking() && !c.needsName())):
		return c.answered(d, s, stepByStep)
	case c.plan == nil:
	case s == "tab":
		c.exact = !c.exact
	case s == "up", s == "down", s == "pgup", s == "pgdown":
		c.body().scroll.Move(movementOf(k))
	case s == "enter" && !c.asking():
		return outcome{close: 1}
	case !c.needsName():
	case s != "enter":
		c.typed.press(k)
	case c.typed.value() == c.plan.Confirm, c.typed.value() == c.name():
		c.named = true
		if !c.choiceFollows(d) {
			return c.agree(d, c.answer)
		}
	default:
		c.err = words.WithoutTopic(line{{plain, "Type " + c.name() + " to confirm."}}, c.name(), 0).Text()
	}
	return outcome{}
}

// offersStep reports whether s is an answer. After y in a preview, it is not asked again.
func (c *planDialog) offersStep(d *dashboard) bool {
	return c.answer != atOnce && d.offersStep(c.command)
}

// choiceFollows reports whether s or y must follow the name. That is so in a pause too, or an s that is pressed from
// habit would take the held step, which may belong to another request.
func (c *planDialog) choiceFollows(d *dashboard) bool {
	return c.answer == notAnswered && c.offersStep(d)
}

// answered takes y or s, unless the key was typed ahead.
func (c *planDialog) answered(d *dashboard, key string, how answer) outcome {
	if !c.guard.accepts() {
		c.err = "Nothing was written: " + key + " was pressed before the plan was ready."
		return outcome{}
	}
	return c.agree(d, how)
}

func (c *planDialog) cancel() outcome {
	if _, drops := c.command.(model.DropStep); drops {
		return outcome{close: 1, command: model.PreviewDrop{}}
	}
	if c.asking() {
		return outcome{close: 1, command: model.Withdraw{Number: c.plan.Number}}
	}
	return outcome{close: 1}
}

// agree confirms the plan. The controller is paused for stepping only now: until then, the operator could cancel.
func (c *planDialog) agree(d *dashboard, how answer) outcome {
	if _, drops := c.command.(model.DropStep); drops {
		return outcome{close: 1, command: c.command, confirmed: true}
	}
	if facts.IsStale(d.frame) {
		return outcome{}
	}
	c.given = true
	typed := "y"
	if c.named {
		typed = c.plan.Confirm
	}
	o := outcome{command: model.Consent{Number: c.plan.Number, Typed: typed}}
	isPaused := d.frame.Mode == model.ControlMode && d.frame.Run == model.Paused // nothing happens until the operator steps
	deletion, deletes := c.command.(model.DeleteTopic)
	if deletes {
		d.following.AwaitDeletion(d.frame, deletion.Topic)
	}
	o.steps = how == stepByStep
	d.pausedForStep = d.pausedForStep || isPaused
	if o.steps || isPaused || c.plan.Leaders != nil { // the status row says how it goes on
		o.close = 1
		d.notify(model.Info, "rechecking the plan")
	}
	if deletes && isPaused {
		o.then = (*dashboard).openStepView
	}
	return o
}

func (c *planDialog) paste(text string) {
	if c.needsName() {
		c.err = ""
		c.typed.insert(text)
	}
}

func (c *planDialog) keys(d *dashboard) []key.Help {
	other, scrolling := key.Help{Key: "tab", Desc: "show znodes"}, key.Help{Key: "↑ ↓", Desc: "scroll"}
	switch {
	case c.exact:
		other.Desc = "outcome"
	case !c.writable():
		other.Desc = "checks"
	case len(c.plan.Writes) == 0:
		other.Desc = "show request"
	}
	switch {
	case c.plan == nil:
		return []key.Help{cancelKey}
	case c.needsName() && c.choiceFollows(d):
		return []key.Help{{Key: "enter", Desc: "continue, then s step or y " + c.verb()}, other, cancelKey}
	case c.needsName() && c.answer == stepByStep:
		return []key.Help{{Key: "enter", Desc: stepThroughKey.Desc}, other, scrolling, cancelKey}
	case c.needsName():
		return []key.Help{{Key: "enter", Desc: c.verb()}, other, scrolling, cancelKey}
	case c.asking() && c.answer == stepByStep:
		return []key.Help{stepThroughKey, other, scrolling, cancelKey}
	case c.asking() && c.offersStep(d):
		return append(d.answerKeys(c.command, c.verb()), other, scrolling, cancelKey)
	case c.asking():
		return []key.Help{{Key: "y", Desc: c.verb()}, other, scrolling, cancelKey}
	case c.given && !c.done:
		return []key.Help{other, {Key: "esc", Desc: "close; kstate keeps watching"}}
	}
	return []key.Help{other, scrolling, closeKey}
}
