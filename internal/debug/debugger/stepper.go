package debugger

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// A runMode specifies how far the controller may run.
type runMode uint8

const (
	running  runMode = iota // without a limit
	paused                  // not at all
	stepping                // as far as one keypress takes it
	seeking                 // up to a step whose text matches a pattern
)

// noPosition takes the place of a step's position when there is no step to refer to.
const noPosition = 0

// A stepper tracks how far the operator has told the controller to run and decides where it must stop.
//
// A step is a single controller action, such as a ZooKeeper call or a state transition, and its
// position is its 1-based number. A grain is the distance covered by one keypress, such as a whole
// event or a phase (one kind of work, with the requests that tell the brokers about it).
// An effect is a step that changes something, unlike a read or a log line.
//
// The zero value lets the controller run freely.
type stepper struct {
	mode runMode

	reason       string // why the controller is paused, for the screen
	byBreakpoint bool   // the reason is a breakpoint
	pausedAt     uint64 // the position of the step that was pending when the last pause began

	advance advance         // used while stepping
	pattern command.Pattern // used while seeking
}

func (p *stepper) is(mode runMode) bool { return p.mode == mode }
func (p *stepper) pauseReason() string  { return p.reason }
func (p *stepper) soughtText() string   { return string(p.pattern) }

// isManual reports whether the controller advances only when the operator presses a key.
func (p *stepper) isManual() bool { return p.mode == paused || p.mode == stepping }

// atBreakpoint reports whether a breakpoint caused the current pause.
func (p *stepper) atBreakpoint() bool { return p.mode == paused && p.byBreakpoint }

// isSteppingFrom reports whether the operator has pressed a key to take the step at position, and
// stepping hasn't ended since.
func (p *stepper) isSteppingFrom(position uint64) bool {
	return p.mode == stepping && p.advance.firstPosition == position
}

// markBreakpoint records that a breakpoint caused the current pause.
func (p *stepper) markBreakpoint() { p.byBreakpoint = true }

// run lets the controller run freely.
func (p *stepper) run() { *p = stepper{pausedAt: p.pausedAt} }

// pause stops the controller before the step at the given position, which may be noPosition.
func (p *stepper) pause(reason string, position uint64) {
	*p = stepper{mode: paused, reason: reason, pausedAt: position}
}

// startPaused pauses a new controller before its first step.
func (p *stepper) startPaused() { p.pause("started paused", p.pausedAt) }

// setPauseReason sets the pause reason shown in the UI and clears the breakpoint flag.
func (p *stepper) setPauseReason(reason string) {
	p.reason = reason
	p.byBreakpoint = false
}

// seek lets the controller run up to the next step whose text matches the pattern.
func (p *stepper) seek(pattern command.Pattern) {
	*p = stepper{mode: seeking, pattern: pattern, pausedAt: p.pausedAt}
}

// stepBy lets the controller advance by the given grain. The caller passes the pending step and its
// position, or nil and noPosition if the controller is idle.
func (p *stepper) stepBy(grain model.Grain, first model.Step, position uint64) {
	p.mode = stepping
	p.advance = advance{grain: grain, firstPosition: position}
	if first != nil {
		p.setPauseReason("")
		firstRecord := history.Record{Step: first}
		p.advance.firstWasEffect = firstRecord.IsEffect()
	}
}

// stepTaken records whether the latest step ended the last queued event, leaving the controller
// idle. It must be called after every step.
func (p *stepper) stepTaken(idle bool) { p.advance.queueEmptied = idle }

// markIfSteppedOver sets next.SteppedOver if stepping should continue past next's step, even though the step
// changes something. It must be called exactly once per step.
//
// This applies only to ISR changes reported by leaders. Leaders send them on their own schedule, so
// stopping at them would make the stopping points depend on the operator's pace. If the controller
// was paused in the middle of an ISR change event, that event is stepped through as usual.
func (p *stepper) markIfSteppedOver(next *history.Record) {
	if p.mode == stepping && p.advance.grain == model.PhaseGrain {
		p.advance.isrReport.track(next.Step)
		next.SteppedOver = p.advance.isrReport.includes(next.Step)
	}
}

// controllerRestarted updates p after a controller restart. Unfinished stepping becomes a pause,
// and the old controller's pause position is cleared.
func (p *stepper) controllerRestarted() {
	if p.mode == stepping {
		p.mode = paused
	}
	p.pausedAt = noPosition
}

// stopsBefore reports whether stepping or seeking should stop before the given step. It also
// returns the reason to show in the UI. lastRun is the run to which the latest state transition belongs.
func (p *stepper) stopsBefore(
	next *history.Record, position uint64, lastRun history.TransitionRun,
) (reason string, stop bool) {
	switch p.mode {
	case stepping:
		return p.advance.endsBefore(next, position, lastRun)
	case seeking:
		// The step at pausedAt is skipped, so that repeating a search finds the next match.
		if position != p.pausedAt && p.pattern.InLine(next.Step) {
			return "ran until " + string(p.pattern), true
		}
	}
	return "", false
}
