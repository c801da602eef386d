package whatif

import (
	"slices"

	"kstate/model"
)

// A PartitionFilter reports whether a partition is relevant to a simulation.
type PartitionFilter func(model.TopicPartition, *model.Partition) bool

// OnBrokers returns a filter that matches partitions with a replica on any of the given brokers.
// Use it to simulate stopping those brokers.
func OnBrokers(ids []int32) PartitionFilter {
	return func(_ model.TopicPartition, p *model.Partition) bool {
		return slices.ContainsFunc(p.Assignment.Replicas, func(id int32) bool { return slices.Contains(ids, id) })
	}
}

// InTopics returns a filter that matches the partitions of the given topics.
func InTopics(topics map[string]bool) PartitionFilter {
	return func(tp model.TopicPartition, _ *model.Partition) bool { return topics[tp.Topic] }
}

// Among returns a filter that matches the given partitions.
func Among(partitions []model.TopicPartition) PartitionFilter {
	isListed := make(map[model.TopicPartition]bool, len(partitions))
	for _, tp := range partitions {
		isListed[tp] = true
	}
	return func(tp model.TopicPartition, _ *model.Partition) bool { return isListed[tp] }
}

// Everything is a PartitionFilter that matches all partitions.
func Everything(model.TopicPartition, *model.Partition) bool { return true }

// affectedPartitions returns a filter that matches the partitions that have changed during the
// simulation. It also matches those that may still change, for example because a replica has yet to
// catch up. The given view is the controller's current state.
func (b *brokers) affectedPartitions(current *model.View) PartitionFilter {
	original := b.original.View()
	return func(tp model.TopicPartition, p *model.Partition) bool {
		old := original.Partition(tp)
		_, replicasChanged := b.changed[tp]
		if replicasChanged || old == nil || !p.IsOnline() || !isStable(original, tp, old) {
			return true
		}
		if !old.Assignment.Equal(*p.Assignment) || !sameLeadership(old.Leadership, p.Leadership) {
			return true
		}

		for _, id := range p.Assignment.Replicas {
			isLagging := current.IsLive(id) && !slices.Contains(p.ISR(), id)
			if b.restarted[id] || b.lostDisk[id] || isLagging {
				return true
			}
		}
		return false
	}
}

func sameLeadership(a, b *model.LeaderIsrAndControllerEpoch) bool {
	return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
}

// isStable reports whether neither the current controller nor a new one has any reason to change a partition.
func isStable(v *model.View, tp model.TopicPartition, p *model.Partition) bool {
	if !p.IsOnline() || !slices.Contains(p.ISR(), p.Leader()) {
		return false
	}
	for _, id := range p.ISR() {
		if !v.IsLive(id) || !slices.Contains(p.Assignment.Replicas, id) {
			return false
		}
	}
	return !hasReplicaInFailedDir(v, tp, p.Assignment.Replicas)
}

func hasReplicaInFailedDir(v *model.View, tp model.TopicPartition, replicas []int32) bool {
	return slices.ContainsFunc(replicas, func(id int32) bool { return v.OnOfflineDir(id, tp) })
}
