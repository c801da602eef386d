package rules

import (
	"kstate/model"
)

// This file determines which dead brokers each offline partition is waiting for, and which could harm
// it by starting too early. The plans that start brokers choose their order from that.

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

// findLeaderlessPartitions returns the offline partitions that have a state znode and aren't being deleted.
// Call it through rp.leaderlessPartitions, which caches the result.
func (rp *remedyPlanner) findLeaderlessPartitions() []leaderlessPartition {
	list := make([]leaderlessPartition, 0, rp.view.OfflinePartitionCount)
	dead := rp.downBrokers()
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
			leaderless := leaderlessPartition{
				TopicPartition: tp,
				replicas:       p.Assignment.Replicas,
				deadInSync:     rp.downBrokersAmong(rp.cleanElectionCandidates(p)),
				awaitsElection: rp.hasOnlineCleanCandidate(tp),
				anyReplicaUp:   len(rp.onlineReplicas(tp)) > 0,
			}
			if mayBeUnclean && !leaderless.awaitsElection && len(leaderless.replicas) > 1 {
				leaderless.riskyToStart = rp.findRiskyToStart(&leaderless, dead)
			}
			list = append(list, leaderless)
		}
	}
	return list
}

// findRiskyToStart returns the dead brokers whose start may cause an unclean election for a partition
// that allows one. The argument dead lists all dead brokers.
func (rp *remedyPlanner) findRiskyToStart(p *leaderlessPartition, dead []int32) []int32 {
	// The controller looks for leaders whenever any broker starts. So if an out-of-sync replica is up,
	// or may be because the input doesn't show who is down, even a broker that doesn't host the
	// partition can set off its election.
	hasOutOfSyncReplica := len(p.deadInSync) < len(p.replicas)
	outOfSyncMayBeUp := hasOutOfSyncReplica && !rp.view.ShowsWhoIsDown()
	if p.anyReplicaUp || outOfSyncMayBeUp {
		return model.Without(dead, p.deadInSync)
	}
	return rp.downBrokersAmong(model.Without(p.replicas, p.deadInSync))
}
