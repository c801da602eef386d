package source

import (
	"context"
	"maps"
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file holds one pass of a reader (see reread.go). A pass reads the dirty znodes again: those
// that may disagree with the rest of the snapshot because the cluster changed while it was being read.
// Two sets of them are in use: todo is the work of this pass, and r.dirty collects that of the next.

// sharedPaths are the subtrees that all topics depend on.
var sharedPaths = []string{
	znode.BrokerIDsPath,
	znode.ControllerPath,
	znode.ControllerEpochPath,
	znode.AdminPath,
	znode.IsrChangeNotificationPath,
	znode.LogDirEventNotificationPath,
	znode.ConfigBrokersPath,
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
		parent := r.snap.Znodes.Find(znode.ParentPath(path))
		if parent == nil || parent.Code == model.CodeOK {
			kept = append(kept, path)
		}
	}
	return kept
}

// rereadTopics lists the topics and topic configs again. It reads those that are new or in todo,
// and removes those that are gone from the snapshot.
func (r *reader) rereadTopics(ctx context.Context, todo *dirtySet) error {
	parents := r.reachable(znode.TopicsPath, znode.ConfigTopicsPath)
	if len(parents) == 0 {
		return nil
	}

	// A path exists if the walk lists it without reading it, or reads it.
	exists := map[string]bool{}
	reach := func(path string) zkwatch.Reach {
		topic := znode.ChildName(path)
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
		stillExists := func(name string) bool { return exists[znode.ChildPath(parent, name)] }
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
		topic := znode.ParsePath(z.Path).Topic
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
		return r.extent.needsTopic(topic) && r.hasZnode(znode.TopicPath(topic))
	}

	var paths []string
	for _, topic := range slices.Sorted(maps.Keys(todo.topics)) {
		allPartitions := znode.TopicPartitionsPath(topic)
		if wanted(topic) && (todo.hasWholeTopic(topic) || !r.hasZnode(allPartitions)) {
			paths = append(paths, allPartitions)
		}
	}
	for tp := range todo.partitions {
		if wanted(tp.Topic) {
			paths = append(paths, znode.TopicPartitionPath(tp))
		}
	}
	return paths
}

func (r *reader) hasZnode(path string) bool { return r.snap.Znodes.Find(path) != nil }
