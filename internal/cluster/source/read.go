package source

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model/znode"
	"kstate/zkwatch"
)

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

// ReadCluster reads the znodes that a controller needs and decodes them into a state.Cluster. The
// last argument is the broker config that the operator supplied, or nil.
func ReadCluster(ctx context.Context, conn *zkwatch.Conn, given *config.Broker) (*state.Cluster, error) {
	snap, err := ReadSnapshot(ctx, conn, ControllerZnodes)
	if err != nil {
		return nil, err
	}
	return state.Decode(ctx, snap.With(given)), nil
}

// controllerOf returns a state.Cluster that contains only snap's controller and controller epoch.
func controllerOf(snap *state.Snapshot) *state.Cluster {
	s := state.NewCluster(snap.Config)
	s.Apply(snap.Znodes.Znode(znode.ControllerPath))
	s.Apply(snap.Znodes.Znode(znode.ControllerEpochPath))
	return s
}
