package ui

import "kstate/model"

// pace decides whether to show that a step waits for its result. While the controller
// runs, most steps wait for a moment only, and the screen would flicker.
type pace struct {
	held     bool   // paused, or stepping
	position uint64 // of the waiting step
	since    int64  // when it was first seen, ms since 1970
}

const slowMillis = 500

func (p *pace) note(f *model.Frame) {
	switch {
	case f.Run == model.Paused:
		p.held = true
	case f.Run == model.Running:
		p.held = false
	case p.position != f.Position:
		p.position, p.since = f.Position, f.Now
	}
}

// isStill tells that the screen shows a moment that does not pass by itself.
func (p *pace) isStill(f *model.Frame) bool {
	return f.Past != nil && f.Run == model.Paused || f.Past == nil && p.held
}

// slow tells that the waiting step is worth showing.
func (p *pace) slow(f *model.Frame) bool { return p.held || f.Now-p.since >= slowMillis }
