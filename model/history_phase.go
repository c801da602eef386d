package model

import "slices"

// IsEffect reports whether r is a step that changes something: a znode, a broker, or the state of a
// partition or replica. Only steps that run on the controller's event thread qualify. Rejected
// transitions count as effects, but reads, decisions and log lines don't.
func (r *Record) IsEffect() bool {
	if r.Aside != 0 {
		return false
	}
	switch s := r.Step.(type) {
	case *Call:
		return s.Writes()
	case *Send:
		return true
	case *Reply:
		_, lets := s.Response.(*ControlledShutdownResponse) // the broker stops when it has this answer
		return lets
	}
	return r.IsTransition()
}

// BeginsPhase reports whether the given step would begin a new phase if the running event took it
// next. A phase begins with its first effect (see Record.IsEffect).
func (h *History) BeginsPhase(next Step) bool { return h.phase.begins(&Record{Step: next}) }

// BeginsPhase is like History.BeginsPhase, for a step that follows the last record in v.
func (v HistoryView) BeginsPhase(next Step) bool { return v.phase.begins(&Record{Step: next}) }

// PhaseTracker returns a function that reports whether a record begins a phase. The caller must
// pass it each record that comes after v's last one, in order.
func (v HistoryView) PhaseTracker() func(*Record) bool { return v.phase.note }

// DeletedTopic returns the topic whose znodes c deletes, or "" if c does something else.
func (c *Call) DeletedTopic() string {
	if len(c.Ops) == 0 || c.Ops[0].Kind != OpDelete {
		return ""
	}
	return ParsePath(c.Ops[0].Path).Topic
}

// A phaseWork is the kind of work that a phase does. The phase's first effect (see Record.IsEffect)
// determines the kind.
type phaseWork uint8

const (
	noWork        phaseWork = iota // the phase is over, so the next effect begins another
	electing                       // follows the decisions of an election
	initializing                   // creates the state znodes of new partitions
	writingStates                  // changes state znodes without an election
	moving                         // begins with a transition
	refusing                       // begins with a transition that is refused
	removingTopic                  // deletes the znodes of one topic
	reordering                     // changes the order of replicas, for one partition after the other
	otherWork                      // any other write, or requests alone
)

// A phaseTracker divides a history's effects (see Record.IsEffect) into phases. The debugger must
// be able to describe a whole phase before it starts. A new decision, a retry or an unexpected
// rejection therefore begins a new phase.
//
// Where possible, the tracker finds the boundaries from the effects alone, because an observed
// controller's history has no OpenBatch or CloseBatch steps.
type phaseTracker struct {
	event     uint64
	at        int64 // of the last effect, ms since 1970
	work      phaseWork
	moves     effectKind     // of its transitions, without the state that they leave; zero before the first
	topic     string         // of removingTopic
	reordered TopicPartition // of reordering: the partition under way
	decided   bool           // an election has been decided since the last effect
	afterMove bool           // the last effect was a transition
	flushed   bool           // only requests can follow
	sent      bool           // some have
}

// eventGapMillis is the pause after which an effect counts as that of another event, in a source that does not show
// events, such as state-change.log.
const eventGapMillis = 2000

// note takes the next record, and tells whether it begins a phase.
func (t *phaseTracker) note(r *Record) bool {
	if r.Step == nil || r.Aside != 0 {
		return false
	}
	afterGap := r.EventSeq == 0 && t.work != noWork && r.At-t.at > eventGapMillis
	if r.EventSeq != t.event || afterGap {
		*t = phaseTracker{event: r.EventSeq}
	}
	if !r.IsEffect() {
		t.noteBetweenEffects(r.Step)
		return false
	}
	begins := t.begins(r)
	if begins {
		*t = t.begunBy(r)
	}
	t.at = r.At
	t.afterMove = r.IsTransition()
	if t.afterMove {
		t.moves = r.Phase().kind
	}
	if call, ok := r.Step.(*Call); ok && call.reorders() {
		t.reordered = call.Intent.First
	}
	if _, ok := r.Step.(*Send); ok {
		t.flushed, t.sent = true, true
	}
	return begins
}

func (t *phaseTracker) noteBetweenEffects(s Step) {
	over := phaseTracker{event: t.event}
	switch s := s.(type) {
	case *Begin, *End:
		*t = over
	case *Elect:
		if t.work != reordering || s.Verdict.Leader != NoLeader {
			*t = over
			t.decided = true
		}
	case *OpenBatch:
		announces := s.Machine == ControllerItself && t.awaitsRequests()
		if !announces && t.work != reordering {
			*t = over
		}
	case *CloseBatch:
		t.flushed = true
	case *Mark:
		if s.Set == ToBeDeleted {
			*t = over
		}
	}
}

// awaitsRequests tells that the brokers hear of this phase through the controller's own batch, which follows it.
func (t *phaseTracker) awaitsRequests() bool {
	stateAlone := t.work == writingStates && t.moves == effectKind{}
	return !t.sent && (stateAlone || t.moves == partitionsTo(NonExistentPartition))
}

// begunBy is the tracker of a phase of which r is the first effect.
func (t *phaseTracker) begunBy(r *Record) phaseTracker {
	next := phaseTracker{event: t.event, work: otherWork}
	switch s := r.Step.(type) {
	case *MovePartition, *MoveReplica:
		next.work = moving
	case *RefusePartition, *RefuseReplica:
		next.work = refusing
	case *Call:
		next.work, next.topic = workOf(s), s.DeletedTopic()
	}
	if t.decided {
		next.work = electing
	}
	return next
}

func workOf(write *Call) phaseWork {
	op := &write.Ops[0]
	kind := ParsePath(op.Path).Kind
	switch {
	case write.DeletedTopic() != "":
		return removingTopic
	case write.reorders():
		return reordering
	case op.Kind == OpSet && kind == PartitionStateZnode:
		return writingStates
	case op.Kind == OpCreate && (kind == TopicPartitionsZnode || kind == TopicPartitionZnode || kind == PartitionStateZnode):
		return initializing
	}
	return otherWork
}

// reorders reports whether a call changes the order of a partition's replicas, and nothing else.
func (c *Call) reorders() bool {
	x := c.Intent
	if x == nil || x.Is == nil || x.Was.IsBeingReassigned() || x.Is.IsBeingReassigned() {
		return false
	}
	return !slices.Equal(x.Was.Replicas, x.Is.Replicas)
}

func (t *phaseTracker) begins(r *Record) bool {
	return r.IsEffect() && (t.work == noWork || !t.includes(r))
}

// includes tells whether an effect is part of the phase under way.
func (t *phaseTracker) includes(r *Record) bool {
	switch s := r.Step.(type) {
	case *Send:
		return t.work != refusing
	case *Reply:
		return false
	case *Call:
		if t.work == reordering { // Kafka also raises the leader epoch, and writes the assignment once more
			return s.reorders() || (s.Intent != nil && s.Intent.First == t.reordered)
		}
		return !t.flushed && t.includesWrite(s)
	case *RefusePartition:
		if t.work == reordering { // Kafka looks for a leader of an offline partition, and has found none
			return true
		}
	}
	return !t.flushed && t.includesTransition(r)
}

func (t *phaseTracker) includesWrite(c *Call) bool {
	switch workOf(c) {
	case writingStates: // replicas go offline broker by broker; a write right after a write is a retry
		return t.afterMove && t.moves == replicasTo(OfflineReplica)
	case initializing:
		return t.work == initializing && !t.afterMove
	case removingTopic:
		return t.work == removingTopic && t.topic == c.DeletedTopic()
	}
	return false
}

func (t *phaseTracker) includesTransition(r *Record) bool {
	kind := r.Phase().kind
	switch t.work {
	case electing:
		_, noCandidate := r.Step.(*RefusePartition)
		return noCandidate || kind == partitionsTo(OnlinePartition)
	case initializing:
		return kind == partitionsTo(OnlinePartition)
	case writingStates:
		return kind == replicasTo(OfflineReplica)
	}
	return kind == t.moves
}

func partitionsTo(s PartitionState) effectKind { return effectKind{step: 'p', to: uint8(s)} }

func replicasTo(s ReplicaState) effectKind { return effectKind{step: 'r', to: uint8(s)} }
