package engine

import (
	"slices"

	"kstate/model"
)

// This file decides the four elections. Each has an algorithm that picks the leader, and a leaderFor function that
// adds the new ISR and the brokers to tell. They are plain functions, because previews use them without an engine.

// candidacy has everything that the election of one partition depends on.
type candidacy struct {
	tp         model.TopicPartition
	record     *model.LeaderAndIsr // from the state znode; nil: nobody can be elected
	assignment model.ReplicaAssignment
	unclean    bool   // unclean election is allowed
	setting    string // see model.Elect
	recovery   bool   // the inter-broker protocol has the recovery state
}

// electorate tells which brokers can be elected. *model.View implements it.
type electorate interface {
	IsReplicaOnline(broker int32, tp model.TopicPartition, includeShuttingDown bool) bool
	IsLiveOrShuttingDown(broker int32) bool
	OnOfflineDir(broker int32, tp model.TopicPartition) bool
	ShuttingDown() []int32
	ShowsWhoIsDown() bool
}

// elect decides an election. It changes nothing.
// Kafka: kafka.controller.Election.
func elect(v electorate, s model.Strategy, c candidacy) model.Verdict {
	switch s {
	case model.ReassignStrategy:
		return leaderForReassign(v, c)
	case model.PreferredStrategy:
		return leaderForPreferredReplica(v, c)
	case model.ControlledShutdownStrategy:
		return leaderForControlledShutdown(v, c)
	}
	return leaderForOffline(v, s, c)
}

// leaderForOffline chooses the first assigned replica that is online and in the ISR. If there
// is none and unclean election is allowed, it chooses the first online one.
// Kafka: Election.leaderForOffline.
func leaderForOffline(v electorate, s model.Strategy, c candidacy) model.Verdict {
	out := judge(v, s, c, c.assignment.Replicas, false)
	for _, x := range out.Candidates {
		if x.Online {
			out.Recipients = append(out.Recipients, x.Broker)
		}
	}
	if c.record == nil {
		out.Why = "the leadership record is not available"
		return out
	}
	out.Leader, out.Unclean = offlinePartitionLeaderElection(out.Candidates, c.unclean)
	switch {
	case out.Leader == model.NoLeader && len(out.Recipients) == 0:
		out.Why = "no assigned replica is online"
	case out.Leader == model.NoLeader:
		out.Why = "no online replica is in the ISR and unclean election is not allowed"
	case slices.Contains(c.record.ISR, out.Leader):
		isr := keep(c.record.ISR, func(b int32) bool { return v.IsReplicaOnline(b, c.tp, excludeShuttingDown) })
		out.New = new(c.record.NewLeaderAndIsr(out.Leader, isr))
	case c.recovery:
		out.New = new(c.record.NewRecoveringLeaderAndIsr(out.Leader, []int32{out.Leader}))
	default:
		out.New = new(c.record.NewLeaderAndIsr(out.Leader, []int32{out.Leader}))
	}
	return out
}

// leaderForReassign chooses the first new replica that is online and in the ISR.
// Kafka: Election.leaderForReassign.
func leaderForReassign(v electorate, c candidacy) model.Verdict {
	target := c.assignment.Target()
	out := judge(v, model.ReassignStrategy, c, target, false)
	out.Leader = reassignPartitionLeaderElection(out.Candidates)
	out.Recipients = target
	return keepISR(out, c, "no target replica is online and in the ISR")
}

// leaderForPreferredReplica chooses the first assigned replica if it is online and in the ISR.
// Kafka: Election.leaderForPreferredReplica.
func leaderForPreferredReplica(v electorate, c candidacy) model.Verdict {
	out := judge(v, model.PreferredStrategy, c, c.assignment.Replicas[:min(1, len(c.assignment.Replicas))], false)
	out.Leader = preferredReplicaPartitionLeaderElection(out.Candidates)
	out.Recipients = c.assignment.Replicas
	why := "it has no replicas"
	if len(out.Candidates) > 0 {
		why = out.Candidates[0].Obstacle()
	}
	return keepISR(out, c, why)
}

// keepISR completes the verdict of an election that changes only the leader. why explains a failure.
func keepISR(out model.Verdict, c candidacy, why string) model.Verdict {
	if out.Leader == model.NoLeader || c.record == nil {
		out.Leader, out.Why = model.NoLeader, why
		return out
	}
	out.New = new(c.record.NewLeader(out.Leader))
	return out
}

// leaderForControlledShutdown picks the first assigned replica that is registered, in the
// ISR, and not shutting down itself. All brokers that are shutting down leave the ISR.
// Kafka: Election.leaderForControlledShutdown.
func leaderForControlledShutdown(v electorate, c candidacy) model.Verdict {
	out := judge(v, model.ControlledShutdownStrategy, c, c.assignment.Replicas, true)
	for _, x := range out.Candidates {
		if x.Online {
			out.Recipients = append(out.Recipients, x.Broker)
		}
	}
	out.Leader = controlledShutdownPartitionLeaderElection(out.Candidates)
	if out.Leader == model.NoLeader || c.record == nil {
		out.Leader, out.Why = model.NoLeader, "no registered replica in the ISR stays up"
		return out
	}
	out.New = new(c.record.NewLeaderAndIsr(out.Leader, model.Without(c.record.ISR, v.ShuttingDown())))
	return out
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

// reassignPartitionLeaderElection returns the first replica of the target assignment that is online and in the ISR.
// Kafka: PartitionLeaderElectionAlgorithms.reassignPartitionLeaderElection.
func reassignPartitionLeaderElection(target []model.Candidate) int32 {
	return first(target, isOnlineAndInSync)
}

// preferredReplicaPartitionLeaderElection returns the first replica if it is online and in the ISR. It tries no other.
// Kafka: PartitionLeaderElectionAlgorithms.preferredReplicaPartitionLeaderElection.
func preferredReplicaPartitionLeaderElection(assigned []model.Candidate) int32 {
	if len(assigned) == 0 || !isOnlineAndInSync(&assigned[0]) {
		return model.NoLeader
	}
	return assigned[0].Broker
}

// controlledShutdownPartitionLeaderElection returns the first replica that is online, in the ISR and not shutting
// down. Only in this election does a broker that is shutting down still count as online.
// Kafka: PartitionLeaderElectionAlgorithms.controlledShutdownPartitionLeaderElection.
func controlledShutdownPartitionLeaderElection(assigned []model.Candidate) int32 {
	return first(assigned, func(c *model.Candidate) bool { return isOnlineAndInSync(c) && !c.ShuttingDown })
}

func isOnlineAndInSync(c *model.Candidate) bool { return c.Online && c.InISR }

// judge notes for each candidate, in order, which conditions it meets.
func judge(v electorate, s model.Strategy, c candidacy, candidates []int32, includeShuttingDown bool) model.Verdict {
	out := model.Verdict{Strategy: s, Leader: model.NoLeader, Candidates: make([]model.Candidate, 0, len(candidates))}
	for _, b := range candidates {
		out.Candidates = append(out.Candidates, model.Candidate{
			Broker:       b,
			Registered:   v.IsLiveOrShuttingDown(b),
			Unknown:      !v.ShowsWhoIsDown() && !v.IsLiveOrShuttingDown(b),
			ShuttingDown: slices.Contains(v.ShuttingDown(), b),
			OfflineDir:   v.OnOfflineDir(b, c.tp),
			Online:       v.IsReplicaOnline(b, c.tp, includeShuttingDown),
			InISR:        c.record != nil && slices.Contains(c.record.ISR, b),
		})
	}
	return out
}

// first returns the first broker that meets a condition, or model.NoLeader.
func first(cs []model.Candidate, ok func(*model.Candidate) bool) int32 {
	for i := range cs {
		if ok(&cs[i]) {
			return cs[i].Broker
		}
	}
	return model.NoLeader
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

// electable tells why an election by the operator skips a partition, or returns ErrNone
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

// preferredNeeded tells whether the leader is not the first assigned replica. The
// partition must have a leadership record.
func preferredNeeded(p *model.Partition) bool {
	return len(p.Assignment.Replicas) == 0 || p.Leadership.Leader != p.Assignment.Replicas[0]
}

// uncleanNeeded tells whether there is no leader, or its broker is not live. A failed log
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

func anyOnline(v electorate, tp model.TopicPartition, ids []int32) bool {
	return slices.ContainsFunc(ids, func(b int32) bool { return v.IsReplicaOnline(b, tp, excludeShuttingDown) })
}
