package admin

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// warnOfCopySpeed warns about the speed at which a reassignment's new replicas will get their data: that
// an existing throttle will slow them down, or that a lot of data will be copied without one.
func warnOfCopySpeed(p *Plan, s *state.Cluster) {
	if p.throttle.rate != 0 {
		return // the plan sets a throttle of its own, and describes that
	}

	existing := findExistingThrottles(p.reassignment.copies, s)
	if len(existing.partitions) > 0 {
		p.warn("an existing throttle will limit replication for %s: %s. To change the rate, pass --throttle",
			text.FirstOf(existing.partitions, maxListed, ", "), existing.firstLimit)
	}
	if !mayCopyMuch(p, s) {
		return
	}

	data := "the data"
	if len(existing.partitions) > 0 {
		data = "the other data"
	}
	switch {
	case existing.whyUnknown != nil:
		p.warnOf(sideEffect, "kstate can't tell whether a throttle will limit how fast %s is copied: %s",
			data, existing.whyUnknown.Why())
	case len(existing.partitions) < len(p.reassignment.copies):
		p.warnOf(sideEffect, "%s will be copied at full speed, which can slow clients down; --throttle limits it", data)
	}
}

// mayCopyMuch reports whether the plan copies enough to load the brokers for long, or an unknown amount.
func mayCopyMuch(p *Plan, s *state.Cluster) bool {
	const largeCopyBytes = 1_000_000_000

	var total int64
	for _, move := range p.reassignment.copies {
		for _, id := range move.Replicas {
			bytes := s.BytesToCopy(move.TopicPartition, id)
			if bytes == state.Unknown {
				return true
			}
			total += bytes
		}
	}
	return total >= largeCopyBytes
}

// existingThrottles says which of the cluster's replication throttles apply to a plan's new replicas.
type existingThrottles struct {
	partitions []model.TopicPartition // the partitions that are known to be throttled
	firstLimit string                 // describes the throttle of partitions[0]
	whyUnknown *state.MissingFacts    // the first reason why kstate can't tell for another partition, or nil
}

// findExistingThrottles looks up the throttles for copies, which lists the new replicas of each partition.
func findExistingThrottles(copies []znode.PartitionReassignment, s *state.Cluster) (found existingThrottles) {
	checker := rules.OfCluster(s)
	for _, move := range copies {
		if limit := checker.DescribeThrottle(move.TopicPartition, move.Replicas); limit != "" {
			if len(found.partitions) == 0 {
				found.firstLimit = limit
			}
			found.partitions = append(found.partitions, move.TopicPartition)
			continue
		}
		if found.whyUnknown != nil {
			continue // one reason is enough
		}

		// kstate sees no throttle, but may have been unable to read one of its two parts: the topic's
		// config lists the throttled replicas, and the brokers' configs have the rates.
		if listsReplicas := checker.HasThrottle(move.Topic); listsReplicas {
			found.whyUnknown = s.CheckFacts(state.BrokerSettings)
		} else {
			found.whyUnknown = s.CheckTopicFacts(move.Topic, state.TopicSettings)
		}
	}
	return found
}
