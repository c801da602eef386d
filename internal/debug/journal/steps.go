package journal

import (
	"fmt"

	"kstate/model"
)

// StepAt reconstructs the i'th step of the record without running a controller. Fields that
// journals don't store, such as an election's candidates, are left empty. A step that this version
// of kstate can't decode is returned as a *Line.
func (rec *Record) StepAt(i int) model.Step {
	// Only a run of state transitions has more than one step.
	if rec.Subjects != nil {
		subject := rec.Subjects[i]
		if step := rec.transitionStep(subject); step != nil {
			return step
		}
		return &Line{Text: fmt.Sprintf("%s %s %s -> %s (%s)", rec.Step, subject, rec.From, rec.Into, rec.Text)}
	}

	if step := rec.stepFromFields(); step != nil {
		return step
	}
	// Parsing is lenient, so trust the result only if it reproduces the text.
	if step := rec.stepFromText(); step != nil && step.String() == rec.Text {
		return step
	}
	return &Line{Text: rec.Text}
}

// A Line is a placeholder for a step that is known only by its text.
type Line struct{ Text string }

// Grain implements model.Step.
func (*Line) Grain() model.Grain { return model.NoteGrain }

// String implements model.Step.
func (l *Line) String() string { return l.Text }
