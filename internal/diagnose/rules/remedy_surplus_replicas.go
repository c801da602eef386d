package rules

import (
	"fmt"

	"kstate/model"
)

// Before Kafka 2.4, an abandoned reassignment leaves a partition with both its old and its new
// replicas. If a broker with such a surplus replica is gone for good, the replica can simply be
// dropped. Replacing it would replicate data needlessly.

// partitionsWithSurplusOn returns those of the partitions that have their intended number of in-sync replicas
// even without goneBrokers. It returns nil if the cluster is known to run Kafka 2.4 or later.
func (rp *remedyPlanner) partitionsWithSurplusOn(
	goneBrokers []int32, partitions []model.TopicPartition,
) (surplus []model.TopicPartition) {
	if !rp.mayPredate24() {
		return nil
	}

	// usualCount caches each topic's most common number of replicas. It holds 0 for a topic whose
	// partitions all have the same number, so that none of them counts as having a surplus.
	usualCount := map[string]int{}
	for _, tp := range partitions {
		if _, cached := usualCount[tp.Topic]; !cached {
			usualCount[tp.Topic] = replicaCountsOf(rp.view.Topic(tp.Topic)).mostCommon()
		}

		p := rp.view.Partition(tp)
		intended := usualCount[tp.Topic]
		if p.Reassigning && rp.predatesKafka24() {
			intended = len(p.Assignment.Target())
		}
		if intended == 0 || !p.IsOnline() {
			continue
		}

		remainingISR := model.Without(p.ISR(), goneBrokers)
		if len(remainingISR) >= intended {
			surplus = append(surplus, tp)
		}
	}
	return surplus
}

// dropSurplus returns a plan that removes goneBrokers from the partitions without replacing them.
func (rp *remedyPlanner) dropSurplus(goneBrokers []int32, partitions []model.TopicPartition) Plan {
	var steps []Plan
	for _, tp := range partitions {
		target := model.Without(rp.view.Assignment(tp).Replicas, goneBrokers)
		description := fmt.Sprintf("reassign %s to its other replicas, %s", tp, model.JoinIDs(target))
		steps = append(steps, rp.reassign(RetireBroker, description, tp, target))
	}

	// Too many steps are shown as one, with this description.
	plan := series(steps, "reassign %s to their other replicas", NamePartitions(partitions))
	return plan.withCaveat(
		"this leaves the usual number of replicas",
		"if you want more, add them with kstate reassign --replication-factor",
	)
}

// mayRememberReassignment reports whether the current controller has written tp's state, and so may have
// started the abandoned reassignment. If it did, it would ignore a new reassignment of tp even though
// the original request has been deleted. Kafka 2.3: KafkaController.processPartitionReassignment.
func (rp *remedyPlanner) mayRememberReassignment(tp model.TopicPartition) bool {
	return rp.view.Leadership(tp).ControllerEpoch == rp.view.Epoch
}
