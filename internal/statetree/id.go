package statetree

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// An ID identifies a row by its path and is stable across snapshots. A znode's ID is its path
// without the chroot. Other IDs start with Controller. For example, Controller/allTopics/orders/0/3
// is the replica of orders-0 on broker 3.
type ID string

const (
	Root       ID = "" // is not shown
	Controller ID = "Controller"
	ZooKeeper  ID = "/"
)

// IDOf returns the ID of the row for a topic, partition, replica or broker. For any other subject,
// it returns Controller.
func IDOf(s model.Subject) ID {
	topic := allTopics.child(s.Topic)
	switch s.Kind {
	case model.TopicSubject:
		return topic
	case model.PartitionSubject:
		return topic.child(itoa(s.Partition))
	case model.ReplicaSubject:
		return topic.child(itoa(s.Partition)).child(itoa(s.Broker))
	case model.BrokerSubject:
		return liveBrokers.child(itoa(s.Broker))
	}
	return Controller
}

// IsZnode reports whether the row is a znode rather than part of the controller's in-memory state.
func (id ID) IsZnode() bool { return strings.HasPrefix(string(id), "/") }

// Parent returns the ID of the row's parent, or Root for a top-level row.
func (id ID) Parent() ID {
	switch i := strings.LastIndexByte(string(id), '/'); {
	case i < 0 || id == ZooKeeper:
		return Root
	case i == 0:
		return ZooKeeper
	default:
		return id[:i]
	}
}

// Depth returns the row's nesting level, which is 0 for the top-level rows Controller and ZooKeeper.
func (id ID) Depth() int {
	if id == ZooKeeper {
		return 0
	}
	return strings.Count(string(id), "/")
}

// key tells a row from its siblings.
func (id ID) key() string {
	if id == ZooKeeper {
		return string(id)
	}
	return string(id[strings.LastIndexByte(string(id), '/')+1:])
}

func (id ID) child(key string) ID {
	if id == Root || id == ZooKeeper {
		return id + ID(key)
	}
	return id + "/" + ID(key)
}

// field returns the controller's field that a row is, or is below; nil if there is none.
func (id ID) field() *field {
	f, _ := id.split()
	return f
}

// split returns that field, and the path below it.
func (id ID) split() (f *field, below string) {
	rest, ok := strings.CutPrefix(string(id), string(Controller)+"/")
	if !ok {
		return nil, ""
	}
	name, below, _ := strings.Cut(rest, "/")
	return fields[fieldIndex(name)], below
}

// A rowKind classifies a row by what it represents.
type rowKind uint8

const (
	znodeRow      rowKind = iota
	controllerRow         // also Root
	fieldRow
	subjectRow // a broker of liveBrokers, or anything below allTopics. Each subject has one
	memberRow  // says that its subject is in a set
	groupRow   // has the partitions or replicas with one value
	aliasRow   // repeats a subjectRow below a group or a queued topic
	entryRow   // of a listing
)

func (id ID) kind() rowKind {
	switch f, below := id.split(); {
	case id.IsZnode():
		return znodeRow
	case f == nil:
		return controllerRow
	case below == "":
		return fieldRow
	case f.id == allTopics, f.id == liveBrokers:
		return subjectRow
	case strings.Contains(below, "/"):
		return aliasRow
	case f.groupOf != nil:
		return groupRow
	case f.list != nil:
		return entryRow
	}
	return memberRow
}

// IsGroup reports whether the row is a group of partitions or replicas that share a value, such as
// a state. A group that doesn't exist is treated as empty.
func (id ID) IsGroup() bool { return id.kind() == groupRow }

// IsMember reports whether the row represents membership in a set, such as a topic under
// topicsToBeDeleted.
func (id ID) IsMember() bool { return id.kind() == memberRow }

// isGrouped reports whether a row is in a field that only regroups those below allTopics.
func (id ID) isGrouped() bool {
	f := id.field()
	return f != nil && f.groupOf != nil
}

// hasOwnChildren is false if a row's children are aliases or entries. Those are never compared as its children.
func (id ID) hasOwnChildren() bool {
	switch id.kind() {
	case fieldRow:
		return id.field().list == nil
	case memberRow, groupRow:
		return false
	}
	return true
}

// Original returns the ID of the row that id is an alias for, or id itself if it is not an alias. An alias is
// a row that repeats another row. For example, a partition is listed again under its state.
func (id ID) Original() ID {
	if id.kind() == aliasRow {
		return IDOf(id.Subject())
	}
	return id
}

// Subject returns the topic, partition, replica or broker that the row describes. It returns the
// zero Subject for other rows, including znodes.
func (id ID) Subject() model.Subject {
	f, rest := id.split()
	if rest == "" || f.list != nil {
		return model.Subject{}
	}
	member, rest, isDeeper := strings.Cut(rest, "/")
	switch {
	case f.groupOf != nil:
		return parseSubject(f.kind, rest)
	case !isDeeper:
		return parseSubject(f.kind, member)
	case f.id != allTopics:
		return parseSubject(model.ReplicaSubject, rest)
	}
	partition, broker, hasBroker := strings.Cut(rest, "/")
	s := model.PartitionAsSubject(model.TP(member, parseNumber(partition)))
	if hasBroker {
		s.Kind = model.ReplicaSubject
		s.Broker = parseNumber(broker)
	}
	return s
}

// Name returns the row's label in the tree, which doesn't repeat its parent's name. For list
// entries such as queued events, [Tree.Name] is more descriptive.
func (id ID) Name() string {
	switch s := id.Subject(); {
	case id == ZooKeeper:
		return "ZooKeeper"
	case id.kind() == entryRow:
		return "entry " + itoa(parseNumber(id.key())+1)
	case id.Parent() == leadershipInfo:
		return leaderName(id.key())
	case s.Kind == model.BrokerSubject:
		return "broker " + id.key()
	case s.Kind != model.ReplicaSubject:
		return id.key()
	case id.isGrouped():
		return id.FullName()
	case id.kind() == aliasRow:
		return itoa(s.Partition) + " on broker " + itoa(s.Broker)
	}
	return "broker " + id.key()
}

// leaderName takes the key of a group of partitionLeadershipInfo.
func leaderName(key string) string {
	if key == absent.text {
		return "no leader"
	}
	return "leader " + key
}

// FullName returns a name for the row that makes sense outside the tree, such as "orders-0 on broker 3".
func (id ID) FullName() string {
	s := id.Subject()
	switch kind := id.kind(); {
	case id.IsZnode() && id != ZooKeeper:
		return string(id)
	case kind == memberRow:
		return id.Name() + " in " + id.Parent().Name()
	case s.Kind == model.PartitionSubject:
		return s.Name()
	case s.Kind == model.ReplicaSubject:
		return model.TP(s.Topic, s.Partition).String() + " on broker " + itoa(s.Broker)
	}
	return id.Name()
}

// compareKeys orders the children of a row.
func (id ID) compareKeys(a, b string) int {
	switch f := id.field(); {
	case id == Root:
		return slices.Index(topLevelKeys, a) - slices.Index(topLevelKeys, b)
	case id == Controller:
		return fieldIndex(a) - fieldIndex(b)
	case f == nil:
		return strings.Compare(a, b)
	case f.list != nil, id == liveBrokers:
		return cmp.Compare(parseNumber(a), parseNumber(b))
	case f.groupOf != nil && id == f.id:
		return cmp.Compare(groupRank(a), groupRank(b))
	}
	return compareSubjects(id.child(a).Subject(), id.child(b).Subject())
}

func compareSubjects(a, b model.Subject) int {
	return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Broker, b.Broker))
}

var topLevelKeys = []string{string(Controller), string(ZooKeeper)}

func itoa[N int | int32 | int64](n N) string { return strconv.FormatInt(int64(n), 10) }

// number, parsePartition and parseSubject take keys that this package has made, so they cannot fail.
func parseNumber(key string) int32 {
	n, _ := strconv.Atoi(key)
	return int32(n)
}

func parsePartition(key string) model.TopicPartition {
	tp, _ := model.ParseTopicPartition(key)
	return tp
}

func parseSubject(kind model.SubjectKind, key string) (s model.Subject) {
	if key != "" {
		s, _ = model.ParseSubject(kind, key)
	}
	return s
}
