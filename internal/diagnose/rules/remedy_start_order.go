package rules

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file finds an order in which dead brokers can start without causing an unclean election.
// For example, if an offline partition allows unclean election and has replicas 1 and 2 but only 2 in
// its ISR, then broker 2 must be up before broker 1 starts.

// A leaderlessPartition describes an offline partition and the dead brokers whose start order affects its
// next election.
type leaderlessPartition struct {
	model.TopicPartition
	replicas []int32

	// deadInSync are the dead brokers in the ISR, which hold all the records unless they lost their disks.
	deadInSync []int32
	// riskyToStart are the dead brokers whose start may cause an unclean election, until one of deadInSync is up.
	riskyToStart []int32

	awaitsElection bool // an in-sync replica is up, but the controller hasn't elected it
	anyReplicaUp   bool // some replica is up, whether or not it is in sync
}

// needsUncleanElection reports whether the partition has several replicas but can't get a leader
// from its ISR, no matter which brokers start.
func (p leaderlessPartition) needsUncleanElection() bool {
	return len(p.deadInSync) == 0 && !p.awaitsElection && len(p.replicas) > 1
}

// findLeaderless returns the offline partitions that have a state znode and aren't being deleted.
// Call it through rp.leaderlessPartitions, which caches the result.
func (rp *remedyPlanner) findLeaderless() []leaderlessPartition {
	list := make([]leaderlessPartition, 0, rp.view.OfflinePartitionCount)
	down := rp.downBrokers()
	for t := range rp.view.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || rp.view.IsQueued(t.Name) {
			continue
		}
		mayBeUnclean := rp.mayAllowUncleanElection(t.Name)

		for n, p := range t.Partitions() {
			if p.Leadership == nil || p.State != model.OfflinePartition {
				continue
			}
			tp := model.TP(t.Name, n)
			offline := leaderlessPartition{
				TopicPartition: tp,
				replicas:       p.Assignment.Replicas,
				deadInSync:     rp.downBrokersAmong(rp.cleanElectionCandidates(p)),
				awaitsElection: rp.hasOnlineCleanCandidate(tp),
				anyReplicaUp:   len(rp.onlineReplicas(tp)) > 0,
			}
			if mayBeUnclean && !offline.awaitsElection && len(offline.replicas) > 1 {
				offline.riskyToStart = rp.findRiskyToStart(&offline, down)
			}
			list = append(list, offline)
		}
	}
	return list
}

// findRiskyToStart returns the dead brokers whose start may cause an unclean election for a partition
// that allows one. The argument down lists all dead brokers.
func (rp *remedyPlanner) findRiskyToStart(p *leaderlessPartition, down []int32) []int32 {
	// The controller looks for leaders whenever any broker starts. So if an out-of-sync replica is up,
	// or may be because the input doesn't show who is down, even a broker that doesn't host the
	// partition can set off its election.
	hasOutOfSyncReplica := len(p.deadInSync) < len(p.replicas)
	outOfSyncMayBeUp := hasOutOfSyncReplica && !rp.view.ShowsWhoIsDown()
	if p.anyReplicaUp || outOfSyncMayBeUp {
		return model.Without(down, p.deadInSync)
	}
	return rp.downBrokersAmong(model.Without(p.replicas, p.deadInSync))
}

// startGroup returns the dead brokers in ids, plus any other dead brokers that must be started in
// the same plan for it to be safe. Two brokers belong together if they share an offline partition
// or if one must start before the other.
func (rp *remedyPlanner) startGroup(ids []int32) []int32 {
	group := rp.downBrokersAmong(ids)
	isLeftOut := func(id int32) bool { return !slices.Contains(group, id) && !rp.view.IsLiveOrShuttingDown(id) }

	// A new member may link the group to further partitions, so repeat until it stops growing.
	previousSize := 0
	for len(group) > previousSize {
		previousSize = len(group)
		for _, p := range rp.leaderlessPartitions() {
			if len(p.deadInSync) == 0 {
				continue // no order can protect it
			}
			if !overlap(p.replicas, group) && !overlap(p.riskyToStart, group) {
				continue // the group doesn't affect it
			}
			if slices.ContainsFunc(p.replicas, isLeftOut) || slices.ContainsFunc(p.riskyToStart, isLeftOut) {
				group = rp.downBrokersAmong(slices.Concat(group, p.replicas, p.riskyToStart))
			}
		}
	}

	// A broker with an unparsable registration looks dead, but may be running.
	return slices.DeleteFunc(group, rp.hasUnparsableRegistration)
}

// startInOrder returns a plan that starts the given brokers in an order that avoids unclean
// elections in the given offline partitions. It assumes that the brokers still have their data.
func (rp *remedyPlanner) startInOrder(ids []int32, offline []leaderlessPartition) Plan {
	stages, unprotected := planStartStages(ids, offline)

	plan := rp.disableUnclean(topicsOf(unprotected))
	for i, stage := range stages {
		if i < len(stages)-1 {
			plan = sequence(plan, rp.startStageAndWait(stage))
		} else {
			plan = sequence(plan, rp.startLastStage(stage))
		}
	}

	if len(stages) > ShortListLen {
		return plan.withCaveat("the order matters only if unclean election is enabled for the brokers or a topic")
	}
	return plan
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
	ids []int32, offline []leaderlessPartition,
) (stages [][]int32, unprotected []model.TopicPartition) {
	// The order matters to a partition if a broker that is risky for it is to start. It can protect
	// the partition only if one of its in-sync replicas is to start too.
	var awaitingInSync []*leaderlessPartition
	for i := range offline {
		p := &offline[i]
		if !overlap(p.riskyToStart, ids) {
			continue
		}
		if overlap(p.deadInSync, ids) {
			awaitingInSync = append(awaitingInSync, p)
		} else {
			unprotected = append(unprotected, p.TopicPartition)
		}
	}

	for remaining := ids; len(remaining) > 0; {
		stage := brokersSafeToStart(remaining, awaitingInSync)

		// If no broker is safe to start, give up on those partitions and start all the rest together.
		if len(stage) == 0 {
			for _, p := range awaitingInSync {
				unprotected = append(unprotected, p.TopicPartition)
			}
			stage = remaining
		}

		stages = append(stages, stage)
		remaining = model.Without(remaining, stage)
		awaitingInSync = slices.DeleteFunc(awaitingInSync, func(p *leaderlessPartition) bool {
			return overlap(p.deadInSync, stage)
		})
	}
	return stages, unprotected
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
