package engine

import "kstate/model"

// This file decides whether a requested election is run at all, and what the client hears if it fails.

// electable returns why an election by the operator skips a partition, or ErrNone
// if it does not. The strategies themselves don't check whether an election is needed.
// Kafka's callers do that before, and so does this function.
func electable(v *model.View, s model.Strategy, tp model.TopicPartition) (code model.KafkaError, why string) {
	p := v.Partition(tp)
	switch {
	case p == nil || p.Assignment == nil:
		return model.ErrUnknownTopicOrPartition, "there is no such partition"
	case v.IsQueued(tp.Topic):
		return model.ErrInvalidTopicException, "the topic is queued for deletion"
	case !model.PartitionGraph.Allows(p.State, model.OnlinePartition):
		return model.ErrUnknownTopicOrPartition, "no election leads from its state " + p.State.String()
	case p.Leadership == nil && (s != model.OfflineStrategy || p.State != model.NewPartition):
		return model.ErrUnknownServerError, "its state znode is missing or cannot be read"
	case s == model.PreferredStrategy && !preferredNeeded(p):
		return model.ErrElectionNotNeeded, "the preferred replica leads already"
	case s == model.OfflineUncleanStrategy && !uncleanNeeded(v, p):
		return model.ErrElectionNotNeeded, "its leader is up"
	}
	return model.ErrNone, ""
}

// preferredNeeded reports whether the leader is not the first assigned replica. The
// partition must have a leadership record.
func preferredNeeded(p *model.Partition) bool {
	return len(p.Assignment.Replicas) == 0 || p.Leadership.Leader != p.Assignment.Replicas[0]
}

// uncleanNeeded reports whether there is no leader, or its broker is not live. A failed log
// directory does not count. The partition must have a leadership record.
func uncleanNeeded(v *model.View, p *model.Partition) bool {
	leader := p.Leadership.Leader
	return leader == model.NoLeader || !v.IsLive(leader)
}

// notElected is the error that a client gets when a strategy finds no leader.
func notElected(s model.Strategy) model.KafkaError {
	if s == model.PreferredStrategy {
		return model.ErrPreferredLeaderNotAvailable
	}
	return model.ErrEligibleLeadersNotAvailable
}
