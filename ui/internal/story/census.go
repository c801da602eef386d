package story

import (
	"kstate/model"
	"kstate/ui/internal/graph"
)

// Census counts the members of each state, in a cluster or in one topic.
type Census struct {
	partitions [5]int
	replicas   [8]int
	Known      bool
	Deleting   bool // it is of a topic that is being deleted, so to be offline is no trouble
}

func (c *Census) Count(s graph.State) (n, total int) {
	counts, i := c.partitions[:], int(s.Partition)
	if s.Replica != model.NoReplicaState {
		counts, i = c.replicas[:], int(s.Replica)
	}
	for _, n := range counts {
		total += n
	}
	return counts[i], total
}

func (c *Census) add(other *Census) {
	for state, n := range other.partitions {
		c.partitions[state] += n
	}
	for state, n := range other.replicas {
		c.replicas[state] += n
	}
}
