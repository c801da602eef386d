package admin

import (
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// The preflight tests a plan on a simulated cluster that is built from the znodes. A real broker that has fallen
// behind may take long to catch up, so this file warns of the reassignments that depend on one.

// lagDelays lists the reassignments that wait for lagging replicas.
type lagDelays struct {
	partitions []model.TopicPartition // sorted
	brokers    []int32                // the brokers of the lagging replicas, sorted and without duplicates
}

// findLagDelays returns the plan's reassignments that are still waiting for lagging replicas after the simulation.
func findLagDelays(p *Plan, after *model.View) lagDelays {
	var partitions []model.TopicPartition
	var brokers []int32
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		if lagging := laggingKeptReplicas(after, tp); len(lagging) > 0 {
			partitions = append(partitions, tp)
			brokers = append(brokers, lagging...)
		}
	}

	slices.Sort(brokers)
	return lagDelays{partitions: partitions, brokers: slices.Compact(brokers)}
}

// laggingKeptReplicas returns the out-of-sync replicas that a running reassignment of tp keeps. It returns nil if
// the reassignment has a worse problem: the partition, or a replica that it waits for, is offline.
func laggingKeptReplicas(v *model.View, tp model.TopicPartition) []int32 {
	partition := v.Partition(tp)
	if !v.Assignment(tp).IsBeingReassigned() || !partition.IsOnline() {
		return nil
	}

	// A reassignment finishes once all its target replicas are in sync, not only the new ones.
	outOfSync := model.Without(partition.Assignment.Target(), partition.ISR())
	kept := model.Without(outOfSync, partition.Assignment.Adding)
	if len(kept) == 0 || !allOnline(v, tp, outOfSync) {
		return nil
	}
	return kept
}

// allOnline reports whether the replicas of tp are online on all the given brokers.
func allOnline(v *model.View, tp model.TopicPartition, brokers []int32) bool {
	for _, id := range brokers {
		if !v.IsReplicaOnline(id, tp, false /* includeShuttingDown */) {
			return false
		}
	}
	return true
}

func warnOfLagDelays(p *Plan, delays lagDelays) {
	if len(delays.partitions) == 0 {
		return
	}
	p.warn("the reassignment of %s will wait for the out-of-sync replicas on %s",
		text.FirstOf(delays.partitions, maxListed, ", "), model.NameBrokers(delays.brokers))
}
