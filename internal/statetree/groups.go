package statetree

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"kstate/model"
)

// A groupFunc returns the value that a partition or one of its replicas is grouped by, such as its
// state or leader.
type groupFunc func(m *moment, topic string, p *model.Partition, r model.ReplicaStatus) Datum

func byPartitionState(m *moment, topic string, p *model.Partition, _ model.ReplicaStatus) Datum {
	return m.state(topic, p.State.String())
}

func byReplicaState(m *moment, topic string, _ *model.Partition, r model.ReplicaStatus) Datum {
	return m.state(topic, r.State.String())
}

func byLeader(m *moment, _ string, p *model.Partition, _ model.ReplicaStatus) Datum {
	if !m.knowsLeadership(p) {
		return unknown
	}
	return brokerOrAbsent(p.Leader())
}

// worstFirst orders the keys of groups. Those of leaders follow, by number.
var worstFirst = []string{
	model.OfflinePartition.String(), model.ReplicaDeletionIneligible.String(), model.OfflineReplica.String(),
	absent.text, unknown.text,
	model.ReplicaDeletionStarted.String(), model.ReplicaDeletionSuccessful.String(),
	model.NonExistentPartition.String(), model.NonExistentReplica.String(),
	model.NewPartition.String(), model.NewReplica.String(),
	model.OnlinePartition.String(), model.OnlineReplica.String(),
}

func groupRank(key string) int {
	if i := slices.Index(worstFirst, key); i >= 0 {
		return math.MinInt32 + i
	}
	return int(parseNumber(key))
}

// A group represents the partitions or replicas that share a value, such as a state or leader. To
// save memory, it stores only their count and their topics.
type group struct {
	count  int
	topics []*model.Topic // by name
}

// A grouping maps a controller field and a value to the group of partitions or replicas that have
// that value. It covers only the fields that are displayed in groups, such as partitionStates.
type grouping map[*field]map[string]*group

// groups visits every partition, unless the inspection has brought the result.
func (m *moment) groups(f *field) map[string]*group {
	if m.grouping[f] != nil {
		return m.grouping[f]
	}
	groups := map[string]*group{}
	for t := range m.view.Topics() {
		for n, p := t.PartitionAfter(-1); p != nil; n, p = t.PartitionAfter(n) {
			for _, r := range unitsOf(p, f.kind) {
				key := f.groupOf(m, t.Name, p, r).text
				g := groups[key]
				if g == nil {
					g = &group{}
					groups[key] = g
				}
				if g.count == 0 || g.topics[len(g.topics)-1] != t {
					g.topics = append(g.topics, t)
				}
				g.count++
			}
		}
	}
	m.grouping[f] = groups
	return groups
}

// groupOf takes a partition or replica that exists.
func (m *moment) groupOf(f *field, s model.Subject) Datum {
	p := m.partition(s)
	r, _ := p.Replica(s.Broker)
	return f.groupOf(m, s.Topic, p, r)
}

var wholePartition = make([]model.ReplicaStatus, 1)

// unitsOf lets one loop serve both kinds: it returns a partition's replicas, or one element for the partition itself.
func unitsOf(p *model.Partition, kind model.SubjectKind) []model.ReplicaStatus {
	if kind == model.ReplicaSubject {
		return p.Replicas
	}
	return wholePartition
}

func (m *moment) groupKeys(f *field) Children {
	return keyList{f.id, slices.SortedFunc(maps.Keys(m.groups(f)), f.id.compareKeys)}
}

func (m *moment) groupMembers(f *field, key string) Children {
	includes := func(topic string, p *model.Partition, r model.ReplicaStatus) bool {
		return f.groupOf(m, topic, p, r).text == key
	}
	return selection{cmp.Or(m.groups(f)[key], &group{}), f.kind, includes}
}

// groupSize does not call a group empty while some values are unknown.
func (m *moment) groupSize(id ID) Datum {
	n := m.children(id).Len()
	if n == 0 && (m.mayLackPartitions() || m.has(id.Parent().child(unknown.text)) || m.whyUnknown(id.field()) != "") {
		return unknown
	}
	return numberOf(n)
}

// awaitedReplicas are those that a topic's deletion has yet to delete. An observer knows that only of offline ones.
func (m *moment) awaitedReplicas(topic string) Children {
	if !m.knowsTopic(topic) || !m.view.IsQueued(topic) {
		return NoChildren
	}
	skipped := model.ReplicaDeletionSuccessful
	if m.hidesStates(topic) {
		skipped = model.OnlineReplica
	}
	isAwaited := func(_ string, _ *model.Partition, r model.ReplicaStatus) bool {
		return r.State != skipped && r.State != model.NoReplicaState
	}
	t := m.topic(topic)
	awaited := &group{count: replicaCount(t) - t.ReplicaCounts[skipped], topics: []*model.Topic{t}}
	return selection{awaited, model.ReplicaSubject, isAwaited}
}

func replicaCount(t *model.Topic) (all int) {
	for _, n := range t.ReplicaCounts {
		all += n
	}
	return all
}

// A selection implements Children for the members of a group. Keys have the form orders-0 for a
// partition and orders-0@3 for a replica.
type selection struct {
	*group
	kind     model.SubjectKind
	includes func(topic string, p *model.Partition, r model.ReplicaStatus) bool
}

func (c selection) Len() int { return c.count }

func (c selection) search(topic string) (i int, found bool) {
	return slices.BinarySearchFunc(c.topics, topic, func(t *model.Topic, name string) int { return strings.Compare(t.Name, name) })
}

func (c selection) Has(key string) bool {
	s := parseSubject(c.kind, key)
	i, found := c.search(s.Topic)
	if !found {
		return false
	}
	p := c.topics[i].Partition(s.Partition)
	isMember := func(r model.ReplicaStatus) bool { return r.Broker == s.Broker && c.includes(s.Topic, p, r) }
	return isAssigned(p) && slices.ContainsFunc(unitsOf(p, c.kind), isMember)
}

func (c selection) Next(key string, d Direction) string {
	from := parseSubject(c.kind, key)
	i, found := c.search(from.Topic)
	if d == Up && key == "" {
		i = len(c.topics) - 1
	} else if d == Up && !found {
		i--
	}
	for ; i >= 0 && i < len(c.topics); i += int(d) {
		if next := c.nextInTopic(c.topics[i], from, d); next != "" {
			return next
		}
	}
	return ""
}

func (c selection) nextInTopic(t *model.Topic, from model.Subject, d Direction) string {
	next, start := partitionsTowards(t, d)
	if t.Name == from.Topic {
		start = from.Partition - int32(d) // it may have more replicas
	}
	for n, p := next(start); p != nil; n, p = next(n) {
		for r := range inDirection(unitsOf(p, c.kind), d) {
			s := model.Subject{Kind: c.kind, Topic: t.Name, Partition: n, Broker: r.Broker}
			isBeyond := t.Name != from.Topic || compareSubjects(s, from) == int(d)
			if isBeyond && c.includes(t.Name, p, r) {
				return s.Name()
			}
		}
	}
	return ""
}
