package admin

import (
	"slices"

	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// effects holds the predicted consequences that the operator accepts by confirming a plan. Right before
// the write, the plan is made again, and whatChanged compares the two predictions. That is why effects
// omits values that change constantly on a working cluster, such as offsets, versions and epochs.
// The plan's writes and risk are stored separately.
type effects struct {
	topics     map[string]int64 // each topic's czxid, to distinguish it from a recreated topic
	partitions map[model.TopicPartition]effect

	erasedTopics  []string // topics whose records the brokers will delete, even if the deletion then gets stuck
	deletedTopics []string // topics whose deletion will complete

	lostPartitions   []model.TopicPartition // partitions that will lose records in an election
	atRiskPartitions []model.TopicPartition // partitions that will lose records if an assumption is wrong
}

func newEffects() effects {
	return effects{topics: map[string]int64{}, partitions: map[model.TopicPartition]effect{}}
}

// An effect describes what a plan will do to one partition.
type effect struct {
	from, to      []int32 // the replicas before and after
	leader        *int32  // the resulting leader; nil if unknown
	losesRecords  bool    // records will be lost
	rejectsWrites bool    // the partition will start rejecting acks=all writes
	deleted       bool    // the partition will be deleted or come back empty
}

// String describes the effect, as in "replicas 1,2 -> 2,3 with leader 2, losing records". Two effects
// count as the same if their descriptions are equal.
func (e effect) String() string {
	if e.deleted {
		return "the loss of all records"
	}
	if e.from == nil && e.to == nil {
		return "no change"
	}

	description := "replicas " + model.IDsOrNone(e.from)
	if !slices.Equal(e.from, e.to) {
		description += " -> " + model.IDsOrNone(e.to)
	}
	if e.leader != nil {
		description += " with leader " + model.LeaderName(*e.leader)
	}
	if e.losesRecords {
		description += ", losing records"
	}
	if e.rejectsWrites {
		description += ", rejecting acks=all"
	}
	return description
}

// removed returns the brokers that the plan removes from a partition's replicas.
func (e effect) removed() []int32 {
	if e.to == nil {
		return nil
	}
	return model.Without(e.from, e.to)
}

// hasRemovedReplicas reports whether the plan removes a replica of any partition.
func (e *effects) hasRemovedReplicas() bool {
	for _, partition := range e.partitions {
		if len(partition.removed()) > 0 {
			return true
		}
	}
	return false
}

// addSimulation records the results of simulating the plan on a copy of the cluster. The views show the copy
// before and after the simulation, and diff sums up the harm done on the way.
func (e *effects) addSimulation(diff *whatif.Difference, before, after *model.View) {
	e.erasedTopics = slices.Sorted(slices.Values(diff.Erased))
	e.deletedTopics = diff.Gone
	e.lostPartitions = diff.Lost
	e.atRiskPartitions = slices.Concat(e.atRiskPartitions, diff.Guessed) // their new leaders may not have been in sync

	losesRecords := setOf(diff.Lost)
	rejectsWrites := setOf(diff.Refusing)
	for _, change := range model.DiffViews(before, after).Partitions {
		tp := change.TopicPartition
		if isBeingDeleted := e.partitions[tp].deleted || after.IsQueued(tp.Topic); isBeingDeleted {
			continue
		}

		from := change.Before.Assignment.Replicas
		to := change.After.Assignment.Replicas
		sameLeader := change.Before.Leader() == change.After.Leader()
		if slices.Equal(from, to) && sameLeader && !rejectsWrites[tp] {
			continue // a mere change of the ISR is nothing that the operator has to confirm
		}

		e.partitions[tp] = effect{
			from:          from,
			to:            to,
			leader:        new(change.After.Leader()),
			losesRecords:  losesRecords[tp],
			rejectsWrites: rejectsWrites[tp],
		}
	}
}

// A deletionForecast says how far a topic's deletion will get.
type deletionForecast uint8

const (
	deletionMakesNoProgress deletionForecast = iota
	deletionGetsStuck                        // brokers will delete records, but the topic will remain
	deletionFinishes
)

// forecastDeletion returns how far the topic's deletion will get.
func (e *effects) forecastDeletion(topic string) deletionForecast {
	switch {
	case slices.Contains(e.deletedTopics, topic):
		return deletionFinishes
	case slices.Contains(e.erasedTopics, topic):
		return deletionGetsStuck
	default:
		return deletionMakesNoProgress
	}
}

func setOf[T comparable](list []T) map[T]bool {
	set := make(map[T]bool, len(list))
	for _, x := range list {
		set[x] = true
	}
	return set
}
