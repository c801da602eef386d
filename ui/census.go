package ui

import (
	"kstate/model"
	"kstate/ui/internal/graph"
)

// census counts the members of each state, in a cluster or in one topic.
type census struct {
	partitions [5]int
	replicas   [8]int
	known      bool
	deleting   bool // it is of a topic that is being deleted, so to be offline is no trouble
}

func (c *census) count(s graph.State) (n, total int) {
	counts, i := c.partitions[:], int(s.Partition)
	if s.Replica != model.NoReplicaState {
		counts, i = c.replicas[:], int(s.Replica)
	}
	for _, n := range counts {
		total += n
	}
	return counts[i], total
}
