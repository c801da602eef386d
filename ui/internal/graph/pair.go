package graph

import (
	"sync"

	"kstate/model"
)

// A Drawing is one of the styles in which the diagrams can be drawn.
type Drawing uint8

const (
	NoDrawing Drawing = iota // there is room only for the count of each state
	Flat
	Boxed
	Wide
)

// Drawings lists the styles that have diagrams, smallest first.
var Drawings = []Drawing{Flat, Boxed, Wide}

// A Need specifies which parts of the state diagrams must be visible to show the current activity.
type Need uint8

const (
	AllStates      Need = iota // every state of both machines
	NoDeletion                 // at least the states New, Online and Offline of both machines
	PartitionsOnly             // at least those three states of partitions
)

// A Pair holds the diagram of partitions and, below it, that of replicas. Replicas is an empty
// Picture if that diagram is omitted.
type Pair struct{ Partitions, Replicas *Picture }

// Width returns the number of columns that the two diagrams take up.
func (p *Pair) Width() int { return max(p.Partitions.W, p.Replicas.W) }

// Height returns the number of rows that the two diagrams take up together.
func (p *Pair) Height() int { return p.Partitions.H + p.Replicas.H }

// For returns the diagrams that satisfy need, or nil for NoDrawing. A state is in the same place
// for every need.
func (d Drawing) For(need Need) *Pair {
	if d == NoDrawing {
		return nil
	}
	return pairs[d]()[need]
}

var pairs = map[Drawing]func() []*Pair{
	// In a flat drawing, NonExistent takes a row of its own, which a small screen can use better.
	Flat:  lazyPairs(flatPartitions, flatReplicas, isReachedByDeletion),
	Boxed: lazyPairs(boxedPartitions, boxedReplicas, isReplicaDeletion),
	Wide:  lazyPairs(widePartitions, wideReplicas, isReplicaDeletion),
}

// lazyPairs returns a function that builds the Pair for each Need on first use.
func lazyPairs(partitions, replicas func() *Picture, isDeletionState func(State) bool) func() []*Pair {
	return sync.OnceValue(func() []*Pair {
		fewerPartitionStates := partitions().without(isDeletionState)
		return []*Pair{
			AllStates:      {partitions(), replicas()},
			NoDeletion:     {fewerPartitionStates, replicas().without(isDeletionState)},
			PartitionsOnly: {fewerPartitionStates, &Picture{}},
		}
	})
}

func isReplicaDeletion(s State) bool {
	switch s.Replica {
	case model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.ReplicaDeletionIneligible:
		return true
	}
	return false
}

func isReachedByDeletion(s State) bool {
	return isReplicaDeletion(s) || s.Partition == model.NonExistentPartition || s.Replica == model.NonExistentReplica
}
