package statetree

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"kstate/model"
)

// Three of the controller's variables map every partition or replica to a value: partitionStates,
// replicaStates and partitionLeadershipInfo. The tree shows them grouped by that value, with one row
// for each group and the members below it. A group's key is the text of its value.

// noLeaderKey is the key of the group of partitions that have no leader.
var noLeaderKey = absent.text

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
	return m.leader(p)
}

// leader returns the ID of a partition's leader, which may be absent or unknown.
func (m *moment) leader(p *model.Partition) Datum {
	if !m.knowsLeadership(p) {
		return unknown
	}
	return brokerOrAbsent(p.Leader())
}

// worstFirst lists the keys of groups in the order of the tree, except for the IDs of leaders.
var worstFirst = []string{
	model.OfflinePartition.String(), model.ReplicaDeletionIneligible.String(), model.OfflineReplica.String(),
	absent.text, unknown.text,
	model.ReplicaDeletionStarted.String(), model.ReplicaDeletionSuccessful.String(),
	model.NonExistentPartition.String(), model.NonExistentReplica.String(),
	model.NewPartition.String(), model.NewReplica.String(),
	model.OnlinePartition.String(), model.OnlineReplica.String(),
}

// groupRank returns a number by which groups are sorted. The keys in worstFirst get very low ranks,
// so that they come before the leaders, whose rank is their broker ID.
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
	topics []*model.Topic // sorted by name
}

// addMember counts a partition or replica of t. Topics must be added in order of their names.
func (g *group) addMember(t *model.Topic) {
	if g.count == 0 || g.topics[len(g.topics)-1] != t {
		g.topics = append(g.topics, t)
	}
	g.count++
}

// A groupsByField holds the groups of the grouped fields, by field and then by the group's key.
type groupsByField map[*field]map[string]*group

// groups returns a field's groups by key, and caches them. It has to visit every partition unless
// the result is already cached or came with the index.
func (m *moment) groups(f *field) map[string]*group {
	if cached := m.cache.groups[f]; cached != nil {
		return cached
	}

	groups := map[string]*group{}
	for t := range m.view.Topics() {
		for n, p := t.PartitionAfter(beforeFirstPartition(Down)); p != nil; n, p = t.PartitionAfter(n) {
			for _, r := range unitsOf(p, f.memberKind) {
				key := f.groupBy(m, t.Name, p, r).text
				g := groups[key]
				if g == nil {
					g = &group{}
					groups[key] = g
				}
				g.addMember(t)
			}
		}
	}
	m.cache.groups[f] = groups
	return groups
}

// groupValue returns the value by which f groups a partition or replica, which must exist.
func (m *moment) groupValue(f *field, s model.Subject) Datum {
	p := m.partition(s)
	r, _ := p.Replica(s.Broker)
	return f.groupBy(m, s.Topic, p, r)
}

// wholePartition holds a single placeholder that stands for a partition itself.
var wholePartition = make([]model.ReplicaStatus, 1)

// unitsOf returns what a partition contributes to groups of the given kind: its replicas, or one
// placeholder for itself. This lets the same loops serve groups of replicas and of partitions.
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
		return f.groupBy(m, topic, p, r).text == key
	}
	return selection{group: cmp.Or(m.groups(f)[key], &group{}), kind: f.memberKind, includes: includes}
}

// groupSize returns the number of a group's members. The size of an empty group is unknown if it
// could have members that kstate can't see.
func (m *moment) groupSize(id ID) Datum {
	size := m.children(id).Len()
	if size > 0 {
		return numberOf(size)
	}

	unknownGroup := id.Parent().child(unknown.text)
	if m.mayLackPartitions() || m.has(unknownGroup) || m.whyUnknown(id.field()) != "" {
		return unknown
	}
	return numberOf(0)
}

// awaitedReplicas returns the replicas that a topic's deletion has yet to delete.
func (m *moment) awaitedReplicas(topic string) Children {
	if !m.knowsTopic(topic) || !m.view.IsQueued(topic) {
		return NoChildren
	}

	// If the deletion's progress is unknown, an online replica may have been deleted already. Only
	// the offline ones are certain to remain.
	skipped := model.ReplicaDeletionSuccessful
	if m.isDeletionUntracked(topic) {
		skipped = model.OnlineReplica
	}

	isAwaited := func(_ string, _ *model.Partition, r model.ReplicaStatus) bool {
		return r.State != skipped && r.State != model.NoReplicaState
	}
	t := m.topic(topic)
	awaited := &group{count: replicaCount(t) - t.ReplicaCounts[skipped], topics: []*model.Topic{t}}
	return selection{group: awaited, kind: model.ReplicaSubject, includes: isAwaited}
}

func replicaCount(t *model.Topic) (all int) {
	for _, n := range t.ReplicaCounts {
		all += n
	}
	return all
}

// A selection implements Children for the members of a group. Keys have the form orders-0 for a
// partition and orders-0@3 for a replica. A group doesn't store its members, so a selection finds
// them by scanning the group's topics with includes.
type selection struct {
	*group
	kind     model.SubjectKind
	includes func(topic string, p *model.Partition, r model.ReplicaStatus) bool
}

func (c selection) Len() int { return c.count }

func (c selection) search(topic string) (i int, found bool) {
	return slices.BinarySearchFunc(c.topics, topic, func(t *model.Topic, name string) int {
		return strings.Compare(t.Name, name)
	})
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

	// Start with the key's own topic or, if the group doesn't have it, the next one in direction d.
	i, found := c.search(from.Topic)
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
