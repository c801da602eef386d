package story

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// Members summarizes what a Phase acts on: the partitions or replicas that it tries to move to another
// state, or the topics that it adds to or removes from the deletion queue.
//
// In the phase log of one topic, members from other topics are only counted in Others.
type Members struct {
	FirstMember graph.Transition // the first member and its transition; see topicMember for a topic
	Count       int
	Others      int

	Topic   string  // the topic of all the members; empty if there are several topics
	Brokers []int32 // the brokers of the member replicas, sorted; nil if unknown

	QueueChange queueChange
}

// A queueChange says whether topics enter the deletion queue (Queued) or leave it (Deleted). Neither
// is set if the members are partitions or replicas.
type queueChange struct{ Queued, Deleted bool }

// HasTransitions reports whether there are members and they are partitions or replicas, not topics.
func (m *Members) HasTransitions() bool { return m.FirstMember.Edge != graph.Edge{} }

// add counts n members that have the same topic and broker as member.
func (m *Members) add(member graph.Transition, n int) {
	if m.Count == 0 {
		m.FirstMember = member
		m.Topic = member.Subject.Topic
	} else if m.Topic != member.Subject.Topic {
		m.Topic = ""
	}
	m.Count += n

	if member.Subject.Broker != model.NoBroker {
		m.Brokers = withBroker(m.Brokers, member.Subject.Broker)
	}
}

// memberOf returns the member that record r adds to a phase. ok is false unless r is a transition
// or a change to the deletion queue.
func memberOf(r *history.Record) (member graph.Transition, change queueChange, ok bool) {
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

// withBroker adds a broker to a sorted set and returns the updated set.
func withBroker(set []int32, id int32) []int32 {
	if i, found := slices.BinarySearch(set, id); !found {
		return slices.Insert(set, i, id)
	}
	return set
}
