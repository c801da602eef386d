package history

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file divides the controller's steps into phases. A phase is the amount of work that the
// debugger runs for one keypress by default. It consists of effects, which are the steps that
// change something. For example, this event has two phases, each of which begins at a "|":
//
//	read states, elect leaders,
//	| write states, move partitions to OnlinePartition, send requests,
//	| write ISRs, move replicas to OfflineReplica, send requests
//
// For the rules that say which effects belong together, see runningPhase.

// IsEffect reports whether r is a step that changes something: a znode, a broker, or the state of a
// partition or replica. Only steps that run on the controller's event thread qualify. Rejected
// transitions count as effects, but reads, decisions and log lines don't.
func (r *Record) IsEffect() bool {
	if r.AdminRequestID != 0 {
		return false
	}

	switch s := r.Step.(type) {
	case *model.Call:
		return s.Writes()
	case *model.Send:
		return true
	case *model.Reply:
		// A broker stops once it has the response to its ControlledShutdown request.
		_, stopsBroker := s.Response.(*model.ControlledShutdownResponse)
		return stopsBroker
	}
	return r.IsTransition()
}

// BeginsPhase reports whether the given step would begin a new phase if the running event took it
// next. A phase begins with its first effect (see Record.IsEffect).
func (h *History) BeginsPhase(next model.Step) bool { return h.phase.wouldBegin(next) }

// BeginsPhase is like History.BeginsPhase, for a step that follows the last record in v.
func (v View) BeginsPhase(next model.Step) bool { return v.phase.wouldBegin(next) }

// PhaseTracker returns a function that reports whether a record begins a phase. The caller must
// pass it each record that comes after v's last one, in order.
func (v View) PhaseTracker() func(*Record) bool { return v.phase.advance }

// TopicDeletedIn returns the topic whose znodes c deletes, or "" if c does something else.
func TopicDeletedIn(c *model.Call) string {
	if len(c.Ops) == 0 || c.Ops[0].Kind != model.OpDelete {
		return ""
	}
	return znode.ParsePath(c.Ops[0].Path).Topic
}

// A phaseTracker follows a history's records and finds where its phases begin.
type phaseTracker struct {
	eventSeq     uint64 // the running event
	lastEffectAt int64  // in Unix milliseconds

	current         runningPhase
	electionDecided bool // the next phase will carry out an election
}

// wouldBegin reports whether the next step would begin a new phase.
func (t *phaseTracker) wouldBegin(next model.Step) bool {
	r := Record{Step: next}
	return r.IsEffect() && !t.current.accepts(next)
}

// advance updates t with the next record and reports whether that record begins a phase.
func (t *phaseTracker) advance(r *Record) bool {
	if r.Step == nil || r.AdminRequestID != 0 {
		return false
	}

	// A phase never spans events.
	if t.isFromAnotherEvent(r) {
		*t = phaseTracker{eventSeq: r.EventSeq}
	}

	if !r.IsEffect() {
		t.addNonEffect(r.Step)
		return false
	}

	begins := !t.current.accepts(r.Step)
	if begins {
		t.beginPhase(r.Step)
	}
	t.current.add(r.Step)
	t.lastEffectAt = r.At
	return begins
}

// isFromAnotherEvent reports whether r belongs to a different event than the previous step.
func (t *phaseTracker) isFromAnotherEvent(r *Record) bool {
	if r.EventSeq != t.eventSeq {
		return true
	}

	// Some sources, such as state-change.log, don't number their events. A long gap after an effect
	// is then the only sign that the event has ended.
	const eventGapMillis = 2000
	return r.EventSeq == 0 && t.current.kind != noPhase && r.At-t.lastEffectAt > eventGapMillis
}

// beginPhase replaces the current phase with one that will have the given first effect.
func (t *phaseTracker) beginPhase(first model.Step) {
	kind := phaseKindOf(first)
	if t.electionDecided {
		kind = electionPhase
	}
	t.current = runningPhase{kind: kind, first: first}
	t.electionDecided = false
}

// addNonEffect updates t with a step that changes nothing. Such a step can't begin a phase, but it
// can show that the current one is over.
func (t *phaseTracker) addNonEffect(s model.Step) {
	if _, ok := s.(*model.CloseBatch); ok {
		t.current.batchClosed = true
	}
	if t.current.isEndedBy(s) {
		t.current = runningPhase{kind: noPhase}
		_, t.electionDecided = s.(*model.Elect)
	}
}
