package debugger

import (
	"kstate/model"
	"kstate/model/history"
)

// This file writes the history, in which the operator can look back. A record is one entry of it: an
// input to the engine (the controller's state machine), or a step that the engine took. The journal is
// a file with the same entries, from which the session can be replayed.

// latestRecords holds what a session needs to know about its newest records. Times are in Unix
// milliseconds.
type latestRecords struct {
	recordAt int64 // the time of the newest record of any kind

	// Slow motion and stepping depend on the newest state transition.
	transitionAt int64
	run          history.TransitionRun // the group of transitions to which it belongs

	replicaMove model.Step // the newest transition of a replica

	// Breakpoints on methods compare each step's call stack with that of the step before it.
	stack       *model.CallStack            // of the newest step of an event
	adminStacks map[uint64]*model.CallStack // of the newest step of each admin request, by request ID
}

// addStep updates l for r, the record of an event's step.
func (l *latestRecords) addStep(r *history.Record) {
	l.stack = r.CallStack
	if r.IsTransition() {
		l.run = r.TransitionRun()
		l.transitionAt = r.At
	}

	switch r.Step.(type) {
	case *model.MoveReplica, *model.RefuseReplica:
		l.replicaMove = r.Step
	}
}

// recordStep adds an event's step to the history, just before the step is performed.
func (s *Session) recordStep(step model.Step) {
	// A step that stepping would have skipped doesn't count as stepped over if a breakpoint stopped there.
	steppedOver := s.nextRecord.SteppedOver && !s.nextRecord.Stop
	r := s.record(history.Record{
		At:          s.opt.Clock(),
		Step:        step,
		Stop:        s.nextRecord.Stop,
		SteppedOver: steppedOver,
		CallStack:   s.opt.Engine.CallStack(0),
	})
	s.latest.addStep(&r)
	s.nextRecord = history.Record{}
}

// recordResult records a step's result in the journal and history. journalSeq is the sequence
// number of the step's journal entry.
func (s *Session) recordResult(journalSeq uint64, step model.Step, result model.Result) {
	s.opt.Journal.Settled(journalSeq, step, result)
	if hasResult(step) {
		s.history.SetResult(step, result)
	}
	if s.external != nil {
		s.external.RecordWatches(step, &result)
	}
}

// record assigns r a position, appends it to the history, passes it to all listeners and returns it.
//
// If Options.HistoryBytes is positive, the stored copy includes a digest of the engine's state and,
// periodically, a history.Moment, which is a snapshot of the cluster just before the record. Some moments also
// include a checkpoint, a copy of the engine from which a second controller can be forked.
func (s *Session) record(r history.Record) history.Record {
	s.recordCount++
	r.Position = s.recordCount
	r.EventSeq = s.opt.Engine.EventSeq()
	s.latest.recordAt = r.At

	stored := r
	if s.opt.HistoryBytes > 0 {
		stored.Digest = s.opt.Engine.Digest()
		if s.history.NeedsMoment(&r) {
			stored.Before = s.currentMoment()
		}
	}
	if s.external != nil {
		if stored.Before != nil && !s.inFlight.hasEventStep() {
			s.external.Checkpoint(stored.Before, s.opt.Engine)
		}
		s.external.Update(&r, s.opt.Engine)
	}
	s.history.Append(stored)

	if s.log != nil {
		s.log.Record(s.opt.Engine.Config().ID, s.opt.Engine.Epoch(), r)
	}
	for _, callback := range s.opt.Recorded {
		callback(r)
	}
	return r
}

// currentMoment returns a snapshot of the controller and the cluster for the history.
func (s *Session) currentMoment() *history.Moment {
	m := MomentOf(s.opt.Engine)
	m.Znodes = s.opt.Znodes()
	m.Brokers = s.opt.Env.Brokers(m.View)
	m.Channels = s.opt.Env.Channels()
	return m
}
