package debugger

import "kstate/model"

// This file writes the history, in which the operator can look back. A record is one entry of it: an input to
// the engine (the controller's state machine), or a step that the engine took. The journal is a file with the
// same entries, from which the session can be replayed.

// recordStep adds a step that is about to be performed to the history. It also tracks the latest
// state transition, which stepping, slow motion and the UI depend on.
func (s *Session) recordStep(step model.Step) {
	passed := s.nextRecord.Passed && !s.nextRecord.Stop // a breakpoint may have stopped there
	r := s.record(model.Record{At: s.opt.Clock(), Step: step, Stop: s.nextRecord.Stop, Passed: passed, Origin: s.opt.Engine.Origin(0)})
	if r.IsTransition() {
		s.lastPhase, s.lastTransitionAt = r.Phase(), r.At
	}
	s.lastOrigin = r.Origin
	s.nextRecord = model.Record{}
	switch step.(type) {
	case *model.MovePartition, *model.RefusePartition:
		s.lastPartitionMove = step
	case *model.MoveReplica, *model.RefuseReplica:
		s.lastReplicaMove = step
	}
}

// recordResult records a step's result in the journal and history. journalSeq is the sequence
// number of the step's journal entry.
func (s *Session) recordResult(journalSeq uint64, step model.Step, r model.Result) {
	s.opt.Journal.Settled(journalSeq, step, r)
	if hasResult(step) {
		s.history.SetResult(step, r)
	}
	if s.external != nil {
		s.external.Settled(step, &r)
	}
}

// record assigns r a position, appends it to the history, passes it to all listeners and returns it.
//
// If Options.HistoryBytes is positive, the stored copy includes a digest of the engine's state and,
// periodically, a model.Moment, which is a snapshot of the cluster just before the record. Some moments also
// include a checkpoint, a copy of the engine from which a second controller can be forked.
func (s *Session) record(r model.Record) model.Record {
	s.recordCount++
	r.Position, r.EventSeq = s.recordCount, s.opt.Engine.EventSeq()
	s.recordedAt = r.At
	stored := r
	if s.opt.HistoryBytes > 0 {
		stored.Digest = s.opt.Engine.Digest()
		if s.history.NeedsMoment(&r) {
			m := MomentOf(s.opt.Engine)
			m.Znodes, m.Brokers, m.Channels = s.opt.Znodes(), s.opt.Env.Brokers(m.View), s.opt.Env.Channels()
			stored.Before = m
		}
	}
	if s.external != nil {
		if stored.Before != nil && !s.inFlight.hasEventStep() {
			s.external.Checkpoint(stored.Before, s.opt.Engine)
		}
		s.external.Take(&r, s.opt.Engine)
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
