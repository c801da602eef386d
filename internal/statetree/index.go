package statetree

import (
	"reflect"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
)

// An index caches the results that require traversing the whole cluster. It is immutable once Index
// has returned.
type index struct {
	now, before groupsByField
	tallies     []Tally
}

// Index traverses the whole tree to fill in the inspection's Changed and Index fields. The
// inspection's Now field must not be nil.
func Index(f *frame.Frame, in *frame.Inspection) {
	result := &index{}
	in.Changed = map[string][]string{}
	in.Index = result // set before calling New, which would otherwise call Index again
	x := indexer{Tree: New(f, in), counters: counterSet{byKind: map[changeKind]*counter{}}}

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

// allGroups computes the groups of every grouped field and returns them.
func (m *moment) allGroups() groupsByField {
	for _, f := range fields {
		if f.isGrouped() {
			m.groups(f)
		}
	}
	return m.cache.groups
}

// An indexer walks the whole tree in order and compares each row with its state before the last
// step. It records a changed row twice: in Tree.changedChildren, for navigation, and in the
// counters, for the tallies.
type indexer struct {
	*Tree
	counters counterSet
}

// visitMemory records the changes of a row of the in-memory state and of its descendants.
func (x *indexer) visitMemory(id ID) {
	// Grouped fields are marked along with their members, by markGroupsChanged.
	isTopic := id.Parent() == allTopics
	if id.inGroupedField() || (isTopic && x.sharesTopic(id.key())) {
		return
	}

	if change := x.compare(id); change != Unchanged {
		x.markChanged(id)
		x.counters.addRow(id, change, modifications(x.now.rowValues(id), x.before.rowValues(id)))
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

// sharesTopic reports whether a topic is certainly unchanged. Comparing pointers is enough, because
// frozen views share the topics that have not changed.
func (x *indexer) sharesTopic(name string) bool {
	return x.now.topic(name) == x.before.topic(name) && x.sameStatesUnknown(name)
}

// sameStatesUnknown reports whether both moments show the same states of a topic as unknown. If they
// don't, the topic's rows can change although its data hasn't.
func (x *indexer) sameStatesUnknown(topic string) bool {
	sameUncertainty := x.now.view.DoubtedDeletions.Has(topic) == x.before.view.DoubtedDeletions.Has(topic)
	return sameUncertainty && x.now.isDeletionUntracked(topic) == x.before.isDeletionUntracked(topic)
}

// visitPartition is like visitMemory for a partition and its replicas. It reads their data
// directly, because looking up each row takes seconds in a large cluster.
func (x *indexer) visitPartition(id ID) {
	s := id.Subject()
	before := x.before.listedPartition(s)
	now := x.now.listedPartition(s)
	sameStatesUnknown := x.sameStatesUnknown(s.Topic)
	if before == now && sameStatesUnknown {
		return
	}
	x.visitSubject(id, s, existence{before: isAssigned(before), now: isAssigned(now)})

	// Visit the replicas that exist at either moment.
	var brokers []int32
	for _, r := range slices.Concat(before.Replicas, now.Replicas) {
		brokers = append(brokers, r.Broker)
	}
	slices.Sort(brokers)
	for _, broker := range slices.Compact(brokers) {
		formerStatus, existed := before.Replica(broker)
		status, exists := now.Replica(broker)
		if formerStatus == status && existed == exists && sameStatesUnknown {
			continue
		}
		replica := model.Subject{Kind: model.ReplicaSubject, Topic: s.Topic, Partition: s.Partition, Broker: broker}
		x.visitSubject(id.child(text.Itoa(broker)), replica, existence{before: existed, now: exists})
	}
}

// listedPartition returns the partition s if it has a row, and an empty partition otherwise.
func (m *moment) listedPartition(s model.Subject) *model.Partition {
	if p := m.partition(s); !m.controllerInactive && m.knowsTopic(s.Topic) && isAssigned(p) {
		return p
	}
	return &model.Partition{}
}

// visitSubject records the change of one partition or replica, if there is any.
func (x *indexer) visitSubject(id ID, s model.Subject, exists existence) {
	change := exists.change()
	var modified values
	if exists.atBothMoments() {
		modified = modifications(x.now.subjectValues(s), x.before.subjectValues(s))
		if len(modified) > 0 {
			change = Modified
		}
	}
	if change == Unchanged {
		return
	}

	x.markChanged(id)
	x.markGroupsChanged(s, change)
	x.counters.addRow(id, change, modified)
}

// markChanged lists a row among its parent's changed children, and does the same for its ancestors.
func (x *indexer) markChanged(id ID) {
	for ; id != Root; id = id.Parent() {
		parent := string(id.Parent())
		siblings := x.changedChildren[parent]

		// Rows are visited in order, so a row that is already listed is the last one.
		if len(siblings) > 0 && siblings[len(siblings)-1] == string(id) {
			return
		}
		x.changedChildren[parent] = append(siblings, string(id))
	}
}

// markGroupsChanged marks the groups that a changed partition or replica has left and entered.
// Unlike other changed rows, groups don't have to be listed in tree order.
func (x *indexer) markGroupsChanged(s model.Subject, change Change) {
	for _, f := range fields {
		if !f.isGrouped() || f.memberKind != s.Kind {
			continue
		}

		var formerGroup, currentGroup Datum
		if change != Added {
			formerGroup = x.before.groupValue(f, s)
		}
		if change != Removed {
			currentGroup = x.now.groupValue(f, s)
		}

		// partitionLeadershipInfo also holds the ISR and the epochs, so one of its groups can
		// change even if the partition keeps its leader.
		moved := formerGroup != currentGroup
		updatedInPlace := !moved && f.id == leadershipInfo &&
			!reflect.DeepEqual(x.before.partition(s).Leadership, x.now.partition(s).Leadership)
		if !moved && !updatedInPlace {
			continue
		}

		for _, key := range []Datum{formerGroup, currentGroup} {
			if key.Applies() {
				x.changedChildren[string(f.id)] = addToSet(x.changedChildren[string(f.id)], string(f.id.child(key.text)))
			}
		}
	}
}

// visitZnodes records the changes of the znodes, in tree order.
func (x *indexer) visitZnodes() {
	paths := append(x.now.maskedZnodes.Touched(x.before.maskedZnodes), string(ZooKeeper))
	slices.SortFunc(paths, comparePaths)
	for _, path := range slices.Compact(paths) {
		if change := x.compare(ID(path)); change != Unchanged {
			x.markChanged(ID(path))
			x.counters.addZnode(ID(path), change)
		}
	}
}

// comparePaths compares znode paths by their order in the tree. A slash sorts before any other
// character, so that /a/b comes before /a.b.
func comparePaths(a, b string) int {
	for i := range min(len(a), len(b)) {
		switch {
		case a[i] == b[i]:
			continue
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
