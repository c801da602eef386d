package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// causesShown is the most causes of an explanation on the screen.
const causesShown = 200

func (in *inspector) title(a area, f *model.Frame, focused bool) area {
	name := words.FitNames(f.Cluster(), line{{plain, words.SubjectName(in.subject)}}, a.W-canvas.Width("─ Inspector ─  ─")).Text()
	if !in.why {
		return a.Title("Inspector", focused, name)
	}
	info := name
	if e := in.explanation(f); e != nil && e.Memory {
		info += ", from the controller's memory"
	} else if e != nil {
		info += ", from the znodes"
	}
	return a.Title("Why", focused, info)
}

// explanation is the one of the subject, nil until it is ready.
func (in *inspector) explanation(f *model.Frame) *model.Explanation {
	if f.Explanation == nil || f.Explanation.Subject != in.subject {
		return nil
	}
	return f.Explanation
}

// whyLines shows the explanation.
func (in *inspector) whyLines(f *model.Frame, w int) []line {
	e := in.explanation(f)
	if e == nil {
		return []line{{{faint, "looking for the cause …"}}}
	}
	var out []line
	lines := in.withFlags(e, f).Lines(causesShown)
	if !in.unfolded {
		lines = withRetreatsFolded(lines)
	}
	for _, l := range lines {
		st := whyStyle(&l, e)
		if l.Kind == model.TableLine || l.Kind == model.HeadingLine {
			out = append(out, line{{st, l.Text}})
			continue
		}
		out = append(out, canvas.WrapText(st, panes.WithAskKey(f, l.Text, "press a"), w, min(l.Indent, w/2))...)
		if seen := facts.LastSeen(f, words.BrokerIn(e.Subject)); seen != "" && l.Kind == model.AnswerLine {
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

// explain explains the selected row. Without one, it explains the controller.
func (d *dashboard) explain() {
	s := d.chosen()
	if s.Kind == model.NoSubject {
		s.Kind = model.ControllerSubject
	}
	d.explainSubject(s)
}

// turnOver switches between the explanation of the subject and its memory and znodes.
func (d *dashboard) turnOver() {
	switch {
	case !d.inspector.why:
		d.explainSubject(d.inspector.subject)
	case onlyExplained(d.inspector.subject):
		d.leaveView()
	default:
		d.inspect()
	}
}

func turnOverLabel(d *dashboard) string {
	switch {
	case !d.inspector.why:
		return "why"
	case onlyExplained(d.inspector.subject):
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
	d.show(&d.inspector)
	d.look(s, true)
}

// withFlags names the cluster in the commands of an explanation.
func (in *inspector) withFlags(e *model.Explanation, f *model.Frame) *model.Explanation {
	named := *e
	named.Flags = in.flags.Of(f)
	return &named
}
