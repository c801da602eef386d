package invariants

import (
	"slices"

	"kstate/model"
)

// These tell View.IsReplicaOnline whether a broker that is shutting down counts as online.
const (
	includeShuttingDown = true
	excludeShuttingDown = false
)

// checkElection checks an election's result against the in-memory state and the partition state
// znode that was read for the election.
func (c *Checker) checkElection(election *model.Elect) {
	if election.Verdict.Strategy == model.ReassignStrategy {
		c.event.reassigned[election.TopicPartition] = true
	}

	view := c.engine.View()
	old := c.stateZnodes.lastSeen[election.TopicPartition].state.LeaderAndIsr
	c.checkWinner(view, election, old)

	leader := election.Verdict.Leader
	if leader != model.NoLeader && !slices.Contains(old.ISR, leader) {
		c.checkUncleanElection(view, election, old)
	}
}

// checkWinner checks that an election chose the first eligible candidate and raised the leader
// epoch. Unless the election is unclean, an eligible candidate must be in the old ISR.
func (c *Checker) checkWinner(view *model.View, election *model.Elect, old model.LeaderAndIsr) {
	verdict := &election.Verdict
	candidates := candidatesOf(view, election)
	isLive := func(broker int32) bool { return canLead(view, election, broker) }
	isLiveInISR := func(broker int32) bool { return isLive(broker) && slices.Contains(old.ISR, broker) }
	firstLive := firstBroker(candidates, isLive)
	firstInISR := firstBroker(candidates, isLiveInISR)

	// Finding no leader can be right even if an unclean election was possible, since the controller
	// may have been unable to read the topic's config.
	if verdict.Leader == model.NoLeader && !verdict.Unclean {
		if firstInISR != model.NoLeader {
			c.report(invFirstEligibleWins, "%s: %d is live and in the ISR %v", election, firstInISR, old.ISR)
		}
		return
	}

	expected := firstInISR
	if verdict.Unclean {
		expected = firstLive
	}
	if verdict.Leader != expected {
		c.report(invFirstEligibleWins, "%s: the first in order are %d (in the ISR) and %d of %v",
			election, firstInISR, firstLive, candidates)
		return
	}

	if verdict.Leader != model.NoLeader && verdict.New.LeaderEpoch != old.LeaderEpoch+1 {
		c.report(invEpochRisesByOne, "%s: the epoch was %d", election, old.LeaderEpoch)
	}
}

// candidatesOf returns the replicas that an election's strategy considers, in order of preference.
func candidatesOf(view *model.View, election *model.Elect) []int32 {
	assignment := view.Assignment(election.TopicPartition)
	switch election.Verdict.Strategy {
	case model.ReassignStrategy:
		return assignment.Target()
	case model.PreferredStrategy:
		return assignment.Replicas[:min(1, len(assignment.Replicas))]
	default:
		return assignment.Replicas
	}
}

// canLead reports whether the election's strategy regards the replica on broker as live.
func canLead(view *model.View, election *model.Elect, broker int32) bool {
	tp := election.TopicPartition
	if election.Verdict.Strategy == model.ControlledShutdownStrategy {
		return view.IsReplicaOnline(broker, tp, includeShuttingDown) && !slices.Contains(view.ShuttingDown(), broker)
	}
	return view.IsReplicaOnline(broker, tp, excludeShuttingDown)
}

// firstBroker returns the first of the brokers that qualifies, or model.NoLeader if none does.
func firstBroker(brokers []int32, qualifies func(int32) bool) int32 {
	if i := slices.IndexFunc(brokers, qualifies); i >= 0 {
		return brokers[i]
	}
	return model.NoLeader
}

// checkUncleanElection checks an election whose winner is not in the old ISR.
func (c *Checker) checkUncleanElection(view *model.View, election *model.Elect, old model.LeaderAndIsr) {
	tp := election.TopicPartition
	verdict := &election.Verdict
	isOnline := func(broker int32) bool { return view.IsReplicaOnline(broker, tp, excludeShuttingDown) }
	requestedByAdmin := verdict.Strategy == model.OfflineUncleanStrategy
	allowedByConfig := verdict.Strategy == model.OfflineStrategy && c.uncleanAllowed[tp.Topic]

	switch {
	case slices.ContainsFunc(old.ISR, isOnline):
		c.report(invUncleanElection, "%s: a member of the ISR %v is online", election, old.ISR)
	case !requestedByAdmin && !allowedByConfig:
		c.report(invUncleanElection, "%s: nothing allowed it", election)
	case !slices.Equal(verdict.New.ISR, []int32{verdict.Leader}):
		c.report(invUncleanElection, "%s: ISR %v", election, verdict.New.ISR)
	case c.engine.Config().IBP.LeaderRecovery() && verdict.New.Recovery != model.Recovering:
		c.report(invUncleanElection, "%s: %s", election, verdict.New.Recovery)
	}
}
