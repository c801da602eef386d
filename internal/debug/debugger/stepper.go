package debugger

import "kstate/model"

// A runMode specifies how far the controller may run.
type runMode uint8

const (
	running  runMode = iota // without a limit
	paused                  // not at all
	stepping                // up to the next boundary of a grain
	seeking                 // up to a step whose text matches a pattern
)

// A stepper tracks how far the operator has told the controller to run and decides where it must stop.
//
// A step is a single controller action, such as a ZooKeeper call or a state transition, and its
// position is its 1-based number. A grain is the distance covered by one keypress, such as a whole
// event or a phase (the transitions that take a group of partitions or replicas to the same state).
// An effect is a step that changes something, unlike a read or a log line.
//
// The zero value lets the controller run freely.
type stepper struct {
	mode         runMode
	reason       string // why the controller is paused, for the screen
	byBreakpoint bool   // the reason is a breakpoint
	pausedAt     uint64 // position of the step that waited when the last pause began; 0 if none did

	grain        model.Grain // while stepping: how far to go
	from         uint64      // while stepping: the position of the first step, which the key itself takes; 0 if there is none
	fromEffect   bool        // while stepping: the first step was an effect
	queueEmptied bool        // while stepping: the last step left the controller without events
	report       isrReport   // while stepping by effects: the one that is being passed

	pattern model.Pattern // while seeking: the text to look for
}

func (p *stepper) is(mode runMode) bool { return p.mode == mode }
func (p *stepper) pauseReason() string  { return p.reason }
func (p *stepper) soughtText() string   { return string(p.pattern) }

// isManual reports whether the controller advances only when the operator presses a key.
func (p *stepper) isManual() bool { return p.mode == paused || p.mode == stepping }

// atBreakpoint reports whether a breakpoint caused the current pause.
func (p *stepper) atBreakpoint() bool { return p.mode == paused && p.byBreakpoint }

// markBreakpoint records that a breakpoint caused the current pause.
func (p *stepper) markBreakpoint() { p.byBreakpoint = true }

// run lets the controller run freely.
func (p *stepper) run() { *p = stepper{pausedAt: p.pausedAt} }

// pause stops the controller before the step at the given position. A position of 0 means that no
// step is pending.
func (p *stepper) pause(reason string, position uint64) {
	*p = stepper{mode: paused, reason: reason, pausedAt: position}
}

// startPaused pauses a new controller before its first step.
func (p *stepper) startPaused() { p.pause("started paused", p.pausedAt) }

// setPauseReason sets the pause reason shown in the UI and clears the breakpoint flag.
func (p *stepper) setPauseReason(reason string) { p.reason, p.byBreakpoint = reason, false }

// seek lets the controller run up to the next step whose text matches the pattern.
func (p *stepper) seek(pattern model.Pattern) {
	*p = stepper{mode: seeking, pattern: pattern, pausedAt: p.pausedAt}
}

// stepBy lets the controller advance by the given step size (grain). The caller passes the pending
// step and its position, or a nil step if the controller is idle.
func (p *stepper) stepBy(grain model.Grain, first model.Step, position uint64) {
	p.mode, p.grain, p.queueEmptied = stepping, grain, false
	p.from = position
	p.fromEffect = false
	p.report = isrReport{}
	if first != nil {
		p.setPauseReason("")
		p.fromEffect = (&model.Record{Step: first}).IsEffect()
	}
}

// stepTaken records whether the latest step ended the last queued event, leaving the controller
// idle. It must be called after every step.
func (p *stepper) stepTaken(idle bool) { p.queueEmptied = idle }

// passes reports whether stepping should continue past the given step, even though the step changes
// something. It must be called exactly once per step.
//
// This applies only to ISR changes reported by leaders. Leaders send them on their own schedule, so
// stopping at them would make the stopping points depend on the operator's pace. If the controller
// was paused in the middle of an ISR change event, that event is stepped through as usual.
func (p *stepper) passes(next *model.Record) bool {
	return p.mode == stepping && p.grain == model.EffectGrain && p.report.includes(next)
}

// controllerRestarted updates p after a controller restart. Unfinished stepping becomes a pause,
// and the old controller's pause position is cleared.
func (p *stepper) controllerRestarted() {
	if p.mode == stepping {
		p.mode = paused
	}
	p.pausedAt = 0
}

// stopsBefore reports whether stepping or seeking should stop before the given step. It also
// returns the reason to show in the UI. lastPhase is the phase of the most recent state transition.
func (p *stepper) stopsBefore(next *model.Record, position uint64, lastPhase model.Phase) (reason string, stop bool) {
	switch {
	case p.mode == stepping && position == p.from: // it has had to wait
	case p.mode == stepping && p.grain == model.EffectGrain:
		// An operator who steps by effects from a read or a log line has not been shown the coming effect.
		// Stop before it, even in the middle of a phase.
		unseenEffect := !p.fromEffect && next.IsEffect()
		return "", !next.Passed && (unseenEffect || next.BeginsPhase)
	case p.mode == stepping && p.queueEmptied && !beginsAnswer(next.Step):
		// A broker's answer follows from what was stepped through. Any other event is new to the operator.
		return "a new event has arrived", true
	case p.mode == stepping:
		return "", p.grain.StopsAt(next, lastPhase)
	case p.mode == seeking && position != p.pausedAt && p.pattern.InLine(next.Step):
		// The step at pausedAt is skipped, so that repeating a search finds the next match.
		return "ran until " + string(p.pattern), true
	}
	return "", false
}

// beginsAnswer reports whether step starts an event that handles a broker's response.
func beginsAnswer(step model.Step) bool {
	begin, ok := step.(*model.Begin)
	if !ok {
		return false
	}
	switch begin.Event.Event.(type) {
	case *model.LeaderAndIsrResponseReceived, *model.UpdateMetadataResponseReceived, *model.TopicDeletionStopReplicaResponseReceived:
		return true
	}
	return false
}
