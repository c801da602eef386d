package shadow

import (
	"slices"

	"kstate/model"
)

// resumeAfterReorderMillis is how long after the last reorder the controller is followed again. It outlasts the usual
// pause between two batches.
const resumeAfterReorderMillis = 2_000

// whyReordering is why the controller is not followed meanwhile.
const whyReordering = "it is reordering replicas"

// stopIfReplicasReordered stops the engine if c merely reorders a partition's replicas, as happens
// when a broker is drained. The engine can't follow these reassignments. The real controller
// completes them immediately, in an unpredictable order, and removes them from the request before
// kstate can read it.
func (tr *tracker) stopIfReplicasReordered(c *Update) {
	path := c.Znode.Path
	if c.Znode.Missing || model.ParsePath(path).Kind != model.TopicZnode {
		return
	}
	var before []byte
	if earlier := tr.changes.byPath[path]; len(earlier) > 0 {
		before = earlier[len(earlier)-1].Znode.Data
	} else if z := tr.tree.Find(path); z != nil {
		before = z.Data
	}
	if reordersReplicas(path, before, c.Znode.Data) {
		tr.stopEngine()
		tr.obstacle = obstacle{reason: whyReordering}
		tr.restarts.planAt(tr.clock.now + resumeAfterReorderMillis)
	}
}

// reordersReplicas reports whether a change to a topic znode leaves any partition with the same replicas in
// a different order.
func reordersReplicas(path string, before, after []byte) bool {
	was, _, _ := model.DecodeTopic(path, before) // what can't be read has no partitions
	now, _, _ := model.DecodeTopic(path, after)
	return slices.ContainsFunc(now.Partitions, func(p model.PartitionAssignment) bool {
		old, known := was.Assignment(p.Partition)
		return known && isReorder(old, p.ReplicaAssignment)
	})
}

func isReorder(was, now model.ReplicaAssignment) bool {
	return !was.IsBeingReassigned() && !now.IsBeingReassigned() && !slices.Equal(was.Replicas, now.Replicas) && sameIDs(was.Replicas, now.Replicas)
}
