package command

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file defines the commands that concern a paused or slowed controller, and taking over its role.

type (
	// DropStep is a command that drops the pending step instead of executing it. The controller
	// ends its current epoch, starts a new one and pauses again. The command also abandons any topic
	// deletions that the operator is stepping through (see frame.Pause.Stepped).
	DropStep struct {
		Position uint64 // position of the step that the operator saw; 0 for whichever step is pending
		Abandon  bool   // also abandon frame.Pause.Request
		Prevent  bool   // with Abandon, also apply the request's Prevention
	}

	// PreviewDrop is the command that simulates a DropStep on a copy of the cluster. The result
	// appears in frame.Frame.Drop. The zero value ends the preview.
	PreviewDrop DropStep
)

func (DropStep) command()    {}
func (PreviewDrop) command() {}

type (
	// TakeOver is the command that makes kstate the controller in place of a broker.
	TakeOver struct{}

	// KeepPaused is the command that says that the operator is still present. A paused controller
	// resumes by itself after a timeout, and this command postpones that. It doesn't postpone the
	// timeout while frame.Pause.Urgent or frame.Pause.ClientWaits is set.
	KeepPaused struct{}
)

func (TakeOver) command()   {}
func (KeepPaused) command() {}

// PreviewStep is the command that sets the step size for frame.Frame.Forecast. The default is
// model.PhaseGrain.
type PreviewStep struct{ Grain model.Grain }

func (PreviewStep) command() {}

// A Pace is the controller's speed limit in transitions per second. Zero means full speed.
type Pace int

// paces lists the paces that the operator can choose, from slowest to fastest.
var paces = []Pace{1, 2, 5, 20, 0}

// Changed returns the next slower or faster pace, as requested by c. It returns p if p is already
// the slowest or fastest.
func (p Pace) Changed(c ChangePace) Pace {
	i := slices.Index(paces, p)
	if c.Slower {
		return paces[max(i-1, 0)]
	}
	return paces[min(i+1, len(paces)-1)]
}

// String returns a description such as "5 transitions per second" or "full speed".
func (p Pace) String() string {
	if p == 0 {
		return "full speed"
	}
	return text.Plural(int(p), "transition") + " per second"
}
