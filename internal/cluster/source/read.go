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
	ScopeController Scope = iota // those that a controller needs
	ScopeKafka                   // all of Kafka's
	ScopeAll                     // also those of other programs
)

// An Extent specifies the znodes that a snapshot must include. The snapshot may include others.
type Extent struct {
	Scope Scope

	// Topics, if set, chooses the topics that are needed. The others may be in Snapshot.Unread.
	Topics func(name string) bool
	// Outlines asks for the other topics too, with their names and ids but without partitions.
	Outlines bool
	// NoStates says that the chosen topics need nothing below their own znodes.
	NoStates bool
}

var (
	ControllerZnodes = Extent{Scope: ScopeController}
	KafkaZnodes      = Extent{Scope: ScopeKafka}
	AllZnodes        = Extent{Scope: ScopeAll}
)

// sampledTopics is how many other topics are read to see in which format the cluster writes them.
const sampledTopics = 20

// ReadSnapshot reads the znodes of a live cluster, without their ACLs. The znodes are consistent
// with each other, except for those in Snapshot.UnstablePaths.
func ReadSnapshot(ctx context.Context, conn *zkwatch.Conn, extent Extent) (*state.Snapshot, error) {
	snap := state.NewSnapshot(conn.Address().Chroot)
	var walk zkwatch.WalkOptions
	if extent.Scope == ScopeController {
		walk.Paths = zkwatch.DefaultPaths()
	}
	partial := extent.Topics != nil || extent.NoStates
	if partial || extent.Scope == ScopeKafka {
		walk.Reach = func(path string) zkwatch.Reach { return extent.reach(snap, path) }
	}
	err := (&reader{conn: conn, extent: extent, snap: snap}).read(ctx, walk)
	if err != nil {
		return nil, Unknown(err)
	}
	snap.Timing = state.Timing{Timeouts: state.TimeoutsFrom(ctx), Now: time.Now().UnixMilli()}
	snap.Source, snap.Config = conn.Address().String(), state.InferTree(&snap.Znodes)
	controller := controllerOf(snap)
	if partial && controller.View().KRaft { // then the states of all partitions show which brokers are up
		return ReadSnapshot(ctx, conn, Extent{Scope: extent.Scope})
	}
	if snap.Config.DualWrite, err = DetectDualWrite(ctx, conn, controller); err != nil {
		return nil, Unknown(err)
	}
	slices.Sort(snap.Unread)
	for _, topic := range snap.Unread {
		extent.leaveOut(snap, topic)
	}
	return snap, nil
}

func (e Extent) needsTopic(topic string) bool { return e.Topics == nil || e.Topics(topic) }

// reach decides how much to read of the subtree rooted at path. If path is a topic that e doesn't
// need, reach adds the topic to snap.Unread.
func (e Extent) reach(snap *state.Snapshot, path string) zkwatch.Reach {
	ref := model.ParsePath(path)
	switch {
	case e.Scope == ScopeKafka && ref.Kind == model.UnknownZnode && model.ParentPath(path) == "/" && path != model.TopicDeletionFlagPath:
		return zkwatch.ReachNothing
	case ref.Kind == model.ConfigEntityZnode && ref.Topic != "" && !e.needsTopic(ref.Topic):
		return zkwatch.ReachNothing
	case ref.Kind != model.TopicZnode:
		return zkwatch.ReachSubtree
	case !e.needsTopic(ref.Topic):
		if snap.Unread = append(snap.Unread, ref.Topic); !e.Outlines && len(snap.Unread) > sampledTopics {
			return zkwatch.ReachNothing
		}
		return zkwatch.ReachZnode
	case e.NoStates:
		return zkwatch.ReachZnode
	}
	return zkwatch.ReachSubtree
}

// leaveOut removes a topic from snap. It is used when the topic's partition states were not read
// and would otherwise appear to be missing. If e.Outlines is set, it keeps the topic and removes
// only its partitions.
func (e Extent) leaveOut(snap *state.Snapshot, topic string) {
	path := model.TopicPath(topic)
	if !e.Outlines {
		snap.Znodes.Remove(path)
	} else if n := snap.Znodes.Edit(path); n != nil {
		if t, present, err := model.DecodeTopic(path, n.Data); present && err == nil {
			n.Data = model.EncodeTopic(model.TopicAssignment{ID: t.ID})
		}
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
