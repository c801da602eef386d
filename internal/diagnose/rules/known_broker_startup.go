package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file recognizes brokers that have only just started, whose replicas are expected to lag. A broker
// counts as newly registered for a limited time; see state.Cluster.IsNewlyRegistered.

// isStarting reports whether a broker has just started and isn't yet in sync with any other broker.
func (c *knownCluster) isStarting(id int32) bool {
	if !c.znodes.IsNewlyRegistered(id) {
		return false
	}
	if sharesAnISR := c.replication().sharesISR[id]; sharesAnISR {
		return false
	}

	lagsSinceStart := func(tp model.TopicPartition) bool { return c.unchangedSinceStart(id, tp) }
	return slices.ContainsFunc(c.workloadOf(id).lagging, lagsSinceStart)
}

// unchangedSinceStart reports whether a broker is newly registered and tp's state hasn't changed since it
// registered. If so, the broker can't have dropped out of tp's ISR after it started.
func (c *knownCluster) unchangedSinceStart(id int32, tp model.TopicPartition) bool {
	if c.facts.Written == nil {
		return false
	}
	stateWrittenAt := c.facts.Written(znode.TopicPartitionStatePath(tp))
	return stateWrittenAt < c.znodes.RegisteredAt(id) && c.znodes.IsNewlyRegistered(id)
}

// awaitsFirstLeaderAndIsr reports whether a newly registered broker may still be waiting for the controller before
// it serves tp. A broker loads its logs before it registers, but serves them only after handling
// its first LeaderAndIsr request.
func (c *knownCluster) awaitsFirstLeaderAndIsr(id int32, tp model.TopicPartition) bool {
	log, _ := c.answers().Log(id, tp) // zero if the broker has reported no log for tp
	if !log.Unserved || c.facts.Created == nil || !c.znodes.IsNewlyRegistered(id) {
		return false
	}

	// Only a partition that is older than the registration can have been loaded at startup.
	partitionCreatedAt := c.facts.Created(znode.TopicPartitionStatePath(tp))
	return partitionCreatedAt < c.znodes.RegisteredAt(id)
}
