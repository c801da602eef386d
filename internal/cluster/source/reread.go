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
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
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

// sharedPaths are the subtrees that all topics depend on.
var sharedPaths = []string{
	model.BrokerIDsPath,
	model.ControllerPath,
	model.ControllerEpochPath,
	model.AdminPath,
	model.IsrChangeNotificationPath,
	model.LogDirEventNotificationPath,
	model.ConfigBrokersPath,
}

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
	if z.Err != "" && z.Err == model.CodeNoAuth.String() {
		z.Err = "NoAuth" // tree files spell it this way
	}
	r.snap.Apply(z)

	// Package probe uses this Pzxid to tell whether a broker has come or gone.
	if z.Path == model.BrokerIDsPath && !z.Missing {
		r.snap.Znodes.Edit(z.Path).Pzxid = z.Stat.Pzxid
	}

	// CVersion counts both creations and deletions of children.
	hasLostChild := z.Stat.CVersion > z.Stat.NumChildren
	if hasLostChild {
		r.snap.Pruned[model.ParsePath(z.Path).Topic] = true
	}

	if max(z.Stat.Mzxid, z.Stat.Pzxid) > r.passStartZxid {
		r.markNewerZnode(z.Path, z.Stat.Pzxid)
	}
}

// runPass rereads the dirty znodes. After each of its first two steps, it adds to its own work
// whatever depends on the changes that the step found.
func (r *reader) runPass(ctx context.Context) error {
	// Besides catching up with the leader, Sync tells the connection the newest zxid.
	if err := r.conn.Sync(ctx); err != nil {
		return err
	}
	todo := r.dirty
	r.beginPass()

	beforeShared := r.snap.Znodes.Fork()
	if err := r.rereadSubtrees(ctx, sharedPaths); err != nil {
		return err
	}
	r.markDependents(todo, &beforeShared)

	beforeTopics := r.snap.Znodes.Fork()
	if err := r.rereadTopics(ctx, todo); err != nil {
		return err
	}
	r.markDependents(todo, &beforeTopics)

	return r.rereadStates(ctx, todo)
}

// rereadSubtrees reads the subtrees at paths again, replacing them in the snapshot.
func (r *reader) rereadSubtrees(ctx context.Context, paths []string) error {
	paths = r.reachable(paths...)
	if len(paths) == 0 {
		return nil
	}

	for _, path := range paths {
		r.snap.Znodes.Remove(path)
	}
	return r.conn.Walk(ctx, zkwatch.WalkOptions{Paths: paths}, r.store)
}

// reachable filters out paths whose parent kstate isn't allowed to list, because the first walk
// couldn't have found them either.
func (r *reader) reachable(paths ...string) []string {
	var kept []string
	for _, path := range paths {
		parent := r.snap.Znodes.Find(model.ParentPath(path))
		if parent == nil || parent.Code == model.CodeOK {
			kept = append(kept, path)
		}
	}
	return kept
}

// rereadTopics lists the topics and topic configs again. It reads those that are new or in todo,
// and removes those that are gone from the snapshot.
func (r *reader) rereadTopics(ctx context.Context, todo *dirtySet) error {
	parents := r.reachable(model.TopicsPath, model.ConfigTopicsPath)
	if len(parents) == 0 {
		return nil
	}

	// A path exists if the walk lists it without reading it, or reads it.
	exists := map[string]bool{}
	reach := func(path string) zkwatch.Reach {
		topic := model.ChildName(path)
		if r.extent.needsTopic(topic) && (todo.hasTopic(topic) || !r.hasZnode(path)) {
			return zkwatch.ReachZnode
		}
		exists[path] = true
		return zkwatch.ReachNothing
	}
	err := r.conn.Walk(ctx, zkwatch.WalkOptions{Paths: parents, Reach: reach}, func(z zkwatch.Znode) {
		exists[z.Path] = true
		r.store(z)
	})

	for _, parent := range parents {
		stillExists := func(name string) bool { return exists[model.ChildPath(parent, name)] }
		r.snap.Znodes.KeepChildren(stillExists, parent)
	}
	return err
}

// rereadStates reads the states of the partitions in todo again.
func (r *reader) rereadStates(ctx context.Context, todo *dirtySet) error {
	if r.extent.NoStates {
		return nil
	}

	paths := r.partitionSubtrees(todo)
	before := r.snap.Znodes.Fork()
	err := r.rereadSubtrees(ctx, paths)

	// A deleted znode has no zxid to show when it went, so assume that it was during this pass.
	znodes.Diff(&before, &r.snap.Znodes, func(z model.Znode) {
		topic := model.ParsePath(z.Path).Topic
		if z.Missing && topic != "" {
			r.dirty.addWholeTopic(topic)
		}
	})
	return err
}

// partitionSubtrees returns the paths of the subtrees that hold the partition states in todo. It
// skips topics that are outside the extent or no longer exist.
func (r *reader) partitionSubtrees(todo *dirtySet) []string {
	wanted := func(topic string) bool {
		return r.extent.needsTopic(topic) && r.hasZnode(model.TopicPath(topic))
	}

	var paths []string
	for _, topic := range slices.Sorted(maps.Keys(todo.topics)) {
		allPartitions := model.TopicPartitionsPath(topic)
		if wanted(topic) && (todo.hasWholeTopic(topic) || !r.hasZnode(allPartitions)) {
			paths = append(paths, allPartitions)
		}
	}
	for tp := range todo.partitions {
		if wanted(tp.Topic) {
			paths = append(paths, model.TopicPartitionPath(tp))
		}
	}
	return paths
}

func (r *reader) hasZnode(path string) bool { return r.snap.Znodes.Find(path) != nil }

// sleep waits for d or until ctx is done. Cancellation is reported by the next read.
func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
