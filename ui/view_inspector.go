package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// inspector is the view that compares what the controller remembers of something with its
// znodes, and shows what the next step would write. It can also explain what is wrong (why).
type inspector struct {
	scroll   canvas.Scroll
	subject  model.Subject
	why      bool // explains the subject instead
	unfolded bool // shows the steps of the explanation's long remedies
	payloads dump.Payloads
	decoded  decoded
	seen     seenZnodes
	pace     *narration.Pace
	flags    *words.ClusterFlags

	lineWidth int // width of a column
	stepWidth int // width of the next step
	stepRows  int // height of the tallest step since the pause
}

// factsKept is the least number of rows above the next step.
const factsKept = 6

func (in *inspector) choose(s model.Subject) {
	in.subject, in.scroll, in.why, in.seen = s, canvas.Scroll{}, false, nil
	in.unfolded = false
}

func (in *inspector) keys() []binding {
	return []binding{
		{Binding: bind("why", "w"), does: "explain what is wrong, with evidence and fixes; press it again to go back",
			footer: viewing, label: turnOverLabel, disabled: nothingInspected, run: (*dashboard).turnOver},
		{Binding: bind("steps", "enter"), does: "in an explanation, show or fold the steps of a long remedy that loses data",
			footer: viewing, label: foldLabel, disabled: nothingFolds, run: (*dashboard).toggleFolds},
		scrollLeft, scrollRight,
	}
}

func nothingInspected(d *dashboard) string {
	if isControllerShown(d) {
		return "no topic, partition, replica or broker is selected"
	}
	return ""
}

func isControllerShown(d *dashboard) bool { return d.inspector.subject.Kind == model.NoSubject }

// isInspected tells that the inspector shows the selected row already.
func isInspected(d *dashboard) bool { return d.view == &d.inspector }

func (in *inspector) move(_ *model.Frame, m canvas.Movement) { in.scroll.Move(m) }

func (in *inspector) chosen(*model.Frame) model.Subject { return in.subject }

// inspect shows the selected row in the inspector.
func (d *dashboard) inspect() {
	s := d.chosen()
	d.show(&d.inspector)
	d.look(s, false)
}

// inspectController shows the controller in the inspector.
func (d *dashboard) inspectController() {
	d.show(&d.inspector)
	d.look(model.Subject{}, false)
}

// look gives the inspector a subject, and asks for its explanation or its znodes.
func (d *dashboard) look(s model.Subject, why bool) {
	if d.inspector.why && !why {
		d.sendCommand(model.Explain{})
	}
	d.inspector.choose(s)
	d.inspector.why = why
	if why {
		d.sendCommand(model.Explain{Subject: s})
	} else {
		d.sendCommand(model.Inspect{Subject: s})
	}
}

func (in *inspector) draw(a area, f *model.Frame, focused bool) {
	a = in.title(a, f, focused)
	in.scroll.Hidden = 0
	if in.why {
		in.scroll.Draw(a, canvas.Columns{Left: in.whyLines(f, a.W)})
		return
	}
	in.lineWidth, in.stepWidth = a.W, a.W
	if a.W >= canvas.TwoColumns {
		in.lineWidth = a.W - canvas.LeftColumn(a.W) - 2
	}
	step := in.stepColumns(f)
	if step.Empty() {
		in.drawSubject(a, f)
		return
	}
	in.scroll.Hidden = step.Hidden(a.W)
	in.stepRows = max(in.stepRows, step.Height(a.W)+1) // so that the rest does not move
	h := min(in.stepRows, a.H*2/5)
	switch {
	case in.subject.Kind != model.NoSubject:
	case f.Term == nil:
		h = a.H - 2
	default: // the step cannot be scrolled, so it needs the space
		h = min(in.stepRows, a.H-factsKept)
	}
	in.drawSubject(a.Sub(0, 0, a.W, a.H-h), f)
	info := "not taken yet"
	if f.Run == model.Waiting {
		info = "waiting for its result"
	}
	s := a.Below(a.H-h).Title("Next step", focused, info)
	step.Draw(s, canvas.Scroll{X: in.scroll.X})
}

func (in *inspector) drawSubject(a area, f *model.Frame) {
	if in.subject.Kind == model.NoSubject && (f.Term != nil || f.Past != nil && !f.Mode.Beside()) && f.View != nil {
		in.scroll.Draw(a, canvas.Columns{Left: in.controllerFacts(f)})
		return
	}
	if in.subject.Kind == model.NoSubject {
		text := "Select a topic, partition or broker and press enter."
		if f.Mode.Beside() {
			text = "kstate cannot read the memory of the cluster's own controller. " + text
		}
		in.scroll.Draw(a, canvas.Columns{Left: canvas.WrapText(faint, " "+text, a.W, 1)})
		return
	}
	in.scroll.Draw(a, canvas.Columns{Left: in.memory(f), Right: in.znodes(f)})
}
