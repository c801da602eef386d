package source

import (
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A Scope selects which znodes to read, either those that a controller needs or all of Kafka's.
type Scope uint8

const (
	ScopeController Scope = iota // the znodes that a controller needs
	ScopeKafka                   // all of Kafka's znodes
)

// An Extent specifies the znodes that a snapshot must include. The snapshot may include others.
type Extent struct {
	Scope Scope

	// Topics, if set, selects the topics that are needed. The others may be left out of the
	// snapshot, and are then listed in Snapshot.Unread.
	Topics func(name string) bool
	// Outlines keeps the other topics in the snapshot, with their names and IDs but no partitions.
	Outlines bool
	// NoStates skips everything below the znodes of the selected topics.
	NoStates bool
}

// These extents include every topic.
var (
	ControllerZnodes = Extent{Scope: ScopeController}
	KafkaZnodes      = Extent{Scope: ScopeKafka}
)

// ForQueries widens e by what the brokers' responses are compared with. That is the partitions' states, and
// the offsets topic, whose leaders coordinate the consumer groups.
func (e Extent) ForQueries() Extent {
	e.NoStates = false
	if isNeeded := e.Topics; isNeeded != nil {
		e.Topics = func(topic string) bool { return isNeeded(topic) || topic == model.GroupMetadataTopic }
	}
	return e
}

// sampledTopics is how many unneeded topics are read anyway, to see which format the cluster writes.
const sampledTopics = 20

// isPartial reports whether e may leave out topics or partition states.
func (e Extent) isPartial() bool { return e.Topics != nil || e.NoStates }

func (e Extent) needsTopic(topic string) bool { return e.Topics == nil || e.Topics(topic) }

// walkOptions returns the options for a walk that reads e into snap.
func (e Extent) walkOptions(snap *state.Snapshot) zkwatch.WalkOptions {
	var walk zkwatch.WalkOptions
	if e.Scope == ScopeController {
		walk.Paths = zkwatch.DefaultPaths()
	}
	if e.isPartial() || e.Scope == ScopeKafka {
		walk.Reach = func(path string) zkwatch.Reach { return e.reach(snap, path) }
	}
	return walk
}

// reach decides how much to read of the subtree rooted at path. If path is a topic that e doesn't
// need, reach adds the topic to snap.Unread.
func (e Extent) reach(snap *state.Snapshot, path string) zkwatch.Reach {
	ref := znode.ParsePath(path)
	isTopic := ref.Kind == znode.TopicKind
	isTopicConfig := ref.Kind == znode.ConfigEntityKind && ref.Topic != ""

	switch {
	case e.Scope == ScopeKafka && znode.IsForeignRoot(path):
		return zkwatch.ReachNothing
	case isTopicConfig && !e.needsTopic(ref.Topic):
		return zkwatch.ReachNothing
	case isTopic && !e.needsTopic(ref.Topic):
		snap.Unread = append(snap.Unread, ref.Topic)
		if e.Outlines || len(snap.Unread) <= sampledTopics {
			return zkwatch.ReachZnode
		}
		return zkwatch.ReachNothing
	case isTopic && e.NoStates:
		return zkwatch.ReachZnode
	}
	return zkwatch.ReachSubtree
}

// leaveOut removes a topic from snap. It is used when the topic's partition states were not read
// and would otherwise appear to be missing. If e.Outlines is set, it keeps the topic and removes
// only its partitions.
func (e Extent) leaveOut(snap *state.Snapshot, topic string) {
	path := znode.TopicPath(topic)
	if !e.Outlines {
		snap.Znodes.Remove(path)
		return
	}

	node := snap.Znodes.Edit(path)
	if node == nil {
		return
	}
	assignment, present, err := znode.DecodeTopic(path, node.Data)
	if present && err == nil {
		node.Data = znode.EncodeTopic(znode.TopicAssignment{ID: assignment.ID})
	}
}
