package source

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/zkwatch"
)

// A Scope selects which znodes to read, from just those that a controller needs to the whole tree.
type Scope uint8

const (
	ScopeController Scope = iota // the znodes that a controller needs
	ScopeKafka                   // all of Kafka's znodes
	ScopeAll                     // also the znodes of other programs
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
	AllZnodes        = Extent{Scope: ScopeAll}
)

// sampledTopics is how many unneeded topics are read anyway, to see which format the cluster writes.
const sampledTopics = 20

// ReadSnapshot reads the znodes of a live cluster, without their ACLs. The znodes are consistent
// with each other, except for those in Snapshot.UnstablePaths.
func ReadSnapshot(ctx context.Context, conn *zkwatch.Conn, extent Extent) (*state.Snapshot, error) {
	snap := state.NewSnapshot(conn.Address().Chroot)
	r := &reader{conn: conn, extent: extent, snap: snap}
	if err := r.read(ctx, extent.walkOptions(snap)); err != nil {
		return nil, Unknown(err)
	}
	snap.Timing = state.Timing{Timeouts: state.TimeoutsFrom(ctx), Now: time.Now().UnixMilli()}
	snap.Source = conn.Address().String()
	snap.Config = state.InferTree(&snap.Znodes)

	// Brokers in KRaft mode don't register in ZooKeeper. It takes the states of all partitions to
	// show which of them are up.
	controller := controllerOf(snap)
	if extent.isPartial() && controller.View().KRaft {
		return ReadSnapshot(ctx, conn, Extent{Scope: extent.Scope})
	}

	dualWrite, err := DetectDualWrite(ctx, conn, controller)
	if err != nil {
		return nil, Unknown(err)
	}
	snap.Config.DualWrite = dualWrite

	slices.Sort(snap.Unread)
	for _, topic := range snap.Unread {
		extent.leaveOut(snap, topic)
	}
	return snap, nil
}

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
	ref := model.ParsePath(path)
	isTopic := ref.Kind == model.TopicZnode
	isTopicConfig := ref.Kind == model.ConfigEntityZnode && ref.Topic != ""

	switch {
	case e.Scope == ScopeKafka && isForeignRoot(path, ref):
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

// isForeignRoot reports whether path is a top-level znode that doesn't belong to Kafka.
func isForeignRoot(path string, ref model.ZnodeRef) bool {
	return ref.Kind == model.UnknownZnode && model.ParentPath(path) == "/" && path != model.TopicDeletionFlagPath
}

// leaveOut removes a topic from snap. It is used when the topic's partition states were not read
// and would otherwise appear to be missing. If e.Outlines is set, it keeps the topic and removes
// only its partitions.
func (e Extent) leaveOut(snap *state.Snapshot, topic string) {
	path := model.TopicPath(topic)
	if !e.Outlines {
		snap.Znodes.Remove(path)
		return
	}

	node := snap.Znodes.Edit(path)
	if node == nil {
		return
	}
	assignment, present, err := model.DecodeTopic(path, node.Data)
	if present && err == nil {
		node.Data = model.EncodeTopic(model.TopicAssignment{ID: assignment.ID})
	}
}

// ReadCluster reads the znodes that a controller needs and decodes them into a state.Cluster. The
// last argument is the broker config that the operator supplied, or nil.
func ReadCluster(ctx context.Context, conn *zkwatch.Conn, given *config.Broker) (*state.Cluster, error) {
	snap, err := ReadSnapshot(ctx, conn, ControllerZnodes)
	if err != nil {
		return nil, err
	}
	return state.Decode(ctx, snap.With(given).WithCodes()), nil
}

// controllerOf returns a state.Cluster that contains only snap's controller and controller epoch.
func controllerOf(snap *state.Snapshot) *state.Cluster {
	s := state.NewCluster(snap.Config)
	s.Apply(snap.Znodes.Znode(model.ControllerPath))
	s.Apply(snap.Znodes.Znode(model.ControllerEpochPath))
	return s
}
