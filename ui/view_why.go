package ui

import (
	"slices"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// whyView is the view that explains what is wrong with a subject, such as a topic or broker. It can
// be opened from any tab.
type whyView struct {
	pane    panes.Why
	subject model.Subject
	flags   *words.ClusterFlags

	step      []narration.Paragraph // explains the displayed step; see describeStep
	ownsPause bool                  // the controller is paused at that step, which is about the subject
}

// pauseCause is the Cause.What of a paused controller.
const pauseCause = "controller-paused"

func (v *whyView) keys() []binding {
	return []binding{
		{Binding: bind("inspect", "w"), does: "switch between the explanation and its subject in Inspect",
			footer: viewing, label: turnOverLabel, run: (*dashboard).turnOver},
		{Binding: bind("steps", "enter"), does: "expand or collapse the selected remedy",
			footer: viewing, label: foldLabel, disabled: nothingFolds, run: (*dashboard).toggleFold},
		scrollLeft, scrollRight,
	}
}

func (v *whyView) move(_ *model.Frame, m canvas.Movement) { v.pane.Move(m) }

func (v *whyView) chosen(*model.Frame) model.Subject { return v.subject }

func (v *whyView) draw(a area, f *model.Frame, focused bool) {
	info := words.FitNames(f.Cluster(), line{{plain, words.SubjectName(v.subject)}}, a.W-canvas.Width("─ Why ─  ─")).Text()
	e := v.explanation(f)
	if e != nil && e.Memory {
		info += ", from the controller's memory"
	} else if e != nil {
		info += ", from the znodes"
	}
	a = a.Title("Why", focused, info)
	if e == nil {
		a.Put(canvas.Margin, 0, faint, "looking for the cause …")
		return
	}
	v.pane.Draw(a, f, v.step, v.withFlags(e, f), func(row area, remedy model.RemedyKey) {
		onClick(row, func(*dashboard) { v.pane.Toggle(remedy) })
	})
}

// explanation is the one of the subject, nil until it is ready.
func (v *whyView) explanation(f *model.Frame) *model.Explanation {
	if f.Explanation == nil || f.Explanation.Subject != v.subject {
		return nil
	}
	if !v.ownsPause {
		return f.Explanation
	}

	// The operator has paused in order to look at this subject, so the pause is no news to them.
	e := *f.Explanation
	isPause := func(c model.Cause) bool { return c.What == pauseCause }
	e.Causes = slices.DeleteFunc(slices.Clone(e.Causes), isPause)
	return &e
}

// describeStep updates the explanation of the displayed step. There is one only if Why was opened from a view that
// shows steps, and while those don't rush by.
func (d *dashboard) describeStep() {
	f := d.frame
	from := d.backStack.lastViewExcept(&d.why)
	isFromSteps := from == &d.graphs || from == &d.deletion || from == &d.inspector
	d.why.step = nil
	d.why.ownsPause = false
	if !isFromSteps || !(d.pace.IsStill(f) || f.Mode.Beside() || f.Mode.Replays()) {
		return
	}

	// The reasons for an outdated step no longer hold, and the pause has remedies that must stay in view.
	if f.Outdated != nil {
		return
	}

	n := d.narrator()
	n.ShowsSteps = true
	d.why.step = n.Why()

	// A phase without members, such as a write that is going to fail, counts as aside only because it names no topic.
	next := n.NextPhase()
	d.why.ownsPause = !next.Aside || next.Count == 0
}

func nothingFolds(d *dashboard) string {
	if d.why.pane.HasFolds() {
		return ""
	}
	return "there is no remedy to open"
}

func foldLabel(d *dashboard) string {
	if d.why.pane.IsOpen() {
		return "close"
	}
	return "open"
}

func (d *dashboard) toggleFold() { d.why.pane.Toggle(d.why.pane.Selected()) }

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
