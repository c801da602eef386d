package story

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// A Phase is the work that the controller does in one debugger step of the default size
// (model.EffectGrain). It is one of the following:
//   - a batch of transitions to the same state, with their writes and requests
//   - a leader election
//   - a series of changes to the order of replicas, each of which is called a reorder
//   - a standalone write or batch of requests
//   - the addition of topics to the deletion queue
//
// The members of a phase are the partitions or replicas that it tries to move to another state, or
// the topics that it adds to or removes from the deletion queue. A phase that only writes or sends
// requests has no members.
type Phase struct {
	First, Last int         // numbers of its first and last records in the history
	At          int64       // time of its last record, in Unix milliseconds
	QueueChange queueChange // whether topics enter or leave the deletion queue

	Inferred     bool // kstate deduced the phase by observing another controller
	IsRemainder  bool // this is the remainder of a phase that is already under way
	OfOtherTopic bool // the phase is about a topic other than the one that the dashboard follows

	// The members. In the story of one topic, members from other topics appear only in Others.
	FirstMember graph.Transition // the first member and its transition, whose Edge is zero for a topic
	Count       int              // number of members
	Others      int              // number of members from other topics
	Edges       []EdgeCount      // the transitions that succeeded
	Brokers     []int32          // the brokers of the member replicas, sorted; nil if unknown
	Topic       string           // the topic of all the members; empty if there are several topics

	Refusals       []EdgeCount     // the transitions that failed
	RefusedMembers []model.Replica // the members whose transitions failed; a long list is cut short

	// Conflicts are the partitions whose state znode had changed when the phase last wrote it
	// (BADVERSION). Kafka records no failed transition for these. It reads the znodes again and
	// retries in the next phase.
	Conflicts []model.TopicPartition

	// Effect is the write, request or response that starts the phase. It is nil if the phase starts
	// with a member instead.
	Effect model.Step

	Writes           bool       // the phase writes to ZooKeeper
	Failure          model.Code // the first error from its last write
	Requests         Requests
	FollowsISRReport bool      // this is the first phase of an event that handles a leader's ISR report
	Reorders         int       // number of partitions whose replicas it reorders
	Election         *Election // the election that it carries out, or nil

	znodeChanges int // number of znode changes that kstate had observed when the phase started
}

// Requests counts broker requests, indexed by model.RequestKind.
type Requests [model.StopReplicaKind + 1]int

// An EdgeCount is the number of transitions from one state to another.
type EdgeCount struct {
	graph.Edge
	N int
}

// A queueChange marks a phase in which topics enter the deletion queue (Queued) or leave it
// (Deleted). It is zero for all other phases.
type queueChange struct{ Queued, Deleted bool }

// memberOf returns the member that record r adds to a phase. ok is false unless r is a transition
// or a change to the deletion queue.
func memberOf(r *model.Record) (member graph.Transition, change queueChange, ok bool) {
	member, ok = graph.TransitionOf(r.Step)
	if ok {
		return member, queueChange{}, true
	}

	mark, ok := r.Step.(*model.Mark)
	if !ok || mark.Set != model.ToBeDeleted {
		return graph.Transition{}, queueChange{}, false
	}
	return topicMember(mark.Topic), queueChange{Queued: mark.On, Deleted: !mark.On}, true
}

// topicMember represents a whole topic as a member: a transition of its partition 0 with no edge.
func topicMember(topic string) graph.Transition {
	return graph.Transition{Subject: model.Replica{TopicPartition: model.TP(topic, 0), Broker: model.NoBroker}}
}

// InPhase reports whether record r is part of a phase. This is true of state transitions, changes
// to the deletion queue and records for which IsEffect is true.
func InPhase(r *model.Record) bool {
	_, _, isMember := memberOf(r)
	return isMember || r.IsEffect()
}

// Exists reports whether p describes any work. It returns false for the zero Phase.
func (p *Phase) Exists() bool { return p.Count > 0 || p.Effect != nil }

// HasTransitions reports whether the phase consists of partition or replica transitions, as opposed to
// deletion queue changes or standalone writes and requests.
func (p *Phase) HasTransitions() bool { return p.FirstMember.Edge != graph.Edge{} }

// accepts reports whether a member with the given topic and queue change can join p. The history may
// still start a new phase for it (see model.Record.BeginsPhase).
func (p *Phase) accepts(topic string, change queueChange) bool {
	// A topic leaves the deletion queue in the phase that deletes its znodes.
	if call, ok := p.Effect.(*model.Call); ok && change.Deleted {
		return call.DeletedTopic() == topic
	}
	return change == p.QueueChange
}

// addMember counts n members that make the same transition as t.
func (p *Phase) addMember(t graph.Transition, n int) {
	if p.Count == 0 {
		p.FirstMember = t
		p.Topic = t.Subject.Topic
	} else if p.Topic != t.Subject.Topic {
		p.Topic = ""
	}
	p.Count += n

	if t.Subject.Broker != model.NoBroker {
		p.Brokers = withBroker(p.Brokers, t.Subject.Broker)
	}

	if t.Refused {
		p.addRefusal(t, n)
	} else if t.Edge != (graph.Edge{}) {
		p.AddEdges([]EdgeCount{{t.Edge, n}}, 1)
	}
}

// maxRefusedMembers limits the growth of Phase.RefusedMembers. It is more than a grid of replicas can show.
const maxRefusedMembers = 1000

// addRefusal counts n transitions that failed in the same way as t.
func (p *Phase) addRefusal(t graph.Transition, n int) {
	p.Refusals = withEdges(p.Refusals, []EdgeCount{{t.Edge, n}}, 1)
	if len(p.RefusedMembers) < maxRefusedMembers {
		p.RefusedMembers = append(p.RefusedMembers, t.Subject)
	}
}

// Include adds the transitions of another phase to p, both those that were made and those that failed.
func (p *Phase) Include(other *Phase) {
	p.AddEdges(other.Edges, 1)
	p.Refusals = withEdges(p.Refusals, other.Refusals, 1)
	p.RefusedMembers = append(p.RefusedMembers, other.RefusedMembers...)
}

// AddEdges adds the given transition counts to p.Edges, or subtracts them if sign is -1. It removes
// any edge whose count is no longer positive.
func (p *Phase) AddEdges(edges []EdgeCount, sign int) { p.Edges = withEdges(p.Edges, edges, sign) }

// withEdges is like AddEdges for any list of counts. It modifies counts and returns the updated list.
func withEdges(counts, edges []EdgeCount, sign int) []EdgeCount {
	for _, e := range edges {
		i := slices.IndexFunc(counts, func(c EdgeCount) bool { return c.Edge == e.Edge })
		if i < 0 {
			i = len(counts)
			counts = append(counts, EdgeCount{Edge: e.Edge})
		}

		counts[i].N += sign * e.N
		if counts[i].N <= 0 {
			counts = slices.Delete(counts, i, i+1)
		}
	}
	return counts
}

// withBroker adds a broker to a sorted set and returns the updated set.
func withBroker(set []int32, id int32) []int32 {
	if i, found := slices.BinarySearch(set, id); !found {
		return slices.Insert(set, i, id)
	}
	return set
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
