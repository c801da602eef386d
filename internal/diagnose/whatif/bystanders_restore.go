package whatif

import (
	"bytes"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// Some findings compare a partition with the others of its topic or its broker, so a Copy without
// bystanders can't be audited. This file carries the result of a simulation back to the whole cluster.

// Origin returns the snapshot from which c was made, which lacks the bystanders that c omits.
func (c *Copy) Origin() *state.Snapshot { return c.origin }

// WithChanges returns the snapshot that a complete Copy of whole would have if it had changed as after
// has. The Copy before must come from AdoptFor on whole, and after must be a fork of it.
func WithChanges(whole *state.Snapshot, before, after *Copy) *state.Snapshot {
	if before.origin == whole {
		return after.Snapshot()
	}

	result := whole.Fork()
	oldTree := before.Snapshot().Znodes
	newTree := after.Snapshot().Znodes
	znodes.Diff(&oldTree, &newTree, func(z model.Znode) {
		if !z.Missing && znode.ParsePath(z.Path).Kind == znode.TopicKind {
			complete := whole.Znodes.Znode(z.Path).Data
			if isReduced := !bytes.Equal(oldTree.Znode(z.Path).Data, complete); isReduced {
				z.Data = withBystanders(z, complete)
			}
		}
		result.Apply(z)
	})
	return result
}

// withBystanders returns the data of a reduced topic's znode, together with the partitions that only
// its complete znode has.
func withBystanders(reduced model.Znode, complete []byte) []byte {
	// Both can be decoded, because a damaged topic is never reduced.
	topic, _, _ := znode.DecodeTopic(reduced.Path, reduced.Data)
	original, _, _ := znode.DecodeTopic(reduced.Path, complete)

	for i := range original.Partitions {
		p := &original.Partitions[i]
		if assignment, ok := topic.Assignment(p.Partition); ok {
			p.ReplicaAssignment = assignment
		}
	}
	topic.Partitions = original.Partitions
	return znode.EncodeTopic(topic)
}
