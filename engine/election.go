package engine

import (
	"slices"

	"kstate/model"
)

// This file implements the four kinds of leader election:
//
//	election             runs when                          new leader                 new ISR
//	offline              a partition has no leader          first replica in the ISR   minus the offline replicas
//	  if unclean         and its whole ISR is offline       first replica              the new leader alone
//	reassign             a reassignment needs a new leader  first target in the ISR    unchanged
//	preferred            a client or auto-rebalance asks    first replica, if in ISR   unchanged
//	controlled shutdown  the leader is about to stop        first in ISR staying up    minus the stopping brokers
//
// "First" refers to the order of the assignment, not of the ISR. Only online replicas can be elected.
//
// As in Kafka, each kind has two functions. The one named ...PartitionLeaderElection picks the leader. The one named
// leaderFor... builds a model.Verdict around it, with the new ISR and the brokers to notify. All of them are pure
// functions, because election previews use them without an engine. partitionStateMachine writes the verdicts to
// ZooKeeper.

// A candidacy holds the partition data that a leader election needs.
type candidacy struct {
	tp           model.TopicPartition
	leaderAndIsr *model.LeaderAndIsr // from the state znode; if nil, no replica is in sync and none is elected
	assignment   model.ReplicaAssignment

	uncleanAllowed   bool   // an unclean election is allowed
	uncleanReason    string // why an unclean election is allowed or forbidden, for display
	supportsRecovery bool   // the brokers can be told that a leader was elected uncleanly (KIP-704)
}

// brokerLiveness provides the broker state that a leader election needs. *model.View implements it.
type brokerLiveness interface {
	IsReplicaOnline(broker int32, tp model.TopicPartition, includeShuttingDown bool) bool
	IsLiveOrShuttingDown(broker int32) bool
	RunsUnregistered(broker int32) bool
	OnOfflineDir(broker int32, tp model.TopicPartition) bool
	ShuttingDown() []int32

	// ShowsWhoIsDown reports whether an unlisted broker can be assumed to be down. It can be false, for
	// example, in a preview that is based on pasted kafka-topics.sh output.
	ShowsWhoIsDown() bool
}

// elect runs a leader election for one partition. The verdict holds either the new leader and ISR, or the reason why
// no leader was found.
// Kafka: kafka.controller.Election.
func elect(brokers brokerLiveness, strategy model.Strategy, c candidacy) model.Verdict {
	switch strategy {
	case model.ReassignStrategy:
		return leaderForReassign(brokers, c)
	case model.PreferredStrategy:
		return leaderForPreferredReplica(brokers, c)
	case model.ControlledShutdownStrategy:
		return leaderForControlledShutdown(brokers, c)
	}
	return leaderForOffline(brokers, strategy, c)
}

// isOfflineElection reports whether strategy is one of the two offline strategies. They differ only in what allows an
// unclean election: the topic's config for OfflineStrategy, and the request itself for OfflineUncleanStrategy.
func isOfflineElection(strategy model.Strategy) bool {
	return strategy == model.OfflineStrategy || strategy == model.OfflineUncleanStrategy
}

// leaderForOffline replaces a leader that is gone. It is the only election that can lose records.
// Kafka: Election.leaderForOffline.
func leaderForOffline(brokers brokerLiveness, strategy model.Strategy, c candidacy) model.Verdict {
	verdict := newVerdict(brokers, strategy, c, c.assignment.Replicas, excludeShuttingDown)
	onlineReplicas := onlineCandidates(verdict.Candidates)
	verdict.Recipients = onlineReplicas
	if c.leaderAndIsr == nil {
		verdict.Why = "the leadership record is not available"
		return verdict
	}

	verdict.Leader, verdict.Unclean = offlinePartitionLeaderElection(verdict.Candidates, c.uncleanAllowed)
	switch {
	case len(onlineReplicas) == 0:
		verdict.Why = "no assigned replica is online"
	case verdict.Leader == model.NoLeader:
		verdict.Why = "no online replica is in the ISR and unclean election is not allowed"
	case verdict.Unclean:
		verdict.New = new(stateAfterUncleanElection(c, verdict.Leader))
	default:
		isr := onlineAmong(brokers, c.tp, c.leaderAndIsr.ISR)
		verdict.New = new(c.leaderAndIsr.NewLeaderAndIsr(verdict.Leader, isr))
	}
	return verdict
}

// offlinePartitionLeaderElection returns the first replica that is online and in the ISR. Failing that, an unclean
// election takes the first online one, which may lack acknowledged records.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func offlinePartitionLeaderElection(assigned []model.Candidate, uncleanAllowed bool) (leader int32, unclean bool) {
	leader = firstEligible(assigned, isOnlineAndInSync)
	if leader != model.NoLeader || !uncleanAllowed {
		return leader, false
	}

	leader = firstEligible(assigned, func(c *model.Candidate) bool { return c.Online })
	return leader, leader != model.NoLeader
}

// stateAfterUncleanElection returns a partition state whose ISR contains only the new leader. The other replicas must
// match the new leader's log before they can rejoin.
func stateAfterUncleanElection(c candidacy, leader int32) model.LeaderAndIsr {
	isr := []int32{leader}
	if c.supportsRecovery {
		return c.leaderAndIsr.NewRecoveringLeaderAndIsr(leader, isr)
	}
	return c.leaderAndIsr.NewLeaderAndIsr(leader, isr)
}

// leaderForReassign hands the leadership to one of the replicas that a reassignment keeps or adds. The others leave the
// ISR afterwards, when they are stopped.
// Kafka: Election.leaderForReassign.
func leaderForReassign(brokers brokerLiveness, c candidacy) model.Verdict {
	targetReplicas := c.assignment.Target()
	verdict := newVerdict(brokers, model.ReassignStrategy, c, targetReplicas, excludeShuttingDown)
	verdict.Recipients = targetReplicas

	verdict.Leader = reassignPartitionLeaderElection(verdict.Candidates)
	if verdict.Leader == model.NoLeader {
		verdict.Why = "no target replica is online and in the ISR"
		return verdict
	}
	verdict.New = new(c.leaderAndIsr.NewLeader(verdict.Leader))
	return verdict
}

// reassignPartitionLeaderElection returns the first replica of the target assignment that is online and in the ISR.
// Kafka: PartitionLeaderElectionAlgorithms.reassignPartitionLeaderElection.
func reassignPartitionLeaderElection(target []model.Candidate) int32 {
	return firstEligible(target, isOnlineAndInSync)
}

// leaderForPreferredReplica hands the leadership back to the first assigned replica, as after that broker's restart.
// Kafka: Election.leaderForPreferredReplica.
func leaderForPreferredReplica(brokers brokerLiveness, c candidacy) model.Verdict {
	assigned := c.assignment.Replicas
	onlyPreferred := assigned[:min(1, len(assigned))]
	verdict := newVerdict(brokers, model.PreferredStrategy, c, onlyPreferred, excludeShuttingDown)
	verdict.Recipients = assigned

	verdict.Leader = preferredReplicaPartitionLeaderElection(verdict.Candidates)
	switch {
	case len(assigned) == 0:
		verdict.Why = "it has no replicas"
	case verdict.Leader == model.NoLeader:
		verdict.Why = verdict.Candidates[0].Obstacle()
	default:
		verdict.New = new(c.leaderAndIsr.NewLeader(verdict.Leader))
	}
	return verdict
}

// preferredReplicaPartitionLeaderElection returns the first replica if it is online and in the ISR. It tries no other.
// Kafka: PartitionLeaderElectionAlgorithms.preferredReplicaPartitionLeaderElection.
func preferredReplicaPartitionLeaderElection(assigned []model.Candidate) int32 {
	if len(assigned) == 0 || !isOnlineAndInSync(&assigned[0]) {
		return model.NoLeader
	}
	return assigned[0].Broker
}

// leaderForControlledShutdown replaces a leader before it stops, so that the partition never goes offline. Brokers that
// are shutting down are among the recipients: the old leader must hear that it no longer leads.
// Kafka: Election.leaderForControlledShutdown.
func leaderForControlledShutdown(brokers brokerLiveness, c candidacy) model.Verdict {
	verdict := newVerdict(brokers, model.ControlledShutdownStrategy, c, c.assignment.Replicas, includeShuttingDown)
	verdict.Recipients = onlineCandidates(verdict.Candidates)

	verdict.Leader = controlledShutdownPartitionLeaderElection(verdict.Candidates)
	if verdict.Leader == model.NoLeader {
		verdict.Why = "no registered replica in the ISR stays up"
		return verdict
	}

	isr := model.Without(c.leaderAndIsr.ISR, brokers.ShuttingDown())
	verdict.New = new(c.leaderAndIsr.NewLeaderAndIsr(verdict.Leader, isr))
	return verdict
}

// controlledShutdownPartitionLeaderElection returns the first replica that is online, in the ISR and not shutting
// down. Only in this election does a broker that is shutting down still count as online.
// Kafka: PartitionLeaderElectionAlgorithms.controlledShutdownPartitionLeaderElection.
func controlledShutdownPartitionLeaderElection(assigned []model.Candidate) int32 {
	return firstEligible(assigned, func(c *model.Candidate) bool { return isOnlineAndInSync(c) && !c.ShuttingDown })
}

// newVerdict returns a verdict that has no leader yet. Its Candidates describe each of the given replicas. The election
// algorithm chooses from them, and the dashboard uses them to explain the choice.
func newVerdict(
	brokers brokerLiveness, strategy model.Strategy, c candidacy, replicas []int32, shuttingDownIsOnline bool,
) model.Verdict {
	candidates := make([]model.Candidate, len(replicas))
	for i, broker := range replicas {
		isRegistered := brokers.IsLiveOrShuttingDown(broker)
		candidates[i] = model.Candidate{
			Broker:       broker,
			Registered:   isRegistered,
			Unknown:      !isRegistered && !brokers.ShowsWhoIsDown(),
			ShuttingDown: slices.Contains(brokers.ShuttingDown(), broker),
			OfflineDir:   brokers.OnOfflineDir(broker, c.tp),
			Online:       brokers.IsReplicaOnline(broker, c.tp, shuttingDownIsOnline),
			InISR:        c.leaderAndIsr != nil && slices.Contains(c.leaderAndIsr.ISR, broker),

			RunsUnregistered: brokers.RunsUnregistered(broker),
		}
	}
	return model.Verdict{Strategy: strategy, Leader: model.NoLeader, Candidates: candidates}
}

func isOnlineAndInSync(c *model.Candidate) bool { return c.Online && c.InISR }

// firstEligible returns the broker ID of the first eligible candidate, or model.NoLeader if there is none.
func firstEligible(candidates []model.Candidate, isEligible func(*model.Candidate) bool) int32 {
	for i := range candidates {
		if isEligible(&candidates[i]) {
			return candidates[i].Broker
		}
	}
	return model.NoLeader
}

// onlineCandidates returns the broker IDs of the candidates that are online.
func onlineCandidates(candidates []model.Candidate) (online []int32) {
	for _, candidate := range candidates {
		if candidate.Online {
			online = append(online, candidate.Broker)
		}
	}
	return online
}

// onlineAmong returns the given replicas of tp that are online and not shutting down.
func onlineAmong(brokers brokerLiveness, tp model.TopicPartition, replicas []int32) []int32 {
	return keep(replicas, func(broker int32) bool {
		return brokers.IsReplicaOnline(broker, tp, excludeShuttingDown)
	})
}

// anyOnline reports whether any of the given replicas of tp is online and not shutting down.
func anyOnline(brokers brokerLiveness, tp model.TopicPartition, replicas []int32) bool {
	return slices.ContainsFunc(replicas, func(broker int32) bool {
		return brokers.IsReplicaOnline(broker, tp, excludeShuttingDown)
	})
}

// keep returns a new slice with the elements of list that match.
func keep[T any](list []T, matches func(T) bool) []T {
	kept := make([]T, 0, len(list))
	for _, element := range list {
		if matches(element) {
			kept = append(kept, element)
		}
	}
	return kept
}
