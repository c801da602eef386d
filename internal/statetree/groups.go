package statetree

import (
	"maps"
	"math"
	"slices"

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
	g := m.groups(f)[key]
	if g == nil {
		g = &group{}
	}
	return selection{group: g, kind: f.memberKind, includes: includes}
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
