package statetree

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
)

// An ID identifies a row by its path and is stable across snapshots. A znode's ID is its path
// without the chroot. Other IDs start with Controller. For example, Controller/allTopics/orders/0/3
// is the replica of orders-0 on broker 3. The last element of a path is the row's key.
//
// The shape of an ID determines the row's kind:
//
//	/brokers/ids/1                                       znodeRow
//	Controller                                           controllerRow
//	Controller/allTopics                                 fieldRow
//	Controller/allTopics/orders/0                        subjectRow
//	Controller/topicsToBeDeleted/orders                  memberRow
//	Controller/topicsToBeDeleted/orders/orders-0@3       aliasRow
//	Controller/partitionStates/OnlinePartition           groupRow
//	Controller/partitionStates/OnlinePartition/orders-0  aliasRow
//	Controller/event queue/0                             entryRow
type ID string

const (
	Root       ID = "" // the invisible parent of the top-level rows; also returned for "no row"
	Controller ID = "Controller"
	ZooKeeper  ID = "/"
)

// topLevelKeys are the keys of Root's children, in order.
var topLevelKeys = []string{string(Controller), string(ZooKeeper)}

// IDOf returns the ID of the row for a topic, partition, replica or broker. For any other subject,
// it returns Controller.
func IDOf(s model.Subject) ID {
	topic := allTopics.child(s.Topic)
	switch s.Kind {
	case model.TopicSubject:
		return topic
	case model.PartitionSubject:
		return topic.child(text.Itoa(s.Partition))
	case model.ReplicaSubject:
		return topic.child(text.Itoa(s.Partition)).child(text.Itoa(s.Broker))
	case model.BrokerSubject:
		return liveBrokers.child(text.Itoa(s.Broker))
	}
	return Controller
}

// IsZnode reports whether the row is a znode rather than part of the controller's in-memory state.
func (id ID) IsZnode() bool { return strings.HasPrefix(string(id), "/") }

// Parent returns the ID of the row's parent, or Root for a top-level row.
func (id ID) Parent() ID {
	lastSlash := strings.LastIndexByte(string(id), '/')
	switch {
	case lastSlash < 0 || id == ZooKeeper:
		return Root
	case lastSlash == 0:
		return ZooKeeper
	default:
		return id[:lastSlash]
	}
}

// Depth returns the row's nesting level, which is 0 for the top-level rows Controller and ZooKeeper.
func (id ID) Depth() int {
	if id == ZooKeeper {
		return 0
	}
	return strings.Count(string(id), "/")
}

// key returns the last element of the path, which distinguishes a row from its siblings.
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

// field returns the controller's field that a row shows or belongs to, or nil if there is none.
func (id ID) field() *field {
	f, _ := id.split()
	return f
}

// split returns the row's field and the rest of its path. For Controller/allTopics/orders/0, these
// are the field allTopics and "orders/0".
func (id ID) split() (f *field, below string) {
	rest, ok := strings.CutPrefix(string(id), string(Controller)+"/")
	if !ok {
		return nil, ""
	}
	name, below, _ := strings.Cut(rest, "/")
	return fields[fieldIndex(name)], below
}

// A rowKind classifies a row by what it represents. See ID for examples. A subject is a broker,
// topic, partition or replica.
type rowKind uint8

const (
	znodeRow      rowKind = iota
	controllerRow         // Controller, and also Root
	fieldRow              // a variable of the controller
	subjectRow            // a subject's own row, below liveBrokers or allTopics
	memberRow             // a subject's membership in any other set
	groupRow              // the partitions or replicas that share a state or leader
	aliasRow              // a repetition of a subjectRow, below a group or a queued topic
	entryRow              // an entry of a listing
)

func (id ID) kind() rowKind {
	f, below := id.split()
	switch {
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
	case f.isGrouped():
		return groupRow
	case f.isList():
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

// inGroupedField reports whether a row is a grouped field, such as partitionStates, or lies below one.
// Such a field only rearranges the partitions or replicas below allTopics.
func (id ID) inGroupedField() bool {
	f := id.field()
	return f != nil && f.isGrouped()
}

// hasOwnChildren reports whether a row's children are neither aliases nor list entries. Only such
// children are compared with those that the row had before the last step.
func (id ID) hasOwnChildren() bool {
	switch id.kind() {
	case fieldRow:
		return !id.field().isList()
	case memberRow, groupRow:
		return false
	}
	return true
}

// Original returns the ID of the row that an alias repeats, or id itself if it is not an alias. For
// example, a partition under allTopics is repeated under its state.
func (id ID) Original() ID {
	if id.kind() == aliasRow {
		return IDOf(id.Subject())
	}
	return id
}

// Subject returns the topic, partition, replica or broker that the row describes. It returns the
// zero Subject for other rows, including znodes.
func (id ID) Subject() model.Subject {
	f, below := id.split()
	if below == "" || f.isList() {
		return model.Subject{}
	}

	first, rest, hasRest := strings.Cut(below, "/")
	switch {
	case f.isGrouped(): // GROUP or GROUP/SUBJECT
		return parseSubject(f.memberKind, rest)
	case !hasRest: // SUBJECT
		return parseSubject(f.memberKind, first)
	case f.id != allTopics: // QUEUED_TOPIC/REPLICA
		return parseSubject(model.ReplicaSubject, rest)
	}

	// The path below allTopics is TOPIC/PARTITION or TOPIC/PARTITION/BROKER.
	partition, broker, hasBroker := strings.Cut(rest, "/")
	s := model.PartitionAsSubject(model.TP(first, parseNumber(partition)))
	if hasBroker {
		s.Kind = model.ReplicaSubject
		s.Broker = parseNumber(broker)
	}
	return s
}

// compareKeys compares the keys of two of a row's children by their order in the tree.
func (id ID) compareKeys(a, b string) int {
	f := id.field()
	switch {
	case id == Root:
		return slices.Index(topLevelKeys, a) - slices.Index(topLevelKeys, b)
	case id == Controller:
		return fieldIndex(a) - fieldIndex(b)
	case f == nil: // a znode
		return strings.Compare(a, b)
	case f.isList(), id == liveBrokers:
		return cmp.Compare(parseNumber(a), parseNumber(b))
	case f.isGrouped() && id == f.id:
		return cmp.Compare(groupRank(a), groupRank(b))
	}
	return compareSubjects(id.child(a).Subject(), id.child(b).Subject())
}

func compareSubjects(a, b model.Subject) int {
	return cmp.Or(
		strings.Compare(a.Topic, b.Topic),
		cmp.Compare(a.Partition, b.Partition),
		cmp.Compare(a.Broker, b.Broker),
	)
}

// parseNumber, parsePartition and parseSubject parse keys that this package has made, so they ignore
// errors. An empty key yields the zero value.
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
