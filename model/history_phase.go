package model

import "slices"

// This file divides the controller's steps into phases. A phase is the amount of work that the
// debugger runs for one keypress by default. It consists of effects, which are the steps that
// change something. For example, this event has two phases, each of which begins at a "|":
//
//	read states, elect leaders,
//	| write states, move partitions to OnlinePartition, send requests,
//	| write ISRs, move replicas to OfflineReplica, send requests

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
		// A broker stops once it has the response to its ControlledShutdown request.
		_, stopsBroker := s.Response.(*ControlledShutdownResponse)
		return stopsBroker
	}
	return r.IsTransition()
}

// BeginsPhase reports whether the given step would begin a new phase if the running event took it
// next. A phase begins with its first effect (see Record.IsEffect).
func (h *History) BeginsPhase(next Step) bool { return h.phase.wouldBegin(&Record{Step: next}) }

// BeginsPhase is like History.BeginsPhase, for a step that follows the last record in v.
func (v HistoryView) BeginsPhase(next Step) bool { return v.phase.wouldBegin(&Record{Step: next}) }

// PhaseTracker returns a function that reports whether a record begins a phase. The caller must
// pass it each record that comes after v's last one, in order.
func (v HistoryView) PhaseTracker() func(*Record) bool { return v.phase.advance }

// DeletedTopic returns the topic whose znodes c deletes, or "" if c does something else.
func (c *Call) DeletedTopic() string {
	if len(c.Ops) == 0 || c.Ops[0].Kind != OpDelete {
		return ""
	}
	return ParsePath(c.Ops[0].Path).Topic
}

// A phaseKind is the kind of work that a phase does. The phase's first effect determines the kind,
// and the kind determines which later effects belong to the phase.
type phaseKind uint8

const (
	noPhase            phaseKind = iota // no phase is under way, so the next effect begins one
	electionPhase                       // carries out the decisions of an election
	newPartitionsPhase                  // creates the state znodes of new partitions
	stateWritePhase                     // changes state znodes without an election
	transitionPhase                     // begins with a transition
	rejectionPhase                      // begins with a rejected transition
	topicRemovalPhase                   // deletes the znodes of one topic
	reorderPhase                        // changes the order of replicas, one partition after another
	otherPhase                          // any other write, or only requests
)

// A phaseStage says how far a phase has got with its requests to brokers. A phase goes through the
// stages in order, but may skip batchClosed.
type phaseStage uint8

const (
	collectingRequests phaseStage = iota // more writes and transitions may follow
	batchClosed                          // only requests may follow, except in a reorderPhase
	sendingRequests                      // like batchClosed, but some requests have been sent
)

// A phaseTracker divides a history's effects into phases. The debugger must be able to describe a
// whole phase before it starts. A new decision, a retry or an unexpected rejection therefore begins
// a new phase.
//
// Where possible, the tracker finds the boundaries from the effects alone, because an observed
// controller's history has no OpenBatch or CloseBatch steps.
type phaseTracker struct {
	eventSeq        uint64 // the running event
	electionDecided bool   // an election has been decided since the last effect

	// The current phase.
	kind         phaseKind
	stage        phaseStage
	transition   effectKind     // its latest transition, without the old state; zero before the first
	removedTopic string         // in a topicRemovalPhase, the topic
	reordered    TopicPartition // in a reorderPhase, the partition being reordered

	// The last effect.
	lastEffectAt      int64 // in Unix milliseconds
	lastWasTransition bool
}

// eventGapMillis is used for sources that don't show where events end, such as state-change.log.
// After a longer gap between two effects, the second is assumed to belong to another event.
const eventGapMillis = 2000

// advance updates t with the next record and reports whether that record begins a phase.
func (t *phaseTracker) advance(r *Record) bool {
	if r.Step == nil || r.Aside != 0 {
		return false
	}

	// A phase never spans events.
	afterGap := r.EventSeq == 0 && t.kind != noPhase && r.At-t.lastEffectAt > eventGapMillis
	if r.EventSeq != t.eventSeq || afterGap {
		*t = phaseTracker{eventSeq: r.EventSeq}
	}

	if !r.IsEffect() {
		t.handleNonEffect(r.Step)
		return false
	}

	begins := t.wouldBegin(r)
	if begins {
		t.beginPhase(r.Step)
	}
	t.addEffect(r)
	return begins
}

// endPhase forgets everything but the running event.
func (t *phaseTracker) endPhase() { *t = phaseTracker{eventSeq: t.eventSeq} }

// beginPhase replaces the current phase with one that has the given first effect.
func (t *phaseTracker) beginPhase(first Step) {
	next := phaseTracker{eventSeq: t.eventSeq, kind: otherPhase}
	switch s := first.(type) {
	case *MovePartition, *MoveReplica:
		next.kind = transitionPhase
	case *RefusePartition, *RefuseReplica:
		next.kind = rejectionPhase
	case *Call:
		next.kind = phaseKindOf(s)
		next.removedTopic = s.DeletedTopic()
	}
	if t.electionDecided {
		next.kind = electionPhase
	}
	*t = next
}

// addEffect records r as the latest effect of the current phase.
func (t *phaseTracker) addEffect(r *Record) {
	t.lastEffectAt = r.At
	t.lastWasTransition = r.IsTransition()
	if t.lastWasTransition {
		t.transition = r.Phase().transition
	}

	switch s := r.Step.(type) {
	case *Call:
		if s.reordersReplicas() {
			t.reordered = s.Intent.First
		}
	case *Send:
		t.stage = sendingRequests
	}
}

// handleNonEffect updates t with a step that changes nothing. Such a step can't begin a phase, but
// it can show that the current one is over.
func (t *phaseTracker) handleNonEffect(s Step) {
	switch s := s.(type) {
	case *Begin, *End:
		t.endPhase()

	case *Elect:
		// When Kafka reorders an offline partition's replicas, it also looks for a leader. If it
		// finds none, the reordering simply continues.
		if t.kind == reorderPhase && s.Verdict.Leader == NoLeader {
			return
		}
		t.endPhase()
		t.electionDecided = true

	case *OpenBatch:
		announcesPhase := s.Machine == ControllerItself && t.awaitsControllerBatch()
		if !announcesPhase && t.kind != reorderPhase {
			t.endPhase()
		}

	case *CloseBatch:
		t.stage = max(t.stage, batchClosed)

	case *Mark:
		if s.Set == ToBeDeleted {
			t.endPhase()
		}
	}
}

// awaitsControllerBatch reports whether the brokers have yet to learn of the current phase through
// a batch that the controller itself opens, instead of one of its state machines. This is how they
// learn of removed partitions, and of state znodes that are written without any transition.
func (t *phaseTracker) awaitsControllerBatch() bool {
	onlyWroteStates := t.kind == stateWritePhase && t.transition == effectKind{}
	removedPartitions := t.transition == partitionMoveTo(NonExistentPartition)
	return t.stage != sendingRequests && (onlyWroteStates || removedPartitions)
}

// phaseKindOf returns the kind of phase that a write belongs to, judging by the write alone.
func phaseKindOf(write *Call) phaseKind {
	op := &write.Ops[0]
	znode := ParsePath(op.Path).Kind
	isPartitionZnode := znode == TopicPartitionsZnode || znode == TopicPartitionZnode || znode == PartitionStateZnode

	switch {
	case write.DeletedTopic() != "":
		return topicRemovalPhase
	case write.reordersReplicas():
		return reorderPhase
	case op.Kind == OpSet && znode == PartitionStateZnode:
		return stateWritePhase
	case op.Kind == OpCreate && isPartitionZnode:
		return newPartitionsPhase
	}
	return otherPhase
}

// reordersReplicas reports whether c changes the order of a partition's replicas, and nothing else.
func (c *Call) reordersReplicas() bool {
	if c.Intent == nil || c.Intent.Is == nil {
		return false
	}
	before, after := c.Intent.Was, c.Intent.Is
	return !before.IsBeingReassigned() && !after.IsBeingReassigned() && !slices.Equal(before.Replicas, after.Replicas)
}

// wouldBegin reports whether r would begin a new phase. It doesn't modify t.
func (t *phaseTracker) wouldBegin(r *Record) bool {
	return r.IsEffect() && (t.kind == noPhase || !t.includes(r))
}

// includes reports whether the effect r belongs to the current phase.
func (t *phaseTracker) includes(r *Record) bool {
	switch s := r.Step.(type) {
	case *Send:
		return t.kind != rejectionPhase

	case *Reply:
		return false

	case *Call:
		// After it reorders a partition's replicas, Kafka also increments the leader epoch and
		// writes the assignment once more.
		if t.kind == reorderPhase {
			samePartition := s.Intent != nil && s.Intent.First == t.reordered
			return samePartition || s.reordersReplicas()
		}
		return t.stage == collectingRequests && t.includesWrite(s)

	case *RefusePartition:
		// Kafka has looked for a leader for a reordered offline partition, and has found none.
		if t.kind == reorderPhase {
			return true
		}
	}
	return t.stage == collectingRequests && t.includesTransition(r)
}

// includesWrite reports whether a write continues the current phase's work.
func (t *phaseTracker) includesWrite(write *Call) bool {
	switch phaseKindOf(write) {
	case stateWritePhase:
		// Replicas go offline one broker at a time, so writes and transitions alternate. A write
		// that directly follows another write is a retry.
		return t.lastWasTransition && t.transition == replicaMoveTo(OfflineReplica)
	case newPartitionsPhase:
		return t.kind == newPartitionsPhase && !t.lastWasTransition
	case topicRemovalPhase:
		return t.kind == topicRemovalPhase && t.removedTopic == write.DeletedTopic()
	}
	return false
}

// includesTransition reports whether the transition r continues the current phase's work.
func (t *phaseTracker) includesTransition(r *Record) bool {
	transition := r.Phase().transition
	switch t.kind {
	case electionPhase:
		_, noCandidate := r.Step.(*RefusePartition)
		return noCandidate || transition == partitionMoveTo(OnlinePartition)
	case newPartitionsPhase:
		return transition == partitionMoveTo(OnlinePartition)
	case stateWritePhase:
		return transition == replicaMoveTo(OfflineReplica)
	}
	return transition == t.transition
}

func partitionMoveTo(s PartitionState) effectKind {
	return effectKind{class: partitionMoveEffect, to: uint8(s)}
}

func replicaMoveTo(s ReplicaState) effectKind {
	return effectKind{class: replicaMoveEffect, to: uint8(s)}
}
