package rules

import (
	"fmt"

	"kstate/model"
)

// Before Kafka 2.4, an abandoned reassignment leaves a partition with both its old and its new
// replicas. If a broker with such a surplus replica is gone for good, the replica can simply be
// dropped. Replacing it would replicate data needlessly.

// partitionsWithSurplusReplicas returns those of the partitions that have their intended number of in-sync
// replicas even without goneBrokers. It looks for them only if the cluster may be older than Kafka 2.4.
func (rp *remedyPlanner) partitionsWithSurplusReplicas(
	goneBrokers []int32, partitions []model.TopicPartition,
) (surplus []model.TopicPartition) {
	if !rp.mustAvoidKafka24Features() {
		return nil
	}

	majorityCounts := rp.majorityReplicaCounts(topicsOf(partitions))
	for _, tp := range partitions {
		p := rp.view.Partition(tp)
		intended, known := rp.intendedReplicaCount(p, majorityCounts[tp.Topic])
		if !known || !p.IsOnline() {
			continue
		}

		remainingISR := model.Without(p.ISR(), goneBrokers)
		if len(remainingISR) >= intended {
			surplus = append(surplus, tp)
		}
	}
	return surplus
}

// majorityReplicaCounts returns the most common number of replicas among each topic's partitions. It omits
// a topic whose partitions all have the same number, because none of them stands out as having too many.
func (rp *remedyPlanner) majorityReplicaCounts(topics []string) map[string]int {
	majorityCounts := map[string]int{}
	for _, topic := range topics {
		if differingCounts := replicaCountsOf(rp.view.Topic(topic)); differingCounts != nil {
			majorityCounts[topic] = differingCounts.mostCommon()
		}
	}
	return majorityCounts
}

// intendedReplicaCount returns how many replicas p should have. majorityCount is the entry for p's topic
// in majorityReplicaCounts, or 0 if there is none.
func (rp *remedyPlanner) intendedReplicaCount(p *model.Partition, majorityCount int) (count int, known bool) {
	// A controller that is certainly older than 2.4 can't replace a running reassignment, so the plan will
	// abandon it. That leaves more replicas than its target has.
	if p.Reassigning && rp.predatesKafka24() {
		targetCount := len(p.Assignment.Target())
		return targetCount, targetCount > 0
	}
	return majorityCount, majorityCount > 0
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
