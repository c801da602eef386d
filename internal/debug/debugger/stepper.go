package debugger

import "kstate/model"

// runMode says how far the controller may run.
type runMode uint8

const (
	running  runMode = iota // without a limit
	paused                  // not at all
	stepping                // up to the next boundary of a grain
	seeking                 // up to a step whose text matches a pattern
)

// stepper remembers how far the operator has told the controller to run, and decides where it must stop.
//
// A step is one action of the controller, such as a ZooKeeper call or a state transition, and its position
// is its number, counted from 1. A grain is the distance that one key press covers, such as a whole event, or
// a phase: the transitions that take a group of partitions or replicas to the same state. An effect is a
// step that changes something, unlike a read or a log line.
//
// The zero value lets the controller run without a limit.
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

// markBreakpoint notes that a breakpoint caused the current pause.
func (p *stepper) markBreakpoint() { p.byBreakpoint = true }

// run lets the controller run without a limit.
func (p *stepper) run() { *p = stepper{pausedAt: p.pausedAt} }

// pause stops the controller before the step at a position, which is 0 if no step is waiting.
func (p *stepper) pause(reason string, position uint64) {
	*p = stepper{mode: paused, reason: reason, pausedAt: position}
}

// startPaused stops a new controller before its first step.
func (p *stepper) startPaused() { p.pause("started paused", p.pausedAt) }

// setPauseReason replaces the reason that the screen shows.
func (p *stepper) setPauseReason(reason string) { p.reason, p.byBreakpoint = reason, false }

// seek lets the controller run up to the next step whose text matches the pattern.
func (p *stepper) seek(pattern model.Pattern) {
	*p = stepper{mode: seeking, pattern: pattern, pausedAt: p.pausedAt}
}

// stepBy lets the controller run from the step first, at a position, up to the next boundary of the grain. first is nil
// if the controller is idle.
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

// stepTaken must be called after each step. idle says that the step has ended the last queued event.
func (p *stepper) stepTaken(idle bool) { p.queueEmptied = idle }

// passes must be called once for each step. It reports whether the step is an effect that gets no stop of its own.
//
// Leaders report their ISRs by their own clocks, so stops for those would depend on the operator's pace. A report at
// which the controller was paused is stepped like any other event.
func (p *stepper) passes(next *model.Record) bool {
	return p.mode == stepping && p.grain == model.EffectGrain && p.report.includes(next)
}

// controllerRestarted turns unfinished stepping into a pause, and forgets where the old controller paused.
func (p *stepper) controllerRestarted() {
	if p.mode == stepping {
		p.mode = paused
	}
	p.pausedAt = 0
}

// stopsBefore reports whether stepping or seeking ends before the step in next, which has the given position,
// and with which reason for the screen. lastPhase is the phase of the most recent transition.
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

// beginsAnswer tells whether a step begins to handle a broker's answer.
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
