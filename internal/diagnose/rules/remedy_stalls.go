package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file has the remedies for a replicationStall: a group of replicas that stay behind their
// leaders for the same reason, as kstate found by sampling the logs over time. Such a stall can rarely
// be diagnosed from outside, so most plans first send the operator to a broker's server.log:
//
//	find the cause in broker 3's server.log (<the possible causes>)
//
// Every stall has at least one follower, leader and partition. Only a stall of kind FollowerNotFetching
// can have several leaders: stall.leaders() lists them, and stall.leader is the first.
//
// The functions return their plans in the order in which to try them, with the disruptive ones last.

// stallRemedies returns planStallRemedies(stall). The result is cached because every partition in the
// stall needs it, and is clipped so that callers can append to it.
func (rp *remedyPlanner) stallRemedies(stall *replicationStall) []Plan {
	if _, cached := rp.plansByStall[stall]; !cached {
		rp.plansByStall[stall] = slices.Clip(rp.planStallRemedies(stall))
	}
	return rp.plansByStall[stall]
}

// planStallRemedies returns the remedies for a replication stall. None of them is simulated, because
// simulated followers always catch up.
func (rp *remedyPlanner) planStallRemedies(stall *replicationStall) (plans []Plan) {
	if stall.fetchesTooSlowly {
		return rp.slowFollowerRemedies(stall)
	}

	// A leader epoch that is too low can explain any other stall.
	for _, raiseEpochs := range rp.raiseLeaderEpochs(stall.partitions) {
		causes := "a leader epoch lower than the one in its log, or else " + connectionFaults
		plans = append(plans, sequence(findCause(stall.followers[0], causes, serverLog), raiseEpochs))
	}

	switch stall.kind {
	case LogNotReplicating:
		return append(plans, rp.stalledLogRemedies(stall)...)
	case ISRNotExpanding:
		return append(plans, rp.stalledISRRemedies(stall)...)
	default: // FollowerNotFetching
		return append(plans, rp.stalledFetcherRemedies(stall)...)
	}
}

// slowFollowerRemedies returns the remedies for a follower that is fetching too slowly. It doesn't
// propose a restart, which would make the follower lag on all its partitions.
func (rp *remedyPlanner) slowFollowerRemedies(stall *replicationStall) []Plan {
	diagnose := inspectionStep("find out what is slowing broker %d down (%s, possibly on the leader's side). "+
		"If nothing is saturated, raise num.replica.fetchers", stall.followers[0], slownessCauses)
	repair := repairNetwork("remove the bottleneck or reduce the write load", stall.connectionEnds...)
	return append([]Plan{sequence(diagnose, repair)}, rp.electOtherLeaders(stall)...)
}

// stalledLogRemedies returns the remedies for a follower that is stalled on some partitions but
// still fetches others from the same leader, which rules out a connection problem.
func (rp *remedyPlanner) stalledLogRemedies(stall *replicationStall) (plans []Plan) {
	follower := stall.followers[0]
	restart := rp.restartIfFetcherFailed(follower)

	// If all of a partition's followers are stalled, the leader's log is the more likely cause.
	if plansForLeader := rp.examineSuspectLeaderLog(stall); len(plansForLeader) > 0 {
		return append(plansForLeader, restart)
	}

	tp := stall.partitions[0]
	causes := fmt.Sprintf("%s, or else a damaged log for %s, either there or on broker %d",
		slownessCauses, tp, stall.leader)
	if rp.hasTopicID(tp.Topic) {
		causes += ", or a changed topic id"
	}
	diagnose := findCause(follower, causes, serverLog)

	for _, elect := range rp.electOtherLeaders(stall) {
		plans = append(plans, sequence(diagnose, elect))
	}
	return append(plans, sequence(diagnose, restart), replaceDamagedFollowerLogs(stall))
}

// stalledISRRemedies returns the remedies for a leader that doesn't add its caught-up followers to the ISR.
func (rp *remedyPlanner) stalledISRRemedies(stall *replicationStall) (plans []Plan) {
	if stall.leader != rp.controllerStatus().ID {
		plans = append(plans, rp.repairISRWrites(stall.leader, stall.connectionEnds))
	}

	// The followers may only seem to have caught up. While nothing is being written, a follower that
	// is cut off looks the same.
	for _, follower := range stall.followers {
		plans = append(plans, repairFetching(follower, stall.leaders()...))
	}

	plans = append(plans, rp.electOtherLeaders(stall)...)
	restart := rp.restart(stall.leader).withTextAppended(" if its server.log shows no attempt to expand the ISR")
	return append(plans, moveIfISRChangesFail(stall.leader), restart.withoutSimulation())
}

// stalledFetcherRemedies returns the remedies for a follower that seems to fetch nothing from its leaders.
func (rp *remedyPlanner) stalledFetcherRemedies(stall *replicationStall) []Plan {
	plans := rp.reconnectStalledFollowers(stall)
	if stall.hasAllRecords {
		return append(plans, rp.caughtUpFollowerRemedies(stall)...)
	}

	plans = append(plans, rp.electOtherLeaders(stall)...)
	plans = append(plans, rp.restartIfFetcherFailed(stall.followers[0]))

	// If the leader is at fault, the followers may have the only intact logs.
	if !rp.isLeaderLikelyAtFault(stall.leader) {
		plans = append(plans, replaceDamagedFollowerLogs(stall))
	}
	return plans
}

// reconnectStalledFollowers returns a plan for each follower in the stall, which gets it to fetch again.
func (rp *remedyPlanner) reconnectStalledFollowers(stall *replicationStall) (plans []Plan) {
	for _, follower := range stall.followers {
		repair := repairFetching(follower, stall.leaders()...)
		if rp.isLeaderLikelyAtFault(stall.leader) {
			repair = sequence(examineLeader(stall.leader), repair)
		}
		plans = append(plans, repair)
	}
	return plans
}

// caughtUpFollowerRemedies returns the remedies for a follower that is missing no records. It may be
// fetching after all, from leaders that are unable to write their ISRs.
func (rp *remedyPlanner) caughtUpFollowerRemedies(stall *replicationStall) []Plan {
	// Such a stall has at least two leaders, so one of them isn't the controller.
	controller := rp.controllerStatus().ID
	leader := model.Without(stall.leaders(), []int32{controller})[0]
	return []Plan{rp.repairISRWrites(leader, []int32{leader, controller}), moveIfISRChangesFail(leader)}
}

// isLeaderLikelyAtFault reports whether several followers lag behind this leader and no other, while
// the leader itself isn't a stalled follower of any partition.
func (rp *remedyPlanner) isLeaderLikelyAtFault(leader int32) bool {
	return rp.isolatedLeaders()[leader] && rp.firstStall(leader) == nil
}
