package source

import (
	"context"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
)

// Decode works out the cluster of a snapshot with the ControllerZnodes of a source. If that would blame a live
// controller, it reads the cluster again a few seconds later, and returns that: ZooKeeper's clock may differ from
// kstate's, and a znode that is deleted leaves no time at all.
func Decode(ctx context.Context, from Source, snap *state.Snapshot) (*state.Snapshot, *state.Cluster, error) {
	first := state.Decode(ctx, snap)
	if _, live := from.(Live); !live || !first.Backlog().NeedsRecheck() {
		return snap, first, nil
	}
	snap, second, err := reread(ctx, from, snap, first)
	if err == nil && second.Backlog().HasNewSuspicion() { // a broker may have returned between the two looks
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
