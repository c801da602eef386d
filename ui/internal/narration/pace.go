package narration

import "kstate/model/frame"

// SlowMillis is how long a running controller must wait for a step's result before the dashboard shows that step.
const SlowMillis = 500

// Pace decides whether the dashboard should display a step that is waiting for its result. While
// the controller is running, most steps wait only briefly, and displaying them all would make the
// screen flicker.
type Pace struct {
	// Held reports whether the operator has paused the controller. It stays set while a step that the operator
	// has taken waits for its result, and is cleared when the controller runs again.
	Held bool

	// The step that was last seen waiting for its result.
	waitingPosition    uint64 // its frame.Frame.Position
	waitingSinceMillis int64  // the Unix time of the first frame in which it was waiting
}

// Update updates p from the controller's run state in f. Call it for each new frame.
func (p *Pace) Update(f *frame.Frame) {
	switch f.Run {
	case frame.Paused:
		p.Held = true
	case frame.Running:
		p.Held = false
	default:
		// A step is waiting for its result. Start timing it, unless an earlier frame already did.
		if f.Position != p.waitingPosition {
			p.waitingPosition = f.Position
			p.waitingSinceMillis = f.Now
		}
	}
}

// IsPaused reports whether the display is paused, either at the live controller's pending step or at
// a point in the past.
func (p *Pace) IsPaused(f *frame.Frame) bool {
	if f.Past != nil {
		return f.Run == frame.Paused
	}
	return p.Held
}

// ShowsWaitingStep reports whether a waiting step should be shown, either because the operator is stepping or
// because the step has waited at least SlowMillis.
func (p *Pace) ShowsWaitingStep(f *frame.Frame) bool {
	return p.Held || f.Now-p.waitingSinceMillis >= SlowMillis
}
