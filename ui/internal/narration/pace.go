package narration

import "kstate/model"

// Pace decides whether the dashboard should display a step that is waiting for its result. While
// the controller is running, most steps wait only briefly, and displaying them all would make the
// screen flicker.
type Pace struct {
	Held     bool   // paused, or stepping
	position uint64 // of the waiting step
	since    int64  // when it was first seen, ms since 1970
}

const SlowMillis = 500

func (p *Pace) Note(f *model.Frame) {
	switch {
	case f.Run == model.Paused:
		p.Held = true
	case f.Run == model.Running:
		p.Held = false
	case p.position != f.Position:
		p.position, p.since = f.Position, f.Now
	}
}

// IsStill reports whether the display is paused, either at the live controller's pending step or at
// a point in the past.
func (p *Pace) IsStill(f *model.Frame) bool {
	return f.Past != nil && f.Run == model.Paused || f.Past == nil && p.Held
}

// Slow reports whether a waiting step should be shown, either because the operator is stepping or
// because the step has waited at least SlowMillis.
func (p *Pace) Slow(f *model.Frame) bool { return p.Held || f.Now-p.since >= SlowMillis }
