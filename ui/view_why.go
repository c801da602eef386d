package ui

import (
	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// causesShown is the most causes of an explanation on the screen.
const causesShown = 200

// whyView explains what is wrong with a subject. It opens over any tab.
type whyView struct {
	scroll   canvas.Scroll
	subject  model.Subject
	unfolded bool // shows the steps of long remedies
	flags    *words.ClusterFlags
}

func (v *whyView) keys() []binding {
	return []binding{
		{Binding: bind("inspect", "w"), does: "go from the explanation to its subject in Inspect, or back",
			footer: viewing, label: turnOverLabel, run: (*dashboard).turnOver},
		{Binding: bind("steps", "enter"), does: "show or fold the steps of a long remedy that loses data",
			footer: viewing, label: foldLabel, disabled: nothingFolds, run: (*dashboard).toggleFolds},
		scrollLeft, scrollRight,
	}
}

func (v *whyView) move(_ *model.Frame, m canvas.Movement) { v.scroll.Move(m) }

func (v *whyView) chosen(*model.Frame) model.Subject { return v.subject }

func (v *whyView) draw(a area, f *model.Frame, focused bool) {
	info := words.FitNames(f.Cluster(), line{{plain, words.SubjectName(v.subject)}}, a.W-canvas.Width("─ Why ─  ─")).Text()
	if e := v.explanation(f); e != nil && e.Memory {
		info += ", from the controller's memory"
	} else if e != nil {
		info += ", from the znodes"
	}
	a = a.Title("Why", focused, info)
	v.scroll.Draw(a, v.whyLines(f, a.W))
}

// explanation is the one of the subject, nil until it is ready.
func (v *whyView) explanation(f *model.Frame) *model.Explanation {
	if f.Explanation == nil || f.Explanation.Subject != v.subject {
		return nil
	}
	return f.Explanation
}

// whyLines shows the explanation.
func (v *whyView) whyLines(f *model.Frame, w int) []line {
	e := v.explanation(f)
	if e == nil {
		return []line{{{faint, "looking for the cause …"}}}
	}
	var out []line
	lines := v.withFlags(e, f).Lines(causesShown)
	if !v.unfolded {
		lines = withRetreatsFolded(lines)
	}
	for _, l := range lines {
		st := whyStyle(&l, e)
		if l.Kind == model.TableLine || l.Kind == model.HeadingLine {
			out = append(out, line{{st, l.Text}})
			continue
		}
		out = append(out, canvas.WrapText(st, panes.WithAskKey(f, l.Text, "press a"), w, min(l.Indent, w/2))...)
		if seen := words.LastSeen(facts.DepartureOf(f, words.BrokerIn(e.Subject))); seen != "" && l.Kind == model.AnswerLine {
			out = append(out, canvas.WrapText(plain, words.Sentence("broker "+itoa(e.Subject.Broker)+" "+seen), w, 0)...)
		}
	}
	return out
}

func whyStyle(l *model.ExplanationLine, e *model.Explanation) style {
	switch l.Kind {
	case model.AnswerLine:
		switch {
		case e.Found:
			return bad
		case e.Undecided:
			return warn
		}
		return strong
	case model.HoldsLine:
		return bad
	case model.RemarkLine:
		return warn
	case model.ResumesLine:
		return adviceStyle(l)
	case model.HeadingLine, model.NotKnownLine:
		return faint
	}
	return plain
}

// adviceStyle is green only for a remedy that gives nothing up.
func adviceStyle(l *model.ExplanationLine) style {
	switch r := l.Parts.Case; {
	case l.Parts.Remedy[0].Kind == model.RemedyPrice:
		return bad
	case r != nil && (r.Retreat || r.Worst() >= model.LosesRecords):
		return plain
	}
	return good
}

// explain explains the selected row. Without one, it explains what the sentences follow, or the controller.
func (d *dashboard) explain() {
	s := d.chosen()
	if s.Kind == model.NoSubject && d.showsInspect() && d.inspector.Cursor() != statetree.Controller {
		s = d.graphs.chosen(d.frame)
	}
	if s.Kind == model.NoSubject {
		s.Kind = model.ControllerSubject
	}
	d.explainSubject(s)
}

// turnOver replaces the explanation with its subject in Inspect.
func (d *dashboard) turnOver() {
	if onlyExplained(d.why.subject) || d.backStack.lastViewExcept(&d.why) == &d.inspector {
		d.leaveView()
		return
	}
	d.inspector.Reveal(statetree.IDOf(d.why.subject))
	d.focus(&d.inspector)
}

func turnOverLabel(d *dashboard) string {
	if onlyExplained(d.why.subject) {
		return "back"
	}
	return "inspect"
}

// onlyExplained tells that a subject has an explanation, but nothing to inspect.
func onlyExplained(s model.Subject) bool {
	return s.Kind == model.ControllerSubject || s.Kind == model.LeadershipSubject
}

// explainLeadership shows how leaders are spread over the brokers.
func (d *dashboard) explainLeadership() {
	d.explainSubject(model.Subject{Kind: model.LeadershipSubject})
}

func (d *dashboard) explainSubject(s model.Subject) {
	d.show(&d.why)
	d.requestExplanation(s)
}

// requestExplanation gives the view its subject. Without one, it ends the work on the last.
func (d *dashboard) requestExplanation(s model.Subject) {
	d.why = whyView{subject: s, flags: &d.flags}
	d.sendCommand(model.Explain{Subject: s})
}

// withFlags names the cluster in the commands of an explanation.
func (v *whyView) withFlags(e *model.Explanation, f *model.Frame) *model.Explanation {
	named := *e
	named.Flags = v.flags.Of(f)
	return &named
}
