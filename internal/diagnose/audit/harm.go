package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
)

// A harm is the damage that a plan does to the cluster, either immediately or after the next
// controller failover.
type harm struct {
	// Data that is lost.
	erasedTopics []string // Kafka's internal topics that are deleted
	losses       []whatif.Loss

	// Further data that is lost if kstate's assumption about an unknown setting is wrong.
	lossesUnlessAssumed []whatif.Loss
	assumption          state.Assumption

	// Replicas that reject the controller's requests, although ZooKeeper shows no problem.
	rejecting []whatif.RejectingReplica

	// Partitions that are left short of in-sync replicas.
	refusing     []model.TopicPartition // acks=all writes are rejected
	singleInSync []model.TopicPartition // one replica is in sync, and min.insync.replicas is unknown
	stranded     []model.TopicPartition // a follower can't catch up
}

// harmOf returns the harm in d, which lists a plan's effects on the cluster before.
func harmOf(d *whatif.Difference, before *model.View) harm {
	h := harm{
		erasedTopics: filter(d.Erased, model.IsInternalTopic),
		losses:       d.Losses,
		rejecting:    d.Rejecting,
		refusing:     d.Refusing,
		stranded:     d.Stranded,
	}

	// A single in-sync replica is the plan's fault only if several live ones were in sync before.
	for _, p := range d.Unsure {
		if p.InSync != 1 {
			continue
		}
		liveBefore := filter(before.Partition(p.TopicPartition).ISR(), before.IsLive)
		if len(liveBefore) > 1 {
			h.singleInSync = append(h.singleInSync, p.TopicPartition)
		}
	}
	return h
}

// less reports whether h is less severe than other, comparing the worst kinds of harm first.
func (h *harm) less(other *harm) bool { return slices.Compare(h.counts(), other.counts()) < 0 }

// counts returns the amount of each kind of harm that matters for comparing plans, worst kind first.
func (h *harm) counts() []int {
	return []int{
		len(h.erasedTopics),
		len(h.totalLosses()),
		len(h.losses),
		len(h.lossesUnlessAssumed),
		len(h.rejecting),
		len(h.refusing),
		len(h.singleInSync),
	}
}

// totalLosses returns the losses in which a partition loses all its records.
func (h *harm) totalLosses() []whatif.Loss {
	return filter(h.losses, func(l whatif.Loss) bool { return l.All })
}

// truncations returns the losses in which a partition is certain to lose just its newest records.
func (h *harm) truncations() []whatif.Loss {
	return filter(h.losses, func(l whatif.Loss) bool { return !l.All && l.IsCertain() })
}

// conditionalLosses returns the losses that aren't certain because they depend on a condition.
func (h *harm) conditionalLosses() []whatif.Loss {
	return filter(h.losses, func(l whatif.Loss) bool { return !l.IsCertain() })
}

// addLossesUnlessAssumed records losses that will occur only if the given assumption is wrong. It
// skips partitions that are already in h.losses.
func (h *harm) addLossesUnlessAssumed(losses []whatif.Loss, assumption state.Assumption) {
	if further := lossesExcept(losses, partitionsOf(h.losses)); further != nil {
		h.lossesUnlessAssumed = append(h.lossesUnlessAssumed, further...)
		h.assumption = assumption
	}
}

// checkAvoidableLoss returns an error if p causes avoidable data loss. This happens when p starts a
// broker with an empty disk and that broker becomes a leader, so that the other replicas delete
// their records.
func (h *harm) checkAvoidableLoss(p rules.Plan) error {
	emptyBrokers := p.Brokers(finding.ActionStartEmpty)
	if emptyBrokers == nil {
		return nil
	}

	intended := setOf(p.Loses())
	for _, loss := range h.totalLosses() {
		storedElsewhere := len(model.Without(loss.On, emptyBrokers)) > 0
		if !intended[loss.TopicPartition] || storedElsewhere {
			return fmt.Errorf("an empty replica would lead %s", loss.TopicPartition)
		}
	}
	return nil
}

// partitionsOf returns the partitions that have the given losses, sorted and without repetitions.
func partitionsOf(losses []whatif.Loss) []model.TopicPartition {
	var partitions []model.TopicPartition
	for i := range losses {
		partitions = append(partitions, losses[i].TopicPartition)
	}
	slices.SortFunc(partitions, model.TopicPartition.Compare)
	return slices.Compact(partitions)
}

// lossesExcept returns the losses that are not in one of the excluded partitions.
func lossesExcept(losses []whatif.Loss, excluded []model.TopicPartition) []whatif.Loss {
	isExcluded := setOf(excluded)
	return filter(losses, func(l whatif.Loss) bool { return !isExcluded[l.TopicPartition] })
}
