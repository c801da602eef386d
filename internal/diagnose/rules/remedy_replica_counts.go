package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// evenReplicaCounts returns the plans for a topic whose partitions have different numbers of
// replicas. The intended number is unknown, so one plan adds replicas and another drops them. The
// first plan is the one that favours the most common number.
func (adv *adviser) evenReplicaCounts(f *model.Finding) []Plan {
	counts := replicaCountsOf(adv.view.Topic(f.Topic))
	numbers := sorted(counts)
	high := slices.Max(numbers)
	lower := min(counts.mostCommon(), numbers[len(numbers)-2])
	add := planOf(action{verb: model.ActionOther, words: "add the missing replicas, which copies their data",
		command: kstate("reassign", option("--topic", f.Topic), option("--replication-factor", fmt.Sprint(high)))}).
		when(fmt.Sprintf("if %s is meant to have %d replicas", f.Topic, high))
	if lower == 0 {
		return []Plan{add}
	}
	var longer []model.TopicPartition
	for _, count := range numbers[slices.Index(numbers, lower)+1:] {
		longer = append(longer, counts[count]...)
	}
	isOffline := func(tp model.TopicPartition) bool { return !adv.view.Partition(tp).IsOnline() }
	if slices.ContainsFunc(longer, isOffline) { // any of its replicas may be the last one with the records
		return nil
	}
	drop := byHand("reassign %s to drop the extra replicas, keeping the in-sync ones", model.FirstOf(longer, numbersShown, ", ")).
		when(fmt.Sprintf("if %s is meant to have %s and no reassignment is running", f.Topic, model.Plural(lower, "replica")))
	if counts.mostCommon() == high {
		return []Plan{add, drop}
	}
	return []Plan{drop, add}
}

// withSurplusOn returns the listed partitions that can lose their replicas on the given brokers
// without needing replacements. These partitions have their usual number of in-sync replicas even
// without those brokers. Before Kafka 2.4, an abandoned reassignment leaves such extra replicas
// behind, and replacing them would replicate data needlessly.
func (adv *adviser) withSurplusOn(gone []int32, list []model.TopicPartition) (surplus []model.TopicPartition) {
	if !adv.mayPredate24() {
		return nil
	}
	usual := map[string]int{} // 0 if all partitions of the topic have the same number
	for _, tp := range list {
		if _, counted := usual[tp.Topic]; !counted {
			usual[tp.Topic] = replicaCountsOf(adv.view.Topic(tp.Topic)).mostCommon()
		}
		p := adv.view.Partition(tp)
		wanted := usual[tp.Topic]
		if p.Reassigning && adv.predates24() {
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
func (adv *adviser) mayRememberMove(tp model.TopicPartition) bool {
	return adv.view.Leadership(tp).ControllerEpoch == adv.view.Epoch
}

func (adv *adviser) dropSurplus(gone []int32, list []model.TopicPartition) Plan {
	var steps []Plan
	for _, tp := range list {
		target := model.Without(adv.view.Assignment(tp).Replicas, gone)
		steps = append(steps, adv.reassign(RetireBroker, fmt.Sprintf("reassign %s to its other replicas, %s", tp, model.JoinIDs(target)), tp, target))
	}
	return series(steps, "reassign %s to their other replicas", NamePartitions(list)).
		noting("this leaves the usual number of replicas; if you want more, add them with kstate reassign --replication-factor")
}
