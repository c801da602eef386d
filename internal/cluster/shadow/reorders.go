package shadow

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A tool that drains a broker moves leaders by reordering replicas, for example from [1,2,3] to
// [2,3,1]. The engine (the tracker's copy of the controller) can't follow these reassignments. The
// real controller completes them immediately, in an unpredictable order, and removes them from the
// request before kstate can read it. So the tracker stops its engine until the reordering is over.

// resumeAfterReorderMillis is how long after the last reordered partition a new engine starts. It
// is longer than the usual pause between two batches of partitions.
const resumeAfterReorderMillis = 2_000

// whyReordering is the value of Status.Why in the meantime.
const whyReordering = "it is reordering replicas"

// stopIfReplicasReordered stops the engine if c merely reorders a partition's replicas. It must be
// called before c is queued.
func (tr *tracker) stopIfReplicasReordered(c *Update) {
	path := c.Znode.Path
	if c.Znode.Missing || znode.ParsePath(path).Kind != znode.TopicKind {
		return
	}

	if reordersReplicas(path, tr.latestData(path), c.Znode.Data) {
		tr.stopEngine()
		tr.obstacle = obstacle{reason: whyReordering}
		tr.restarts.planAt(tr.clock.now + resumeAfterReorderMillis)
	}
}

// latestData returns the data that the znode at path will have after all queued changes.
func (tr *tracker) latestData(path string) []byte {
	if p := tr.changes.newestOf(path); p != nil {
		return p.Znode.Data
	}
	return tr.znodeData(path)
}

// reordersReplicas reports whether a change to a topic znode leaves any partition with the same
// replicas in a different order.
func reordersReplicas(path string, before, after []byte) bool {
	// The errors can be ignored, because an invalid znode decodes to no partitions.
	oldTopic, _, _ := znode.DecodeTopic(path, before)
	newTopic, _, _ := znode.DecodeTopic(path, after)

	return slices.ContainsFunc(newTopic.Partitions, func(p znode.PartitionAssignment) bool {
		old, existed := oldTopic.Assignment(p.Partition)
		return existed && isReorder(old, p.ReplicaAssignment)
	})
}

func isReorder(before, after model.ReplicaAssignment) bool {
	if before.IsBeingReassigned() || after.IsBeingReassigned() {
		return false
	}
	return !slices.Equal(before.Replicas, after.Replicas) && sameIDs(before.Replicas, after.Replicas)
}
