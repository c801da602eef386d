package shadow

import (
	"slices"

	"kstate/model"
)

// calmMillis is how long after the last reorder the controller is followed again. It outlasts the usual
// pause between two batches.
const calmMillis = 2_000

// reordering is why the controller is not followed meanwhile.
const reordering = "it is reordering replicas"

// stopIfReplicasReordered stops the engine if a change only reorders the replicas of a partition, as a drain does. The
// real controller finishes each such reassignment at once, in an order of its own, and removes it from the request
// before kstate can read that. So the engine could only guess.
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
	if reorders(path, before, c.Znode.Data) {
		tr.stopEngine()
		tr.obstacle = obstacle{reason: reordering}
		tr.restarts.planAt(tr.clock.now + calmMillis)
	}
}

// reorders tells whether a partition of a topic znode has the same replicas in another order.
func reorders(path string, before, after []byte) bool {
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
