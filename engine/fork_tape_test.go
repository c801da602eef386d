package engine_test

import (
	"fmt"

	"kstate/engine"
	"kstate/model"
)

// A simulation (see simulation_test.go) records everything that its engine receives and does on a tape. This
// file replays a tape on another engine, which must then propose the same steps. fork_test.go uses that.

type tape []tapeEntry

// A tapeEntry is an input, or a step with its result.
type tapeEntry struct {
	input  model.TimedInput
	step   model.Step
	result model.Result

	// adminRequestID is the ID of the admin request that took the step outside the event queue, or
	// 0 if an event took it.
	adminRequestID uint64
}

func (entry tapeEntry) isInput() bool     { return entry.step == nil }
func (entry tapeEntry) isAdminStep() bool { return entry.adminRequestID != 0 }

func (entry tapeEntry) String() string {
	if entry.isInput() {
		return entry.input.Of.String()
	}
	return fmt.Sprint(entry.adminRequestID, describeFully(entry.step), entry.result.Ops)
}

func commonPrefixLength(a, b tape) int {
	n := 0
	for n < min(len(a), len(b)) && a[n].String() == b[n].String() {
		n++
	}
	return n
}

// A replayer feeds an engine from a tape.
type replayer struct {
	engine    *engine.Engine
	remaining tape
}

func (r *replayer) done() bool { return len(r.remaining) == 0 }

// replayNext gives the engine the next input or result. It returns an error if the engine proposes another
// step than the one on the tape.
func (r *replayer) replayNext() error {
	entry := r.remaining[0]
	r.remaining = r.remaining[1:]
	if entry.isInput() {
		r.engine.Accept(entry.input)
		return nil
	}

	want := describeFully(entry.step)
	if got := r.proposedStep(entry); got == nil || describeFully(got) != want {
		return fmt.Errorf("%d entries before the end: got the step %v, want %s", len(r.remaining), got, want)
	}

	if entry.isAdminStep() {
		r.engine.SettleAdminStep(entry.adminRequestID, entry.result)
	} else {
		r.engine.Settle(entry.result)
	}
	return nil
}

// proposedStep returns the engine's next step for the event loop or admin request of entry, or nil.
func (r *replayer) proposedStep(entry tapeEntry) model.Step {
	if !entry.isAdminStep() {
		return r.engine.At()
	}
	for _, adminStep := range r.engine.AdminSteps() {
		if adminStep.ID == entry.adminRequestID {
			return adminStep.Step
		}
	}
	return nil
}

func (r *replayer) replayAll() error {
	for !r.done() {
		if err := r.replayNext(); err != nil {
			return err
		}
	}
	return nil
}
