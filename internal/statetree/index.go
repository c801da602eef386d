package statetree

import (
	"reflect"
	"slices"

	"kstate/model"
)

// An index caches the results that require traversing the whole cluster. It is immutable once Index
// has returned.
type index struct {
	now, before grouping
	tallies     []Tally
}

// Index traverses the whole tree to fill in the inspection's Changed and Index fields. The
// inspection's Now field must not be nil.
func Index(f *model.Frame, in *model.Inspection) {
	result := &index{}
	in.Changed = map[string][]string{}
	in.Index = result
	x := indexer{Tree: New(f, in), counters: counters{byKind: map[changeKind]*counter{}}}
	result.now = x.now.allGroups()
	if x.before == nil {
		return
	}
	result.before = x.before.allGroups()
	x.visitMemory(Controller)
	if x.IsCompared(ZooKeeper) {
		x.visitZnodes()
	}
	result.tallies = x.counters.tallies()
}

func (m *moment) allGroups() grouping {
	for _, f := range fields {
		if f.groupOf != nil {
			m.groups(f)
		}
	}
	return m.grouping
}

// An indexer walks the whole tree in order and collects its changes.
type indexer struct {
	*Tree
	counters counters
}

// markChanged adds a changed row to its parent's, and so on upwards.
func (x *indexer) markChanged(id ID) {
	for ; id != Root; id = id.Parent() {
		siblings := x.changed[string(id.Parent())]
		if len(siblings) > 0 && siblings[len(siblings)-1] == string(id) {
			return
		}
		x.changed[string(id.Parent())] = append(siblings, string(id))
	}
}

func (x *indexer) visitMemory(id ID) {
	isTopic := id.Parent() == allTopics
	if id.isGrouped() || (isTopic && x.sharesTopic(id.key())) {
		return
	}
	if change := x.compare(id); change != Unchanged {
		x.markChanged(id)
		x.counters.addRow(id, change, modifications(x.now.values(id), x.before.values(id)))
	}
	if !id.hasOwnChildren() {
		return
	}
	for child := range x.Children(id) {
		if isTopic {
			x.visitPartition(child)
		} else {
			x.visitMemory(child)
		}
	}
}

// sharesTopic reports whether a topic is certainly unchanged. Frozen views share what has not changed.
func (x *indexer) sharesTopic(name string) bool {
	return x.now.topic(name) == x.before.topic(name) && x.showsStatesAlike(name)
}

func (x *indexer) showsStatesAlike(topic string) bool {
	sameDoubt := x.now.view.DoubtedDeletions.Has(topic) == x.before.view.DoubtedDeletions.Has(topic)
	return sameDoubt && x.now.hidesStates(topic) == x.before.hidesStates(topic)
}

// visitPartition does the work of visitMemory without looking up each row, which takes seconds in a large cluster.
func (x *indexer) visitPartition(id ID) {
	s := id.Subject()
	before := x.before.listedPartition(s)
	now := x.now.listedPartition(s)
	alike := x.showsStatesAlike(s.Topic)
	if before == now && alike {
		return
	}
	x.visitSubject(id, s, isAssigned(before), isAssigned(now))
	var brokers []int32
	for _, r := range slices.Concat(before.Replicas, now.Replicas) {
		brokers = append(brokers, r.Broker)
	}
	slices.Sort(brokers)
	s.Kind = model.ReplicaSubject
	for _, s.Broker = range slices.Compact(brokers) {
		former, existed := before.Replica(s.Broker)
		status, exists := now.Replica(s.Broker)
		if former != status || existed != exists || !alike {
			x.visitSubject(id.child(itoa(s.Broker)), s, existed, exists)
		}
	}
}

// listedPartition is empty unless the partition has a row.
func (m *moment) listedPartition(s model.Subject) *model.Partition {
	if p := m.partition(s); !m.noState && m.knowsTopic(s.Topic) && isAssigned(p) {
		return p
	}
	return &model.Partition{}
}

func (x *indexer) visitSubject(id ID, s model.Subject, existed, exists bool) {
	var modified values
	change := changeOf(existed, exists, func() bool {
		modified = modifications(x.now.subjectValues(s), x.before.subjectValues(s))
		return len(modified) == 0
	})
	if change != Unchanged {
		x.markChanged(id)
		x.markGroupsChanged(s, change)
		x.counters.addRow(id, change, modified)
	}
}

// markGroupsChanged notes the groups that a changed partition or replica has left and entered. Their order does not matter.
func (x *indexer) markGroupsChanged(s model.Subject, change Change) {
	for _, f := range fields {
		if f.groupOf == nil || f.kind != s.Kind {
			continue
		}
		var left, entered Datum
		if change != Added {
			left = x.before.groupOf(f, s)
		}
		if change != Removed {
			entered = x.now.groupOf(f, s)
		}
		hasNewLeadership := f.id == leadershipInfo && left == entered &&
			!reflect.DeepEqual(x.before.partition(s).Leadership, x.now.partition(s).Leadership)
		for _, key := range []Datum{left, entered} {
			if key.Applies() && (left != entered || hasNewLeadership) {
				x.changed[string(f.id)] = addToSet(x.changed[string(f.id)], string(f.id.child(key.text)))
			}
		}
	}
}

func (x *indexer) visitZnodes() {
	paths := append(x.now.znodes.Touched(x.before.znodes), string(ZooKeeper))
	slices.SortFunc(paths, comparePaths)
	for _, path := range slices.Compact(paths) {
		if change := x.compare(ID(path)); change != Unchanged {
			x.markChanged(ID(path))
			x.counters.addZnode(ID(path), change)
		}
	}
}

// comparePaths has the order of the tree, in which /a/b comes before /a.b.
func comparePaths(a, b string) int {
	for i := range min(len(a), len(b)) {
		switch {
		case a[i] == b[i]:
		case a[i] == '/':
			return -1
		case b[i] == '/':
			return 1
		default:
			return int(a[i]) - int(b[i])
		}
	}
	return len(a) - len(b)
}
