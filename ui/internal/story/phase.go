package story

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// A Phase is the work that the controller does in one debugger step of the default size
// (model.PhaseGrain). It is one of the following:
//   - a batch of transitions to the same state, with their writes and requests
//   - a leader election
//   - a series of changes to the order of replicas, each of which is called a reorder
//   - a standalone write or batch of requests
//   - the addition of topics to the deletion queue
type Phase struct {
	First, Last int   // numbers of its first and last records in the history
	At          int64 // time of its last record, in Unix milliseconds

	// Effect is the write, request or response that starts the phase. It is nil if the phase starts
	// with a transition or a change to the deletion queue. An event that abandons a request is a single
	// phase, whose Effect is the event's model.Begin.
	Effect model.Step

	Members                // the partitions, replicas or topics that it acts on, if any
	Moves                  // the totals of their transitions
	WriteSummary           // what it writes to ZooKeeper
	Requests     Requests  // what it sends to brokers
	Election     *Election // the election that it carries out, or nil

	Circumstances
}

// A WriteSummary describes the ZooKeeper writes of a Phase.
type WriteSummary struct {
	Writes   bool       // there is at least one write
	Reorders int        // number of partitions whose replicas are reordered
	Failure  model.Code // the first error from the last write

	// Conflicts are the partitions whose state znode had changed when the phase last wrote it
	// (BADVERSION). Kafka records no failed transition for these. It reads the znodes again and
	// retries in the next phase.
	Conflicts []model.TopicPartition
}

// Circumstances holds the facts about a Phase that depend on its surroundings instead of its own work.
type Circumstances struct {
	Inferred         bool // kstate deduced the phase by observing another controller
	IsRemainder      bool // this is the remainder of a phase that is already under way
	OfOtherTopic     bool // the phase is about a topic other than the one that the dashboard follows
	FollowsISRReport bool // this is the first phase of an event that handles a leader's ISR report

	znodeChanges int // number of znode changes that kstate had observed when the phase started
}

// Requests counts broker requests, indexed by model.RequestKind.
type Requests [model.StopReplicaKind + 1]int

// InPhase reports whether record r is part of a phase. This is true of state transitions, changes
// to the deletion queue and records for which IsEffect is true.
func InPhase(r *history.Record) bool {
	_, _, isMember := memberOf(r)
	return isMember || r.IsEffect()
}

// Exists reports whether p describes any work. It returns false for the zero Phase.
func (p *Phase) Exists() bool { return p.Count > 0 || p.Effect != nil }

// accepts reports whether a member with the given topic and queue change can join p. The history may
// still start a new phase for it (see history.Record.BeginsPhase).
func (p *Phase) accepts(topic string, change queueChange) bool {
	// A topic leaves the deletion queue in the phase that deletes its znodes.
	if call, ok := p.Effect.(*model.Call); ok && change.Deleted {
		return history.TopicDeletedIn(call) == topic
	}
	return change == p.QueueChange
}

// addMember counts n members that make the same transition as member, or n topics.
func (p *Phase) addMember(member graph.Transition, n int) {
	p.Members.add(member, n)

	isTopic := member.Edge == graph.Edge{} && !member.Refused
	if !isTopic {
		p.addTransition(member, n)
	}
}

// Intent returns the intent of the ZooKeeper write that starts the phase, or the zero value if
// there is none.
func (p *Phase) Intent() model.Intent {
	if call, ok := p.Effect.(*model.Call); ok && call.Intent != nil {
		return *call.Intent
	}
	return model.Intent{}
}

// isReorder reports whether a step changes the order of a partition's replicas, and nothing else.
func isReorder(step model.Step) bool {
	call, ok := step.(*model.Call)
	if !ok || call.Intent == nil || call.Intent.Is == nil {
		return false
	}

	// Adding or removing a replica takes a reassignment, so any other difference is one of order.
	before, after := call.Intent.Was, call.Intent.Is
	return !before.IsBeingReassigned() && !after.IsBeingReassigned() && !slices.Equal(before.Replicas, after.Replicas)
}
