package source

import (
	"context"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
)

// Decode decodes snap, which must have been read from the given source with the ControllerZnodes
// extent. If the controller of a live cluster might be stuck, Decode rereads the cluster a few
// seconds later and returns the newer state. A single read can't prove that the controller is stuck,
// because ZooKeeper's clock may differ from kstate's and a deleted znode leaves no timestamp.
func Decode(ctx context.Context, from Source, snap *state.Snapshot) (*state.Snapshot, *state.Cluster, error) {
	cluster := state.Decode(ctx, snap)
	live, isLive := from.(Live)
	if !isLive || !cluster.Backlog().NeedsRecheck() {
		return snap, cluster, nil
	}

	snap, cluster, err := recheck(ctx, live, snap, cluster)
	if err != nil {
		return nil, nil, err
	}

	// Something that happened between the two reads, such as a broker's restart, is still too
	// recent to judge. It takes a third read.
	if cluster.Backlog().HasNewSuspicion() {
		return recheck(ctx, live, snap, cluster)
	}
	return snap, cluster, nil
}

// recheck waits, reads the cluster again and compares the controller's backlog, its pending work,
// with that of the previous read.
func recheck(
	ctx context.Context, from Live, prevSnap *state.Snapshot, prevCluster *state.Cluster,
) (*state.Snapshot, *state.Cluster, error) {
	prevBacklog := prevCluster.Backlog()

	// The time that the brokers took to respond is part of the wait.
	wait := prevSnap.Timing.RecheckAfter
	if prevSnap.Brokers.Asked() {
		wait -= time.Since(time.UnixMilli(prevSnap.Brokers.At))
	}
	waiting := progress.Begin(ctx, "waiting to see whether the controller is working", progress.Nothing)
	sleep(ctx, wait)
	waiting.End()

	snap, err := readAgain(ctx, from, prevSnap.Brokers)
	if err != nil {
		return nil, nil, err
	}
	cluster := state.Decode(ctx, snap)
	cluster.CompareWith(prevBacklog)
	snap.Timing = cluster.Timing()
	return snap, cluster, nil
}

// readAgain takes another snapshot. If no broker could be queried a moment ago, it keeps that result
// instead of waiting for the same timeouts again.
func readAgain(ctx context.Context, from Live, previous state.BrokerAnswers) (*state.Snapshot, error) {
	if !previous.Fruitless() {
		return from.Snapshot(ctx, ControllerZnodes)
	}

	from.Brokers = nil
	snap, err := from.Snapshot(ctx, ControllerZnodes)
	if err != nil {
		return nil, err
	}
	previous.At = time.Now().UnixMilli() // the answer is as young as these znodes
	return snap.WithAnswers(previous), nil
}
