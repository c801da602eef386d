package debugger

import (
	"time"

	"kstate/internal/query"
	"kstate/model"
)

// runnableStep is the step that may be taken now; nil if the engine rests or waits.
func (s *Session) runnableStep() model.Step {
	if s.inFlight.hasEventStep() || !s.hasEngine() {
		return nil
	}
	step := s.opt.Engine.At()
	if step == nil || s.resigning {
		return step
	}
	if s.next.Step != step {
		s.next = model.Record{Position: s.recordCount + 1, EventSeq: s.opt.Engine.EventSeq(), Step: step, BeginsPhase: s.history.BeginsPhase(step)}
		s.checkBreakpoints(&s.next)
	}
	if reason, stop := s.stepper.stopsBefore(&s.next, s.position(), s.lastPhase); stop {
		s.pause(reason)
	}
	if s.stepper.is(paused) {
		s.next.Stop = true // the history marks where the controller has paused
		return nil
	}
	if s.paceWait() > 0 {
		return nil
	}
	return step
}

func (s *Session) checkBreakpoints(r *model.Record) {
	stop, logged := s.opt.Breakpoints.Hit(query.Record{Record: r})
	for _, text := range logged {
		s.acceptNow(&model.Remarked{Text: text})
	}
	if stop != "" && !s.stepper.is(paused) {
		s.pause(stop)
		s.notice(model.Info, "stopped at "+stop)
	}
}

// paceWait is how long the next step has to wait because of slow motion.
func (s *Session) paceWait() time.Duration {
	if s.pace == 0 || s.stepper.isManual() || !s.next.IsTransition() || s.onStandby() {
		return 0
	}
	return time.Duration(max(0, s.lastTransitionAt+1000/int64(s.pace)-s.opt.Clock())) * time.Millisecond
}

// resume ends a pause.
func (s *Session) resume() {
	s.stepper.run()
	s.stepZnodes, s.dirty = nil, true
}

func (s *Session) pause(reason string) {
	s.role.cancelPause()
	s.autoResumed = resumption{}
	s.stepZnodes, s.dirty = nil, true
	var position uint64 // of the step that waits, if one does
	if !s.inFlight.hasEventStep() && s.opt.Engine.At() != nil {
		position = s.position()
	}
	s.stepper.pause(reason, position)
}
