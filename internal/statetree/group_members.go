package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

// A selection implements Children for the members of a group, such as the partitions that are
// offline. Keys have the form orders-0 for a partition and orders-0@3 for a replica.
//
// A group stores only the topics that have members in it, so a selection finds the members by
// scanning those topics' partitions or replicas and testing each with includes.
type selection struct {
	*group
	kind     model.SubjectKind
	includes func(topic string, p *model.Partition, r model.ReplicaStatus) bool
}

func (c selection) Len() int { return c.count }

func (c selection) topicIndex(topic string) (i int, found bool) {
	return slices.BinarySearchFunc(c.topics, topic, func(t *model.Topic, name string) int {
		return strings.Compare(t.Name, name)
	})
}

func (c selection) Has(key string) bool {
	s := parseSubject(c.kind, key)
	i, found := c.topicIndex(s.Topic)
	if !found {
		return false
	}
	p := c.topics[i].Partition(s.Partition)
	isMember := func(r model.ReplicaStatus) bool { return r.Broker == s.Broker && c.includes(s.Topic, p, r) }
	return isAssigned(p) && slices.ContainsFunc(unitsOf(p, c.kind), isMember)
}

func (c selection) Next(key string, d Direction) string {
	from := parseSubject(c.kind, key)

	// Start with the key's own topic or, if the group doesn't have it, the next one in direction d.
	i, found := c.topicIndex(from.Topic)
	if d == Up && key == noKey {
		i = len(c.topics) - 1
	} else if d == Up && !found {
		i--
	}

	for ; i >= 0 && i < len(c.topics); i += int(d) {
		if next := c.nextInTopic(c.topics[i], from, d); next != noKey {
			return next
		}
	}
	return noKey
}

// nextInTopic returns the key of t's nearest member after from in direction d, or noKey.
func (c selection) nextInTopic(t *model.Topic, from model.Subject, d Direction) string {
	isSameTopic := t.Name == from.Topic
	start := beforeFirstPartition(d)
	if isSameTopic {
		// Step back by one to include from's own partition, which may have further replicas.
		start = from.Partition - int32(d)
	}

	for n, p := nextPartition(t, start, d); p != nil; n, p = nextPartition(t, n, d) {
		for r := range inDirection(unitsOf(p, c.kind), d) {
			s := model.Subject{Kind: c.kind, Topic: t.Name, Partition: n, Broker: r.Broker}
			isBeyond := !isSameTopic || d.isForward(compareSubjects(s, from))
			if isBeyond && c.includes(t.Name, p, r) {
				return s.Name()
			}
		}
	}
	return noKey
}
