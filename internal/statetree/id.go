package statetree

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"kstate/model"
)

// ID is the path of a row, and stays the same from moment to moment. That of a znode is its path without the chroot.
// The others look like Controller/allTopics/orders/0/3, which is the replica of orders-0 on broker 3.
type ID string

const (
	Root       ID = "" // is not shown
	Controller ID = "Controller"
	ZooKeeper  ID = "/"
)

// IDOf returns the row of a topic, partition, replica or broker, and otherwise that of the controller.
func IDOf(s model.Subject) ID {
	topic := Controller.child(allTopics).child(s.Topic)
	switch s.Kind {
	case model.TopicSubject:
		return topic
	case model.PartitionSubject:
		return topic.child(itoa(s.Partition))
	case model.ReplicaSubject:
		return topic.child(itoa(s.Partition)).child(itoa(s.Broker))
	case model.BrokerSubject:
		return Controller.child(liveBrokers).child(itoa(s.Broker))
	}
	return Controller
}

// IsZnode is false for the rows of the controller's memory.
func (id ID) IsZnode() bool { return strings.HasPrefix(string(id), "/") }

// Parent returns the row above.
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

// Depth is 0 for Controller and ZooKeeper.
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
	return &fields[fieldIndex(name)], below
}

// isMember reports whether a row only says that its subject is in a set. The subject's values are in another row.
func (id ID) isMember() bool {
	f, below := id.split()
	return below != "" && f.name != allTopics && f.name != liveBrokers
}

// Subject returns the topic, partition, replica or broker of a row of the memory. A znode has none.
func (id ID) Subject() model.Subject {
	f, rest := id.split()
	if rest == "" {
		return model.Subject{}
	}
	member, rest, hasPartition := strings.Cut(rest, "/")
	partition, broker, hasBroker := strings.Cut(rest, "/")
	s, _ := model.ParseSubject(f.kind, member)
	if hasPartition {
		s.Kind = model.PartitionSubject
		s.Partition = number(partition)
	}
	if hasBroker {
		s.Kind = model.ReplicaSubject
		s.Broker = number(broker)
	}
	return s
}

// Name is what a row is called below its parent.
func (id ID) Name() string {
	switch s := id.Subject(); {
	case id == ZooKeeper:
		return "ZooKeeper"
	case s.Kind == model.PartitionSubject:
		return s.Name()
	case s.Kind == model.ReplicaSubject:
		return "on broker " + id.key()
	case s.Kind == model.BrokerSubject:
		return "broker " + id.key()
	}
	return id.key()
}

// FullName is what a row is called outside the tree.
func (id ID) FullName() string {
	switch {
	case id.IsZnode() && id != ZooKeeper:
		return string(id)
	case id.isMember():
		return id.Name() + " in " + id.Parent().Name()
	case id.Subject().Kind == model.ReplicaSubject:
		return id.Parent().Name() + " " + id.Name()
	}
	return id.Name()
}

// compareKeys orders the children of a row.
func (id ID) compareKeys(a, b string) int {
	switch f := id.field(); {
	case id == Root:
		return slices.Index(tops, a) - slices.Index(tops, b)
	case id == Controller:
		return fieldIndex(a) - fieldIndex(b)
	case f == nil:
	case f.kind == model.BrokerSubject || id.Depth() > 1:
		return cmp.Compare(number(a), number(b))
	case f.kind == model.PartitionSubject:
		return partitionNamed(a).Compare(partitionNamed(b))
	}
	return strings.Compare(a, b)
}

var tops = []string{string(Controller), string(ZooKeeper)}

func itoa[N int | int32 | int64](n N) string { return strconv.FormatInt(int64(n), 10) }

// number and partitionNamed take keys that this package has made, so they cannot fail.
func number(key string) int32 {
	n, _ := strconv.Atoi(key)
	return int32(n)
}

func partitionNamed(key string) model.TopicPartition {
	tp, _ := model.ParseTopicPartition(key)
	return tp
}
