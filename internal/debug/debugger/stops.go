package debugger

import (
	"time"

	"kstate/internal/query"
	"kstate/model"
)

// runnableStep is the step that may be taken now; nil if the engine rests or waits.
func (s *Session) runnableStep() model.Step {
	if s.inFlight != nil || !s.hasEngine() {
		return nil
	}
	step := s.opt.Engine.At()
	if step == nil || s.resigning {
		return step
	}
	if s.next.Step != step {
		s.next = model.Record{Position: s.positions + 1, EventSeq: s.opt.Engine.EventSeq(), Step: step, BeginsPhase: s.history.BeginsPhase(step)}
		s.checkBreakpoints(&s.next)
	}
	switch {
	case s.mode == paused:
	case s.mode == stepping && s.ranDry && !beginsAnswer(step):
		s.pause("a new event has arrived")
	case s.mode == stepping && s.stepEndsAt(&s.next):
		s.pause("") // the operator has just pressed the key
	case s.found(step):
		s.pause("ran until " + string(s.until))
	case s.paceWait() == 0:
		return step
	}
	s.next.Stop = s.next.Stop || s.mode == paused
	return nil
}

// stepEndsAt tells whether a step by a grain pauses before a record. A step that was taken at a read or a log line has
// announced no effect, so by EffectGrain it also ends before one that is in the middle of a phase.
func (s *Session) stepEndsAt(r *model.Record) bool {
	return s.grain.StopsAt(r, s.phase) || s.grain == model.EffectGrain && !s.atEffect && r.IsEffect()
}

func (s *Session) checkBreakpoints(r *model.Record) {
	stop, logged := s.opt.Breakpoints.Hit(query.Record{Record: r})
	for _, text := range logged {
		s.acceptNow(&model.Remarked{Text: text})
	}
	if stop != "" && s.mode != paused {
		s.pause(stop)
		s.notice(model.Info, "stopped at "+stop)
	}
}

// paceWait is how long the next step has to wait because of slow motion.
func (s *Session) paceWait() time.Duration {
	if s.pace == 0 || s.mode == paused || s.mode == stepping || !s.next.IsTransition() || s.onStandby() {
		return 0
	}
	return time.Duration(max(0, s.movedAt+1000/int64(s.pace)-s.opt.Clock())) * time.Millisecond
}

// resting tells that a step by a grain has run out of events. It goes on only with a broker's answer,
// which may already be on its way.
func (s *Session) resting() bool {
	return s.mode == stepping && s.inFlight == nil && s.opt.Engine.At() == nil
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

// resume ends a pause.
func (s *Session) resume() {
	s.mode, s.stopReason, s.stepZnodes, s.dirty = running, "", nil, true
}

func (s *Session) pause(reason string) {
	s.deferred.due, s.continuedAt = false, 0
	s.mode, s.stopReason, s.dirty = paused, reason, true
	s.stepZnodes, s.heldAt = nil, 0
	if s.inFlight == nil && s.opt.Engine.At() != nil {
		s.heldAt = s.position()
	}
}
