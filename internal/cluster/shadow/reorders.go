package shadow

import (
	"slices"

	"kstate/model"
)

// calmMillis is how long after the last of many reorders the controller is followed again. It outlasts the usual
// pause between two batches.
const calmMillis = 2_000

// sitOutReorders stops following while several partitions are reordered. The controller finishes each at once, in
// an order of its own, and takes it out of the request before that can be read. So the engine could only guess.
func (f *follower) sitOutReorders(c *Update) {
	path := c.Znode.Path
	if c.Znode.Missing || model.ParsePath(path).Kind != model.TopicZnode {
		return
	}
	var before []byte
	if earlier := f.changes.byPath[path]; len(earlier) > 0 {
		before = earlier[len(earlier)-1].Znode.Data
	} else if z := f.tree.Find(path); z != nil {
		before = z.Data
	}
	n := reordered(path, before, c.Znode.Data)
	if n == 0 {
		return
	}
	if n > 1 || f.now < f.calmAt {
		f.stop()
		f.broken, f.restartAt = "it is reordering replicas", f.now+calmMillis
	}
	f.calmAt = f.now + calmMillis
}

// reordered counts the partitions of a topic znode that have the same replicas in another order.
func reordered(path string, before, after []byte) (n int) {
	was, _, _ := model.DecodeTopic(path, before) // what can't be read has no partitions
	now, _, _ := model.DecodeTopic(path, after)
	for _, p := range now.Partitions {
		if old, known := was.Assignment(p.Partition); known && isReorder(old, p.ReplicaAssignment) {
			n++
		}
	}
	return n
}

func isReorder(was, now model.ReplicaAssignment) bool {
	return !was.IsBeingReassigned() && !now.IsBeingReassigned() && !slices.Equal(was.Replicas, now.Replicas) && sameIDs(was.Replicas, now.Replicas)
}
