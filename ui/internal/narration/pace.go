package narration

import "kstate/model"

// Pace decides whether to show that a step waits for its result. While the controller
// runs, most steps wait for a moment only, and the screen would flicker.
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

// IsStill tells that the screen shows a moment that does not pass by itself.
func (p *Pace) IsStill(f *model.Frame) bool {
	return f.Past != nil && f.Run == model.Paused || f.Past == nil && p.Held
}

// Slow tells that the waiting step is worth showing.
func (p *Pace) Slow(f *model.Frame) bool { return p.Held || f.Now-p.since >= SlowMillis }
