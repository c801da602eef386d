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
//   - a series of changes to the order of replicas
//   - a standalone write or batch of requests
//   - the addition of topics to the deletion queue
type Phase struct {
	First, Last int   // its records
	At          int64 // of the last one, ms since 1970
	Kind        phaseKind
	Inferred    bool
	Rest        bool // it is what is left of an election or a reorder that has begun
	Aside       bool // it is not about the topic that is followed, so its sentence says about which

	// Its members are partitions, replicas or topics. A phase of only writes or requests has none.
	Member  graph.Transition // the first one; without an edge if topics are queued or deleted
	Count   int
	Others  int         // members of other topics than the followed one; they are not in Count
	Edges   []EdgeCount // none if they were refused
	Brokers []int32     // of replicas, sorted; nil if not known
	Topic   string      // empty if there are several

	Refusals []EdgeCount     // the transitions that have failed
	Refused  []model.Replica // the first of their members

	// Conflicts are the partitions whose state znode had changed when the phase last wrote it (BADVERSION). Kafka
	// records no failed transition for these. It reads the znodes again and retries in the next phase.
	Conflicts []model.TopicPartition

	Effect   model.Step // the write, request or answer that it begins with; nil if it begins with a member
	Writes   bool       // it writes to ZooKeeper
	Failure  model.Code // of its last write
	Requests Requests
	Reported bool      // it is the first phase after a leader's report of its ISRs
	Reorders int       // partitions whose replicas it puts into another order
	Election *Election // nil if it is none

	seen int // how many changes of znodes an observer had seen before it
}

// Requests counts broker requests, indexed by model.RequestKind.
type Requests [model.StopReplicaKind + 1]int

type EdgeCount struct {
	graph.Edge
	N int
}

// A phaseKind marks a phase in which topics enter or leave the deletion queue. It is zero for all
// other phases.
type phaseKind struct{ Queued, Deleted bool }

// memberOf is what a record adds to the members of a phase. ok is false if it adds none.
func memberOf(r *model.Record) (t graph.Transition, kind phaseKind, ok bool) {
	t, ok = graph.TransitionOf(r.Step)
	if ok {
		return t, kind, true
	}
	mark, ok := r.Step.(*model.Mark)
	if !ok || mark.Set != model.ToBeDeleted {
		return t, kind, false
	}
	return topicMember(mark.Topic), phaseKind{Queued: mark.On, Deleted: !mark.On}, true
}

func topicMember(topic string) graph.Transition {
	return graph.Transition{Subject: model.Replica{TopicPartition: model.TP(topic, 0), Broker: model.NoBroker}}
}

// InPhase reports whether record r is part of a phase. This is true of state transitions, changes
// to the deletion queue and records for which IsEffect is true.
func InPhase(r *model.Record) bool {
	_, _, member := memberOf(r)
	return member || r.IsEffect()
}

// Exists reports whether p describes any work. It returns false for the zero Phase.
func (p *Phase) Exists() bool { return p.Count > 0 || p.Effect != nil }

// Moves reports whether the phase consists of partition or replica transitions, as opposed to
// deletion queue changes or standalone writes and requests.
func (p *Phase) Moves() bool { return p.Member.Edge != graph.Edge{} }

// add counts n members that are alike.
func (p *Phase) add(t graph.Transition, n int) {
	p.Count += n
	if p.Count == n {
		p.Member, p.Topic = t, t.Subject.Topic
	} else if p.Topic != t.Subject.Topic {
		p.Topic = ""
	}
	if t.Subject.Broker != model.NoBroker {
		p.Brokers = withBroker(p.Brokers, t.Subject.Broker)
	}
	if t.Refused {
		p.addRefusal(t, n)
	} else if t.Edge != (graph.Edge{}) {
		p.AddEdges([]EdgeCount{{t.Edge, n}}, 1)
	}
}

// refusedKept is more replicas than a grid shows.
const refusedKept = 1000

// addRefusal counts n failed transitions that are alike.
func (p *Phase) addRefusal(t graph.Transition, n int) {
	p.Refusals = withEdges(p.Refusals, []EdgeCount{{t.Edge, n}}, 1)
	if len(p.Refused) < refusedKept {
		p.Refused = append(p.Refused, t.Subject)
	}
}

// Include adds the transitions of another phase to p, both those that were made and those that failed.
func (p *Phase) Include(other *Phase) {
	p.AddEdges(other.Edges, 1)
	p.Refusals = withEdges(p.Refusals, other.Refusals, 1)
	p.Refused = append(p.Refused, other.Refused...)
}

// AddEdges adds the given transition counts to p.Edges, or subtracts them if sign is -1. It removes
// any edge whose count is no longer positive.
func (p *Phase) AddEdges(edges []EdgeCount, sign int) { p.Edges = withEdges(p.Edges, edges, sign) }

func withEdges(counts, more []EdgeCount, sign int) []EdgeCount {
	for _, e := range more {
		i := slices.IndexFunc(counts, func(x EdgeCount) bool { return x.Edge == e.Edge })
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

// withBroker adds a broker to a sorted set.
func withBroker(set []int32, id int32) []int32 {
	if at, found := slices.BinarySearch(set, id); !found {
		return slices.Insert(set, at, id)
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
func isReorder(s model.Step) bool {
	call, ok := s.(*model.Call)
	return ok && call.Intent != nil && call.Intent.Is != nil && onlyOrderDiffers(*call.Intent.Was, *call.Intent.Is)
}

func onlyOrderDiffers(was, is model.ReplicaAssignment) bool {
	return !was.IsBeingReassigned() && !is.IsBeingReassigned() && !slices.Equal(was.Replicas, is.Replicas)
}
