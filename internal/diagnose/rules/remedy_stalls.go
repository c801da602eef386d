package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file has the remedies for a replicationStall: a group of replicas that stay behind their
// leaders for the same reason, as kstate found by sampling the logs over time. The follower may be merely
// slow, one of its logs may be damaged, or a connection may be broken.

// stallRemedies returns planStallRemedies(stall). The result is cached because every partition in the
// stall needs it.
func (rp *remedyPlanner) stallRemedies(stall *replicationStall) []Plan {
	if _, cached := rp.plansByStall[stall]; !cached {
		rp.plansByStall[stall] = slices.Clip(rp.planStallRemedies(stall))
	}
	return rp.plansByStall[stall]
}

// planStallRemedies returns the remedies for a replication stall, the most likely to help first.
// None of them is simulated, because simulated followers always catch up.
func (rp *remedyPlanner) planStallRemedies(stall *replicationStall) (plans []Plan) {
	if stall.merelySlow {
		return rp.slowFollowerRemedies(stall)
	}

	// A leader epoch that is too low can explain any other stall.
	for _, raise := range rp.raiseLeaderEpochs(stall.partitions) {
		causes := "a leader epoch lower than the one in its log, or else " + connectionFaults
		plans = append(plans, sequence(findCause(stall.followers[0], causes, serverLog), raise))
	}

	if stall.kind == LogNotReplicating {
		return append(plans, rp.stalledLogRemedies(stall)...)
	}
	return append(plans, rp.stalledConnectionRemedies(stall)...)
}

// slowFollowerRemedies returns the remedies for a follower that is fetching too slowly. It doesn't
// propose a restart, which would make the follower lag on all its partitions.
func (rp *remedyPlanner) slowFollowerRemedies(stall *replicationStall) []Plan {
	follower := stall.followers[0]
	find := inspectionStep("find out what is slowing broker %d down (%s, possibly on the leader's side). "+
		"If nothing is saturated, raise num.replica.fetchers", follower, slowness)
	relieve := repairNetwork("remove the bottleneck or reduce the write load", stall.connectionEnds...)
	return append([]Plan{sequence(find, relieve)}, rp.electOtherLeaders(stall)...)
}

// stalledLogRemedies returns the remedies for a follower that is stalled on some partitions but
// still fetches others from the same leader, which rules out a connection problem.
func (rp *remedyPlanner) stalledLogRemedies(stall *replicationStall) (plans []Plan) {
	follower := stall.followers[0]
	if examine := rp.suspectLeadersLog(stall); examine != nil {
		return append(examine, rp.restartAfterError(follower))
	}

	causes := fmt.Sprintf("a damaged log for %s, either there or on broker %d", stall.partitions[0], stall.leader)
	if rp.hasTopicID(stall.partitions[0].Topic) {
		causes += ", or a changed topic id"
	}
	find := findCause(follower, slowness+", or else "+causes, serverLog)

	for _, elect := range rp.electOtherLeaders(stall) {
		plans = append(plans, sequence(find, elect))
	}
	return append(plans, sequence(find, rp.restartAfterError(follower)), replaceLogs(stall))
}

// stalledConnectionRemedies returns the remedies for a stall that a broken connection may explain.
// Either the followers can't fetch from the leader, or the leader can't add them to the ISR.
func (rp *remedyPlanner) stalledConnectionRemedies(stall *replicationStall) (plans []Plan) {
	controller := rp.controllerStatus().ID
	if stall.kind == ISRNotExpanding && stall.leader != controller {
		plans = append(plans, rp.repairISRWrites(stall))
	}

	// Check the fetching even if the followers seem to have caught up. While nothing is being
	// written, a follower that is cut off looks the same.
	leaderIsSuspect := stall.kind == FollowerNotFetching &&
		rp.isolatedLeaders()[stall.leader] &&
		rp.firstStall(stall.leader) == nil
	for _, id := range stall.followers {
		repair := repairFetching(id, stall.leaders()...)
		if leaderIsSuspect {
			repair = sequence(examineLeader(stall.leader), repair)
		}
		plans = append(plans, repair)
	}

	// If the follower isn't missing any records, its leaders may be unable to write their ISRs
	// instead. Such a stall has at least two leaders, so one of them isn't the controller.
	if stall.caughtUp {
		leader := model.Without(stall.leaders(), []int32{controller})[0]
		repair := rp.repairISRWrites(&replicationStall{leader: leader, connectionEnds: []int32{leader, controller}})
		return append(plans, repair, moveIfISRChangesFail(leader))
	}

	// The remaining remedies are more disruptive.
	plans = append(plans, rp.electOtherLeaders(stall)...)
	if stall.kind == ISRNotExpanding {
		restart := rp.restart(stall.leader).withTextAppended(" if its server.log shows no attempt to expand the ISR")
		return append(plans, moveIfISRChangesFail(stall.leader), restart.withoutSimulation())
	}
	plans = append(plans, rp.restartAfterError(stall.followers[0]))

	// If the leader is at fault, the followers may have the only intact logs.
	if leaderIsSuspect {
		return plans
	}
	return append(plans, replaceLogs(stall))
}
