package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// equalizeReplicaCounts returns the plans for a topic whose partitions have different numbers of
// replicas. The intended number is unknown, so one plan adds replicas and another drops them. The
// first plan is the one that favours the most common number.
//
// It returns no plans if a partition that would lose replicas is offline, because any of them may be
// the last one that has the records.
func (rp *remedyPlanner) equalizeReplicaCounts(f *finding.Finding) []Plan {
	partitionsByCount := replicaCountsOf(rp.view.Topic(f.Topic))
	counts := sortedKeys(partitionsByCount) // at least two, in ascending order
	highest := counts[len(counts)-1]
	secondHighest := counts[len(counts)-2]
	mostCommon := partitionsByCount.mostCommon()

	add := addMissingReplicas(f.Topic, highest)

	// Drop down to the most common count, or to the next lower one if that is the highest.
	reduced := min(mostCommon, secondHighest)
	if reduced == 0 { // some assignments are empty, and no topic is meant to have no replicas
		return []Plan{add}
	}
	var toReduce []model.TopicPartition
	for _, count := range counts {
		if count > reduced {
			toReduce = append(toReduce, partitionsByCount[count]...)
		}
	}
	isOffline := func(tp model.TopicPartition) bool { return !rp.view.Partition(tp).IsOnline() }
	if slices.ContainsFunc(toReduce, isOffline) {
		return nil
	}
	drop := dropExtraReplicas(f.Topic, toReduce, reduced)

	if mostCommon == highest {
		return []Plan{add, drop}
	}
	return []Plan{drop, add}
}

// addMissingReplicas returns a manual plan that raises all of topic's partitions to count replicas.
func addMissingReplicas(topic string, count int) Plan {
	condition := fmt.Sprintf("if %s is meant to have %d replicas", topic, count)
	return planOf(action{
		verb:        finding.ActionOther,
		description: "add the missing replicas, which copies their data",
		command:     kstate("reassign", option("--topic", topic), option("--replication-factor", text.Itoa(count))),
	}).withCondition(condition)
}

// dropExtraReplicas returns a manual plan that reduces the given partitions of topic to count replicas.
func dropExtraReplicas(topic string, partitions []model.TopicPartition, count int) Plan {
	condition := fmt.Sprintf("if %s is meant to have %s and no reassignment is running",
		topic, text.Plural(count, "replica"))
	names := text.FirstOf(partitions, maxItemsShown, ", ")
	return manualStep("reassign %s to drop the extra replicas, keeping the in-sync ones", names).
		withCondition(condition)
}
