package engine

import "kstate/model"

// This file decides whether a requested leader election runs at all, and which error the client
// gets if it fails. The elections themselves are in election.go.

// checkElectable checks whether an election that the operator has requested should run for tp. It
// returns ErrNone if so, and otherwise an error code and the reason for skipping the partition.
//
// As in Kafka, the election algorithms leave it to their callers to check that an election is needed.
func checkElectable(v *model.View, strategy model.Strategy, tp model.TopicPartition) (code model.KafkaError, why string) {
	p := v.Partition(tp)
	if p == nil || p.Assignment == nil {
		return model.ErrUnknownTopicOrPartition, "there is no such partition"
	}
	if v.IsQueued(tp.Topic) {
		return model.ErrInvalidTopicException, "the topic is queued for deletion"
	}
	if !model.PartitionGraph.Allows(p.State, model.OnlinePartition) {
		return model.ErrUnknownTopicOrPartition, "no election leads from its state " + p.State.String()
	}

	// A new partition has no state znode until its first election creates one.
	isFirstElection := strategy == model.OfflineStrategy && p.State == model.NewPartition
	if p.Leadership == nil && !isFirstElection {
		return model.ErrUnknownServerError, "its state znode is missing or cannot be read"
	}

	if strategy == model.PreferredStrategy && !needsPreferredElection(p) {
		return model.ErrElectionNotNeeded, "the preferred replica leads already"
	}
	if strategy == model.OfflineUncleanStrategy && !needsUncleanElection(v, p) {
		return model.ErrElectionNotNeeded, "its leader is up"
	}
	return model.ErrNone, ""
}

// needsPreferredElection reports whether p needs a preferred election, because its leader is not its first
// assigned replica. p.Leadership must not be nil.
func needsPreferredElection(p *model.Partition) bool {
	replicas := p.Assignment.Replicas
	return len(replicas) == 0 || p.Leadership.Leader != replicas[0]
}

// needsUncleanElection reports whether p needs an unclean election, because it has no leader or the
// leader's broker is not live. A failed log directory doesn't count. p.Leadership must not be nil.
func needsUncleanElection(v *model.View, p *model.Partition) bool {
	leader := p.Leadership.Leader
	return leader == model.NoLeader || !v.IsLive(leader)
}

// noLeaderErrorCode returns the error that a client gets when an election finds no leader.
func noLeaderErrorCode(strategy model.Strategy) model.KafkaError {
	if strategy == model.PreferredStrategy {
		return model.ErrPreferredLeaderNotAvailable
	}
	return model.ErrEligibleLeadersNotAvailable
}
