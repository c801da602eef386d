package story

import (
	"kstate/model"
	"kstate/ui/internal/graph"
)

// A Census counts the partitions and replicas in each state, for a whole cluster or a single topic.
type Census struct {
	partitions [5]int
	replicas   [8]int
	Known      bool
	Deleting   bool // it is of a topic that is being deleted, so to be offline is no trouble
	doubted    bool // it includes one of View.DoubtedDeletions
}

// Knows reports whether the count for state s is known.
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

// Count returns the number of partitions or replicas in state s. It also returns the total number
// of partitions or replicas in any state.
func (c *Census) Count(s graph.State) (n, total int) {
	counts, i := c.counts(s)
	for _, n := range counts {
		total += max(n, 0)
	}
	return max(counts[i], 0), total
}

// Add adds n to the count for state s. The count for a NonExistent state may go negative, because
// the controller tracks only some of the partitions and replicas in that state.
func (c *Census) Add(s graph.State, n int) {
	counts, i := c.counts(s)
	counts[i] += n
}

// Undo adjusts the counts to reverse the given transitions.
func (c *Census) Undo(edges ...EdgeCount) {
	for _, e := range edges {
		c.Add(e.From, e.N)
		c.Add(e.To, -e.N)
	}
}
