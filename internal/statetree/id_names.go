package statetree

import (
	"kstate/internal/util/text"
	"kstate/model"
)

// This file derives a row's display names from its ID alone.

// Name returns the row's label in the tree, which doesn't repeat its parent's name. For list
// entries such as queued events, [Tree.Name] is more descriptive.
func (id ID) Name() string {
	s := id.Subject()
	switch {
	case id == ZooKeeper:
		return "ZooKeeper"
	case id.kind() == entryRow:
		return "entry " + text.Itoa(parseNumber(id.key())+1)
	case id.Parent() == leadershipInfo:
		return leaderName(id.key())
	case s.Kind == model.BrokerSubject:
		return "broker " + id.key()
	case s.Kind != model.ReplicaSubject:
		return id.key()
	}

	// A replica's name includes the topic and the partition unless the rows above it show them.
	switch {
	case id.inGroupedField():
		return id.FullName()
	case id.kind() == aliasRow:
		return text.Itoa(s.Partition) + " on broker " + text.Itoa(s.Broker)
	}
	return "broker " + id.key()
}

// leaderName returns the name of the group of partitionLeadershipInfo that has the given key.
func leaderName(key string) string {
	if key == noLeaderKey {
		return "no leader"
	}
	return "leader " + key
}

// FullName returns a name for the row that makes sense outside the tree, such as "orders-0 on broker 3".
func (id ID) FullName() string {
	s := id.Subject()
	switch {
	case id.IsZnode() && id != ZooKeeper:
		return string(id)
	case id.kind() == memberRow:
		return id.Name() + " in " + id.Parent().Name()
	case s.Kind == model.PartitionSubject:
		return s.Name()
	case s.Kind == model.ReplicaSubject:
		return model.TP(s.Topic, s.Partition).String() + " on broker " + text.Itoa(s.Broker)
	}
	return id.Name()
}
