package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// evenReplicaCounts returns the plans for a topic whose partitions have different numbers of
// replicas. The intended number is unknown, so one plan adds replicas and another drops them. The
// first plan is the one that favours the most common number.
func (rp *remedyPlanner) evenReplicaCounts(f *finding.Finding) []Plan {
	byCount := replicaCountsOf(rp.view.Topic(f.Topic))
	counts := sortedKeys(byCount) // at least two, in ascending order

	// One plan raises all partitions to the highest count.
	highest := slices.Max(counts)
	add := planOf(action{
		verb:    finding.ActionOther,
		words:   "add the missing replicas, which copies their data",
		command: kstate("reassign", option("--topic", f.Topic), option("--replication-factor", fmt.Sprint(highest))),
	}).withCondition(fmt.Sprintf("if %s is meant to have %d replicas", f.Topic, highest))

	// The other reduces them to the most common count, or to the next one down if that is the highest.
	secondHighest := counts[len(counts)-2]
	reduced := min(byCount.mostCommon(), secondHighest)
	if reduced == 0 {
		return []Plan{add}
	}
	var toReduce []model.TopicPartition
	for _, count := range counts[slices.Index(counts, reduced)+1:] {
		toReduce = append(toReduce, byCount[count]...)
	}

	// Any replica of an offline partition may be the last one that has the records.
	isOffline := func(tp model.TopicPartition) bool { return !rp.view.Partition(tp).IsOnline() }
	if slices.ContainsFunc(toReduce, isOffline) {
		return nil
	}

	names := text.FirstOf(toReduce, maxItemsShown, ", ")
	condition := fmt.Sprintf("if %s is meant to have %s and no reassignment is running",
		f.Topic, text.Plural(reduced, "replica"))
	drop := manualStep("reassign %s to drop the extra replicas, keeping the in-sync ones", names).withCondition(condition)

	if byCount.mostCommon() == highest {
		return []Plan{add, drop}
	}
	return []Plan{drop, add}
}

// withSurplusOn returns the listed partitions that can lose their replicas on the given brokers
// without needing replacements. These partitions have their usual number of in-sync replicas even
// without those brokers. Before Kafka 2.4, an abandoned reassignment leaves such extra replicas
// behind, and replacing them would replicate data needlessly.
func (rp *remedyPlanner) withSurplusOn(gone []int32, list []model.TopicPartition) (surplus []model.TopicPartition) {
	if !rp.mayPredate24() {
		return nil
	}

	// usualCount caches each topic's most common number of replicas. It holds 0 for a topic whose
	// partitions all have the same number, so that none of them counts as having extra replicas.
	usualCount := map[string]int{}
	for _, tp := range list {
		if _, cached := usualCount[tp.Topic]; !cached {
			usualCount[tp.Topic] = replicaCountsOf(rp.view.Topic(tp.Topic)).mostCommon()
		}

		p := rp.view.Partition(tp)
		wanted := usualCount[tp.Topic]
		if p.Reassigning && rp.predates24() {
			wanted = len(p.Assignment.Target())
		}
		if wanted > 0 && p.IsOnline() && len(model.Without(p.ISR(), gone)) >= wanted {
			surplus = append(surplus, tp)
		}
	}
	return surplus
}

// mayRememberMove reports whether the current controller may have started a reassignment of tp. If
// so, it would ignore a new reassignment of tp even if the original request has been deleted. Kafka
// 2.3: KafkaController.processPartitionReassignment.
func (rp *remedyPlanner) mayRememberMove(tp model.TopicPartition) bool {
	return rp.view.Leadership(tp).ControllerEpoch == rp.view.Epoch
}

// dropSurplus returns a plan that removes the given brokers from the listed partitions without
// replacing them. See withSurplusOn.
func (rp *remedyPlanner) dropSurplus(gone []int32, list []model.TopicPartition) Plan {
	var steps []Plan
	for _, tp := range list {
		target := model.Without(rp.view.Assignment(tp).Replicas, gone)
		words := fmt.Sprintf("reassign %s to its other replicas, %s", tp, model.JoinIDs(target))
		steps = append(steps, rp.reassign(RetireBroker, words, tp, target))
	}

	return series(steps, "reassign %s to their other replicas", NamePartitions(list)).
		withCaveat("this leaves the usual number of replicas",
			"if you want more, add them with kstate reassign --replication-factor")
}
