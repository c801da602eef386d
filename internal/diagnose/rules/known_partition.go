package rules

import (
	"iter"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the basic questions about partitions: which of their replicas are available, whether they
// accept writes, and which partitions aren't being deleted.

// liveReplicas returns tp's replicas whose brokers are live, without duplicates.
func (c *knownCluster) liveReplicas(tp model.TopicPartition) []int32 {
	replicas := model.Distinct(c.view.Assignment(tp).Replicas)
	return slices.DeleteFunc(replicas, func(id int32) bool { return !c.view.IsLive(id) })
}

// hasReplicaOnline reports whether a broker's replica of tp is online. It isn't if the broker is down or
// shutting down, or if its log directory has failed.
func (c *knownCluster) hasReplicaOnline(id int32, tp model.TopicPartition) bool {
	return c.view.IsLive(id) && !c.view.OnOfflineDir(id, tp)
}

// writeObstacle returns the reason, if any, that a partition can't accept acks=all writes.
func (c *knownCluster) writeObstacle(tp model.TopicPartition, p *model.Partition) state.Obstacle {
	return c.minISR.TakesWrites(c.view, tp, p).Obstacle
}

// partitionsBlockingShutdown returns the partitions that would block a broker's controlled shutdown because it
// leads them and no other replica is in sync. Kafka: KafkaController.doControlledShutdown.
func (c *knownCluster) partitionsBlockingShutdown(id int32) (partitions []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leader() == id && len(p.Assignment.Replicas) > 1 && len(p.ISR()) == 1 {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// partitionsNotBeingDeleted returns an iterator over the partitions of all topics that aren't queued for deletion.
func partitionsNotBeingDeleted(v *model.View) iter.Seq2[model.TopicPartition, *model.Partition] {
	return func(yield func(model.TopicPartition, *model.Partition) bool) {
		for t := range v.Topics() {
			if v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				if !yield(model.TP(t.Name, n), p) {
					return
				}
			}
		}
	}
}
