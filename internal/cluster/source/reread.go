package source

// This file reads a consistent snapshot from a cluster that keeps changing.
//
// A walk of ZooKeeper takes many requests, so it can pair a topic's old assignment with its new
// partition states. Zxids reveal where that may have happened. A znode that was last written before
// a pass began had the same content throughout the pass, so it agrees with whatever the pass read
// before it. A newer znode may not, and is marked as dirty.
//
// If ZooKeeper was written to during the first walk, further passes follow. Each one reads:
//
//  1. the brokers, the controller and the admin requests, on which all topics depend;
//  2. the znodes and configs of the new and dirty topics;
//  3. the states of the dirty partitions.
//
// The passes end when nothing is dirty, or when one of them sees no write. If their budget is spent
// first, the parts that may still be inconsistent are listed in Snapshot.UnstablePaths.

import (
	"context"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

const (
	// maxPasses limits the number of passes after the first walk.
	maxPasses = 6

	// If the first walk read n znodes, the passes may read budgetFactor*n + budgetExtra more.
	// A pass that has begun is finished even if it exceeds that budget.
	budgetFactor = 2
	budgetExtra  = 300

	// firstBackoff is the pause after the first pass. It doubles, so that a burst of writes can end.
	firstBackoff = 25 * time.Millisecond
)

// A reader reads the znodes of a live cluster into a snapshot.
type reader struct {
	conn   *zkwatch.Conn
	extent Extent
	snap   *state.Snapshot

	passStartZxid int64     // the last zxid before the current pass
	dirty         *dirtySet // what the next pass must reread
	znodesRead    int       // by the first walk and all passes so far
}

// read walks the cluster's znodes and then rereads those that changed during the walk, for a
// limited number of passes.
func (r *reader) read(ctx context.Context, firstWalk zkwatch.WalkOptions) error {
	r.snap.Pruned = map[string]bool{}

	r.beginPass()
	if err := r.conn.Walk(ctx, firstWalk, r.store); err != nil {
		return err
	}
	if r.passWasQuiet() {
		return nil
	}

	budget := budgetFactor*r.znodesRead + budgetExtra
	readLimit := r.znodesRead + budget
	backoff := firstBackoff
	for pass := 1; ; pass++ {
		if err := r.runPass(ctx); err != nil {
			return err
		}
		if r.passWasQuiet() || r.dirty.empty() {
			return nil
		}
		if pass == maxPasses || r.znodesRead > readLimit {
			r.snap.UnstablePaths = r.dirty.unstablePaths()
			return nil
		}

		sleep(ctx, backoff)
		backoff *= 2
	}
}

func (r *reader) beginPass() {
	r.passStartZxid = r.conn.Zxid()
	r.dirty = newDirtySet()
}

// passWasQuiet reports whether ZooKeeper has shown no new transaction since the pass began.
func (r *reader) passWasQuiet() bool { return r.conn.Zxid() == r.passStartZxid }

// store adds a znode to the snapshot, and marks it as dirty if it is newer than the pass.
func (r *reader) store(read zkwatch.Znode) {
	r.znodesRead++

	z := read.Model()
	if z.Code == model.CodeNoAuth {
		z.Err = "NoAuth" // tree files spell it this way
	}
	r.snap.Apply(z)

	// CVersion counts both creations and deletions of children.
	hasLostChild := z.Stat.CVersion > z.Stat.NumChildren
	if hasLostChild {
		r.snap.Pruned[znode.ParsePath(z.Path).Topic] = true
	}

	if max(z.Stat.Mzxid, z.Stat.Pzxid) > r.passStartZxid {
		r.markNewerZnode(z.Path, z.Stat.Pzxid)
	}
}

// sleep waits for d or until ctx is done. Cancellation is reported by the next read.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
