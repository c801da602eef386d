package ui

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// fixable is what f is about: the explanation that is shown, the worst concern of the selected row, or
// the one that Home has selected. It is nil if that has no remedy.
func (d *dashboard) fixable() *model.Concern {
	f, s := d.frame, d.chosen()
	if e := d.why.explanation(f); e != nil && d.view == &d.why {
		if c := advised(e); c.Fix != nil {
			return c
		}
	}
	if d.view == &d.home {
		c := d.home.concern(f)
		if c == nil || len(c.Fix) > 0 {
			return c
		}
		return facts.OwnFixes(f.Attention, c, c.About)
	}
	c := facts.FixesFor(f.Attention, s)
	if c == nil && d.showsInspect() { // its sentences offer the fix for what they follow
		return facts.FixesFor(f.Attention, d.graphs.chosen(f))
	}
	return c
}

// advised has the remedies of an explanation that were tried.
func advised(e *model.Explanation) *model.Concern {
	c := &model.Concern{Text: e.Answer, About: e.Subject}
	for i := range min(len(e.Causes), panes.CausesShown) {
		for _, r := range e.Causes[i].Fix {
			if !slices.ContainsFunc(c.Fix, func(x model.Fix) bool { return x.ID() == r.ID() }) {
				c.Fix = append(c.Fix, model.Fix{Remedy: r, Tried: true})
			}
		}
	}
	slices.SortStableFunc(c.Fix, func(a, b model.Fix) int { return model.LeastHarmFirst(a.Remedy, b.Remedy) })
	return c
}

func noFix(d *dashboard) string {
	if d.frame.Past == nil && facts.IsStale(d.frame) {
		return staleReason
	}
	if d.fixable() != nil {
		return ""
	}
	a, s := d.frame.Attention, d.row()
	if a == nil || a.Unknown != "" {
		return "the cluster's health is unknown"
	}
	for c := range a.All {
		switch {
		case s.Kind != model.NoSubject && !facts.IsAbout(c, s):
		case a.Trying:
			return "kstate is still testing fixes"
		default:
			return "no known fix; press w for details"
		}
	}
	if len(a.Concerns) > 0 {
		return "nothing to fix for " + words.SubjectName(s)
	}
	return "nothing to fix"
}

// fix opens the list of remedies only if it has something to choose or to read first.
func (d *dashboard) fix() {
	c := d.fixable()
	usable := func(x model.Fix) bool { return cannotAct(d, x.Act) == "" || d.commandLine(&x.Remedy) != "" }
	switch x := &c.Fix[0]; {
	case !slices.ContainsFunc(c.Fix, usable):
		d.explainFix(c, x)
	case len(c.Fix) == 1 && x.If+x.Price == "" && x.Else == nil && len(x.Act) == 1 && cannotAct(d, x.Act) == "" && previewOf(d, x.Act[0]) != nil:
		d.applyOutcome(outcome{open: previewOf(d, x.Act[0])})
	default:
		d.applyOutcome(outcome{open: newFix(d, c)})
	}
}

// explainFix is for a remedy that the operator has to carry out. The explanation has its steps and its other cases.
func (d *dashboard) explainFix(c *model.Concern, x *model.Fix) {
	d.explainSubject(c.About)
	d.why.pane.Toggle(x.ID())
	if d.frame.Past != nil {
		d.notify(model.Info, inPast(d))
	} else if words.BeginsByAbandoning(&x.Remedy) {
		d.notify(model.Info, "press Q to abandon; do the rest outside kstate")
	} else {
		d.notify(model.Info, "do this outside kstate: "+words.FixTitle(&x.Remedy))
	}
}

// newFix lists the remedies. What this mode can't do is copied as a command, or explained.
func newFix(d *dashboard, c *model.Concern) dialog {
	flags := d.flags.Of(d.frame)
	m := &menu{name: "Fix", yes: "apply", about: canvas.WrapText(strong, c.Text, min(menuWidth, d.w-frameWidth), 0)}
	for i := range c.Fix {
		x := &c.Fix[i]
		cost := panes.FixCost(x, c)
		item := menuItem{text: words.FixTitle(&x.Remedy), note: cost.Text, noteStyle: cost.Style}
		repeats := i > 0 && isLike(&x.Remedy, &c.Fix[i-1].Remedy)
		if x.Worst() == model.HarmsWrites { // the next line names the side effect
			item.note = ""
		}
		more := func(st style, text string) {
			if text != "" {
				item.more = append(item.more, line{{st, panes.WithAskKey(d.frame, text, panes.CloseAndAsk)}})
			}
		}
		for _, l := range (&model.RemedyWriter{Flags: flags}).Details(&x.Remedy) {
			more(remedyStyle(&l), l.Text)
		}
		if other := x.Else; other != nil {
			more(warn, "This doesn't apply "+cmp.Or(other.If, "in every case")+". For alternatives, close this and press w.")
		}
		if why := cannotAct(d, x.Act); why != "" {
			more(warn, why)
			item.yes, item.do = "explain", outcome{close: 1, then: func(d *dashboard) { d.explainFix(c, x) }}
			if command := d.commandLine(&x.Remedy); command != "" {
				item.yes, item.do.then = "copy the command", copyText(command)
			}
		} else {
			item.do = fixOutcome(d, c.Key, x)
		}
		isCommand := func(l line) bool { return l[0].Style == faint } // see remedyStyle
		if !repeats {
			item.brief = slices.DeleteFunc(slices.Clone(item.more), isCommand)
		}
		item.folded = true
		m.items = append(m.items, item)
	}
	return m
}

// isLike tells that two remedies do the same at the same price, to whichever subjects.
func isLike(a, b *model.Remedy) bool {
	sameKind := func(x, y model.Action) bool { return x.Kind == y.Kind }
	return a.Price == b.Price && a.Worst() == b.Worst() && slices.EqualFunc(a.Actions(), b.Actions(), sameKind)
}

// remedyStyle sets off what a remedy costs.
func remedyStyle(l *model.ExplanationLine) style {
	switch l.Parts.Remedy[0].Kind {
	case model.RemedyPrice:
		return bad
	case model.RemedyCommand:
		return faint
	}
	return plain
}

func cancelsDeletion(c model.Command) bool {
	_, cancels := c.(model.CancelDeletion)
	return cancels
}

// cannotAct says why this mode can't give the commands of a remedy; empty if it can.
func cannotAct(d *dashboard, act []model.Command) string {
	f := d.frame
	switch {
	case f.Past != nil:
		return "The history is read-only. To try this in a lab, press esc, then L."
	case f.Mode == model.LabMode && slices.ContainsFunc(act, cancelsDeletion):
		return "The lab can't cancel a deletion; run the command in another terminal."
	case len(act) > 0 && f.Mode == model.LabMode, story.EndsPause(act):
		return ""
	case len(act) > 1 && story.EndsPause(act[:1]):
		return "Press esc, then Q to abandon it before you do the rest."
	case len(act) != 1 || !model.IsPlanned(act[0]) || f.Mode == model.ControlMode && act[0] == model.Command(model.MoveController{}):
		return "kstate can't do this for you."
	case cannotWrite(d) != "":
		return "Not available here: " + cannotWrite(d) + "."
	}
	return ""
}

// fixOutcome takes the same way as the key for that command would: an election has its preview, and a change
// of a live cluster its plan. key is that of the remedy's concern, or empty for an explanation.
func fixOutcome(d *dashboard, key string, x *model.Fix) outcome {
	c := x.Act[0]
	if len(x.Act) > 1 {
		c = model.Sequence{Commands: x.Act}
	}
	o := outcome{close: 1, command: c}
	if previewOf(d, c) != nil {
		o.command = nil
		o.then = open(func(d *dashboard) dialog { return previewOf(d, c) })
	}
	if drop, ok := c.(model.DropStep); ok && d.frame.Stepped != nil { // its dialog says that this abandons them
		o.command = nil
		o.then = func(d *dashboard) { d.askToDrop(drop) }
	}
	o.stillValid = func(d *dashboard) bool {
		now := d.frame.Attention.Find(key)
		if key == "" {
			now = d.fixable()
		}
		return now != nil && slices.ContainsFunc(now.Fix, func(y model.Fix) bool { return reflect.DeepEqual(y.Remedy, x.Remedy) })
	}
	return o
}

// commandLine is the remedy for a shell; empty unless it begins with kstate, and each step has a command. A look
// that comes first decides whether the rest is done at all, so it is never chained with that.
func (d *dashboard) commandLine(r *model.Remedy) string {
	var lines []string
	for _, a := range r.Actions() {
		if r.Command == "" || a.Command == "" || a.Kind == model.ActionLook && a.Command != r.Command {
			return ""
		}
		lines = append(lines, a.CommandLine(d.flags.Of(d.frame)))
	}
	return strings.Join(lines, " && ")
}
