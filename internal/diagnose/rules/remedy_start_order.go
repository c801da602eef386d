package rules

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file finds an order in which dead brokers can start without causing an unclean election.
// For example, if an offline partition allows unclean election and has replicas 1 and 2 but only 2 in
// its ISR, then broker 2 must be up before broker 1 starts. A leaderlessPartition records this by having
// broker 2 in deadInSync and broker 1 in riskyToStart.

// brokersToStartTogether returns the dead brokers in ids, plus any other dead brokers that must be started in
// the same plan for it to be safe. Two brokers belong together if they share an offline partition
// or if one must start before the other.
func (rp *remedyPlanner) brokersToStartTogether(ids []int32) []int32 {
	group := rp.downBrokersAmong(ids)

	// A new member may link the group to further partitions, so repeat until it stops growing.
	for {
		extended := rp.extendStartGroup(group)
		if len(extended) == len(group) {
			break
		}
		group = extended
	}

	// A broker with an unparsable registration looks dead, but may be running.
	return slices.DeleteFunc(group, rp.hasUnparsableRegistration)
}

// extendStartGroup returns group plus the dead brokers that matter to the same offline partitions.
func (rp *remedyPlanner) extendStartGroup(group []int32) []int32 {
	for _, p := range rp.leaderlessPartitions() {
		orderCanProtect := len(p.deadInSync) > 0
		isAffected := overlap(p.replicas, group) || overlap(p.riskyToStart, group)
		if !orderCanProtect || !isAffected {
			continue
		}
		if rp.hasDeadBrokerOutside(p.replicas, group) || rp.hasDeadBrokerOutside(p.riskyToStart, group) {
			group = rp.downBrokersAmong(slices.Concat(group, p.replicas, p.riskyToStart))
		}
	}
	return group
}

// hasDeadBrokerOutside reports whether ids includes a dead broker that isn't in group.
func (rp *remedyPlanner) hasDeadBrokerOutside(ids, group []int32) bool {
	for _, id := range ids {
		if !slices.Contains(group, id) && !rp.view.IsLiveOrShuttingDown(id) {
			return true
		}
	}
	return false
}

// startInOrder returns a plan that starts the given brokers in an order that avoids unclean
// elections in the given partitions. It assumes that the brokers still have their data.
func (rp *remedyPlanner) startInOrder(ids []int32, partitions []leaderlessPartition) Plan {
	stages, unprotected := planStartStages(ids, partitions)

	plan := rp.disableUnclean(topicsOf(unprotected))
	for i, stage := range stages {
		if i < len(stages)-1 {
			plan = sequence(plan, rp.startStageAndWait(stage))
		} else {
			plan = sequence(plan, rp.startLastStage(stage))
		}
	}

	// A long list of stages is tedious to follow, so tell the operator when it can be ignored.
	if len(stages) > ShortListLen {
		return plan.withCaveat("the order matters only if unclean election is enabled for the brokers or a topic")
	}
	return plan
}

// startInOrderAndWait is like startInOrder, but also waits for the brokers that start last.
func (rp *remedyPlanner) startInOrderAndWait(ids []int32, offline []leaderlessPartition) Plan {
	plan := rp.startInOrder(ids, offline)
	startedLast := plan.actions[len(plan.actions)-1].brokers
	andWait := text.Pluralf(len(startedLast), " and wait until it is up", " and wait until they are up")
	return plan.withTextAppended("%s", andWait)
}

// startStageAndWait returns a step such as "start broker 2 and wait until it is up".
func (rp *remedyPlanner) startStageAndWait(ids []int32) Plan {
	ending := text.Pluralf(len(ids), " and wait until it is up", " and wait until they are up")
	if !rp.view.ShowsWhoIsDown() {
		ending = text.Pluralf(len(ids),
			" if it is down, and wait until it is up",
			" if they are down, and wait until they are up")
	}
	return start(ids...).withTextAppended("%s", ending)
}

// startLastStage returns a step such as "start broker 2", or "start broker 2 if it is down".
func (rp *remedyPlanner) startLastStage(ids []int32) Plan {
	if rp.view.ShowsWhoIsDown() {
		return start(ids...)
	}
	return start(ids...).withTextAppended("%s", text.Pluralf(len(ids), " if it is down", " if they are down"))
}

// planStartStages divides the given brokers into stages that can be started without causing an unclean
// election. For each of the given partitions, an in-sync replica starts before any broker that
// could trigger such an election. It always finds a safe order if one exists, because starting one
// broker never makes another unsafe. If none exists, the second result lists the partitions for
// which unclean election must be disabled.
func planStartStages(
	ids []int32, partitions []leaderlessPartition,
) (stages [][]int32, unprotected []model.TopicPartition) {
	atRisk, unprotected := partitionsAtRiskFromStarts(ids, partitions)

	for remaining := ids; len(remaining) > 0; {
		stage := brokersSafeToStart(remaining, atRisk)

		// If no broker is safe to start, give up on those partitions and start all the rest together.
		if len(stage) == 0 {
			for _, p := range atRisk {
				unprotected = append(unprotected, p.TopicPartition)
			}
			return append(stages, remaining), unprotected
		}

		stages = append(stages, stage)
		remaining = model.Without(remaining, stage)

		// A partition is safe once one of its in-sync replicas is up.
		atRisk = slices.DeleteFunc(atRisk, func(p *leaderlessPartition) bool { return overlap(p.deadInSync, stage) })
	}
	return stages, unprotected
}

// partitionsAtRiskFromStarts returns the partitions in which starting the given brokers may cause an
// unclean election. The right order can protect a partition only if ids includes one of its in-sync replicas.
func partitionsAtRiskFromStarts(
	ids []int32, partitions []leaderlessPartition,
) (protectable []*leaderlessPartition, unprotected []model.TopicPartition) {
	for i := range partitions {
		p := &partitions[i]
		if !overlap(p.riskyToStart, ids) {
			continue
		}
		if overlap(p.deadInSync, ids) {
			protectable = append(protectable, p)
		} else {
			unprotected = append(unprotected, p.TopicPartition)
		}
	}
	return protectable, unprotected
}

// brokersSafeToStart returns the brokers in ids whose start can't cause an unclean election in any
// of the given partitions.
func brokersSafeToStart(ids []int32, partitions []*leaderlessPartition) []int32 {
	safe := slices.Clone(ids)
	for _, p := range partitions {
		safe = slices.DeleteFunc(safe, func(id int32) bool { return slices.Contains(p.riskyToStart, id) })
	}
	return safe
}
