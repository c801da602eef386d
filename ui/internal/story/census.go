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
	doubted    bool // it includes one of View.DoubtedDeletions
}

// Knows reports whether the count of a state is known.
func (c *Census) Knows(s graph.State) bool {
	switch s.Replica {
	case model.NoReplicaState:
		return c.Known
	case model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful:
		return c.Known && !c.doubted
	}
	return c.Known && !(c.doubted && c.Deleting) // in a whole cluster, these are mostly of other topics
}

// counts are those of a state's machine, with the place of that state.
func (c *Census) counts(s graph.State) ([]int, int) {
	if s.Replica != model.NoReplicaState {
		return c.replicas[:], int(s.Replica)
	}
	return c.partitions[:], int(s.Partition)
}

// Count is how many are in a state, and in all states of its machine.
func (c *Census) Count(s graph.State) (n, total int) {
	counts, i := c.counts(s)
	for _, n := range counts {
		total += max(n, 0)
	}
	return max(counts[i], 0), total
}

// Add changes the count of a state. That may fall below zero, because a controller does not count all that is
// NonExistent.
func (c *Census) Add(s graph.State, n int) {
	counts, i := c.counts(s)
	counts[i] += n
}

// Undo takes the members back along some edges.
func (c *Census) Undo(edges ...EdgeCount) {
	for _, e := range edges {
		c.Add(e.From, e.N)
		c.Add(e.To, -e.N)
	}
}
