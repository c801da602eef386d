package throttle

import (
	"maps"
	"slices"

	"kstate/model"
)

// A Move is what a throttle needs to know of one partition's reassignment.
// Kafka: PartitionMove.
type Move struct {
	Sources      []int32 // the replicas from before; any of them may be the leader that sends the data
	Destinations []int32 // the replicas that have to be copied
}

// Moves holds the reassignments of a cluster.
type Moves map[model.TopicPartition]Move

// Running returns the reassignments that are running in v, and those that are only requested so far.
// Kafka: ReassignPartitionsCommand.calculateCurrentMoveMap.
func Running(v *model.View, requested map[model.TopicPartition][]int32) Moves {
	moves := Moves{}
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if p.Assignment.IsBeingReassigned() {
				moves.Add(tp, *p.Assignment, p.Assignment.Target())
			} else if target := requested[tp]; target != nil {
				moves.Add(tp, *p.Assignment, target)
			}
		}
	}
	return moves
}

// Add records that a partition is reassigned to target, which replaces any earlier target.
// Kafka: ReassignPartitionsCommand.calculateProposedMoveMap.
func (m Moves) Add(tp model.TopicPartition, current model.ReplicaAssignment, target []int32) {
	sources := current.Origin()
	m[tp] = Move{Sources: sources, Destinations: model.Without(target, sources)}
}

// Partitions returns the partitions in order.
func (m Moves) Partitions() []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(m), model.TopicPartition.Compare)
}

// Topics returns the topics in order.
func (m Moves) Topics() []string {
	topics := map[string]bool{}
	for tp := range m {
		topics[tp.Topic] = true
	}
	return slices.Sorted(maps.Keys(topics))
}

// Brokers returns, in order, the brokers that may send or receive data.
// Kafka: ReassignPartitionsCommand.calculateReassigningBrokers.
func (m Moves) Brokers() []int32 {
	brokers := map[int32]bool{}
	for _, move := range m {
		for _, id := range slices.Concat(move.Sources, move.Destinations) {
			brokers[id] = true
		}
	}
	return slices.Sorted(maps.Keys(brokers))
}

// Has reports whether a partition is being reassigned.
func (m Moves) Has(tp model.TopicPartition) bool {
	_, isMoving := m[tp]
	return isMoving
}
