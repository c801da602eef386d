package source

import (
	"context"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
)

// Decode decodes snap, which must have been read from the given source with the ControllerZnodes extent. If
// the controller of a live cluster might be stuck, Decode rereads the cluster a few seconds later and returns
// the newer state. A single read can't prove that the controller is stuck, because ZooKeeper's clock may
// differ from kstate's and a deleted znode leaves no timestamp.
func Decode(ctx context.Context, from Source, snap *state.Snapshot) (*state.Snapshot, *state.Cluster, error) {
	first := state.Decode(ctx, snap)
	if _, live := from.(Live); !live || !first.Backlog().NeedsRecheck() {
		return snap, first, nil
	}
	snap, second, err := reread(ctx, from, snap, first)
	if err == nil && second.Backlog().HasNewSuspicion() { // a broker may have returned between the two reads
		return reread(ctx, from, snap, second)
	}
	return snap, second, err
}

func reread(ctx context.Context, from Source, snap *state.Snapshot, last *state.Cluster) (*state.Snapshot, *state.Cluster, error) {
	earlier := last.Backlog()
	waiting := progress.Begin(ctx, "waiting to see whether the controller is working", progress.Nothing)
	sleep(ctx, snap.Timing.RecheckAfter)
	waiting.End()
	snap, err := from.Snapshot(ctx, ControllerZnodes)
	if err != nil {
		return nil, nil, err
	}
	next := state.Decode(ctx, snap)
	next.CompareWith(earlier)
	snap.Timing = next.Timing()
	return snap, next, nil
}
