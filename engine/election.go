package engine

import (
	"slices"

	"kstate/model"
)

// This file decides the four elections:
//
//	election             runs when                          elects                             the ISR
//	offline              a partition has no leader          the first replica in sync          loses its offline members
//	  if unclean         and its whole ISR is offline       the first online replica           is only the new leader
//	reassign             a move removes or lacks a leader   the first target replica in sync   stays
//	preferred            a client or the balancer asks      the first replica, if in sync      stays
//	controlled shutdown  the leader is about to stop        the first in sync that stays up    loses all that are stopping
//
// "First" is by the order of the assignment, never that of the ISR, and only online replicas count.
//
// Each has an algorithm that picks the leader, and a leaderFor function that adds the new ISR and the brokers to tell.
// They are pure functions, because previews use them without an engine. partitionStateMachine writes their verdicts.

// A candidacy holds the partition data that a leader election needs.
type candidacy struct {
	tp         model.TopicPartition
	record     *model.LeaderAndIsr // from the state znode; if it is nil, no replica is in sync, and nobody is elected
	assignment model.ReplicaAssignment
	unclean    bool   // an unclean election is allowed
	setting    string // what allows or forbids that, for the screen
	recovery   bool   // the brokers can be told that a leader was elected uncleanly (KIP-704)
}

// An electorate provides the broker state that a leader election needs. *model.View implements it.
type electorate interface {
	IsReplicaOnline(broker int32, tp model.TopicPartition, includeShuttingDown bool) bool
	IsLiveOrShuttingDown(broker int32) bool
	OnOfflineDir(broker int32, tp model.TopicPartition) bool
	ShuttingDown() []int32
	ShowsWhoIsDown() bool
}

// elect decides the election of one partition. The verdict has either a new state, or the reason why there is none.
// Kafka: kafka.controller.Election.
func elect(brokers electorate, strategy model.Strategy, c candidacy) model.Verdict {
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

// isOfflineElection is true for two strategies. They differ only in who allows an unclean election: the topic's
// config for OfflineStrategy, and the request itself for OfflineUncleanStrategy.
func isOfflineElection(strategy model.Strategy) bool {
	return strategy == model.OfflineStrategy || strategy == model.OfflineUncleanStrategy
}

// leaderForOffline replaces a leader that is gone. It is the only election that can lose records.
// Kafka: Election.leaderForOffline.
func leaderForOffline(brokers electorate, strategy model.Strategy, c candidacy) model.Verdict {
	verdict := newVerdict(brokers, strategy, c, c.assignment.Replicas, excludeShuttingDown)
	onlineReplicas := onlineCandidates(verdict.Candidates)
	verdict.Recipients = onlineReplicas
	if c.record == nil {
		verdict.Why = "the leadership record is not available"
		return verdict
	}
	verdict.Leader, verdict.Unclean = offlinePartitionLeaderElection(verdict.Candidates, c.unclean)
	switch leader := verdict.Leader; {
	case len(onlineReplicas) == 0:
		verdict.Why = "no assigned replica is online"
	case leader == model.NoLeader:
		verdict.Why = "no online replica is in the ISR and unclean election is not allowed"
	case verdict.Unclean:
		verdict.New = new(stateAfterUncleanElection(c, leader))
	default:
		verdict.New = new(c.record.NewLeaderAndIsr(leader, onlineAmong(brokers, c.tp, c.record.ISR)))
	}
	return verdict
}

// offlinePartitionLeaderElection returns the first replica that is online and in the ISR. Failing that, an unclean
// election takes the first online one, which may lack acknowledged records.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func offlinePartitionLeaderElection(assigned []model.Candidate, uncleanAllowed bool) (leader int32, unclean bool) {
	leader = first(assigned, isOnlineAndInSync)
	if leader != model.NoLeader || !uncleanAllowed {
		return leader, false
	}
	leader = first(assigned, func(c *model.Candidate) bool { return c.Online })
	return leader, leader != model.NoLeader
}

// stateAfterUncleanElection has only the new leader in its ISR: every other replica must first adopt that log.
func stateAfterUncleanElection(c candidacy, leader int32) model.LeaderAndIsr {
	isr := []int32{leader}
	if c.recovery {
		return c.record.NewRecoveringLeaderAndIsr(leader, isr)
	}
	return c.record.NewLeaderAndIsr(leader, isr)
}

// leaderForReassign hands the leadership to one of the replicas that a reassignment keeps or adds. The others leave the
// ISR afterwards, when they are stopped.
// Kafka: Election.leaderForReassign.
func leaderForReassign(brokers electorate, c candidacy) model.Verdict {
	targetReplicas := c.assignment.Target()
	verdict := newVerdict(brokers, model.ReassignStrategy, c, targetReplicas, excludeShuttingDown)
	verdict.Recipients = targetReplicas
	verdict.Leader = reassignPartitionLeaderElection(verdict.Candidates)
	if verdict.Leader == model.NoLeader {
		verdict.Why = "no target replica is online and in the ISR"
		return verdict
	}
	verdict.New = new(c.record.NewLeader(verdict.Leader))
	return verdict
}

// reassignPartitionLeaderElection returns the first replica of the target assignment that is online and in the ISR.
// Kafka: PartitionLeaderElectionAlgorithms.reassignPartitionLeaderElection.
func reassignPartitionLeaderElection(target []model.Candidate) int32 {
	return first(target, isOnlineAndInSync)
}

// leaderForPreferredReplica hands the leadership back to the first assigned replica, as after that broker's restart.
// Kafka: Election.leaderForPreferredReplica.
func leaderForPreferredReplica(brokers electorate, c candidacy) model.Verdict {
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
		verdict.New = new(c.record.NewLeader(verdict.Leader))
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
func leaderForControlledShutdown(brokers electorate, c candidacy) model.Verdict {
	verdict := newVerdict(brokers, model.ControlledShutdownStrategy, c, c.assignment.Replicas, includeShuttingDown)
	verdict.Recipients = onlineCandidates(verdict.Candidates)
	verdict.Leader = controlledShutdownPartitionLeaderElection(verdict.Candidates)
	if verdict.Leader == model.NoLeader {
		verdict.Why = "no registered replica in the ISR stays up"
		return verdict
	}
	isr := model.Without(c.record.ISR, brokers.ShuttingDown())
	verdict.New = new(c.record.NewLeaderAndIsr(verdict.Leader, isr))
	return verdict
}

// controlledShutdownPartitionLeaderElection returns the first replica that is online, in the ISR and not shutting
// down. Only in this election does a broker that is shutting down still count as online.
// Kafka: PartitionLeaderElectionAlgorithms.controlledShutdownPartitionLeaderElection.
func controlledShutdownPartitionLeaderElection(assigned []model.Candidate) int32 {
	return first(assigned, func(c *model.Candidate) bool { return isOnlineAndInSync(c) && !c.ShuttingDown })
}

// newVerdict returns a verdict without a leader. It lists the conditions that each replica meets, both for the
// algorithm and for the screen, which explains the choice.
func newVerdict(brokers electorate, strategy model.Strategy, c candidacy, replicas []int32, shuttingDownIsOnline bool) model.Verdict {
	candidates := make([]model.Candidate, len(replicas))
	for i, broker := range replicas {
		isRegistered := brokers.IsLiveOrShuttingDown(broker)
		candidates[i] = model.Candidate{
			Broker:       broker,
			Registered:   isRegistered,
			Unknown:      !isRegistered && !brokers.ShowsWhoIsDown(), // in a preview from pasted output
			ShuttingDown: slices.Contains(brokers.ShuttingDown(), broker),
			OfflineDir:   brokers.OnOfflineDir(broker, c.tp),
			Online:       brokers.IsReplicaOnline(broker, c.tp, shuttingDownIsOnline),
			InISR:        c.record != nil && slices.Contains(c.record.ISR, broker),
		}
	}
	return model.Verdict{Strategy: strategy, Leader: model.NoLeader, Candidates: candidates}
}

func isOnlineAndInSync(c *model.Candidate) bool { return c.Online && c.InISR }

// first returns the first broker that qualifies, or model.NoLeader.
func first(candidates []model.Candidate, qualifies func(*model.Candidate) bool) int32 {
	for i := range candidates {
		if qualifies(&candidates[i]) {
			return candidates[i].Broker
		}
	}
	return model.NoLeader
}

func onlineCandidates(candidates []model.Candidate) (online []int32) {
	for _, candidate := range candidates {
		if candidate.Online {
			online = append(online, candidate.Broker)
		}
	}
	return online
}

func onlineAmong(brokers electorate, tp model.TopicPartition, replicas []int32) []int32 {
	return keep(replicas, func(broker int32) bool { return brokers.IsReplicaOnline(broker, tp, excludeShuttingDown) })
}

func anyOnline(brokers electorate, tp model.TopicPartition, replicas []int32) bool {
	return slices.ContainsFunc(replicas, func(broker int32) bool { return brokers.IsReplicaOnline(broker, tp, excludeShuttingDown) })
}

// keep returns a new list with the entries that meet a condition.
func keep[T any](list []T, ok func(T) bool) []T {
	out := make([]T, 0, len(list))
	for _, x := range list {
		if ok(x) {
			out = append(out, x)
		}
	}
	return out
}
