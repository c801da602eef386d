package rules

import (
	"slices"

	"kstate/model"
)

// A replicationSummary describes the health of replication between brokers, judging by the ISRs of
// the online partitions.
type replicationSummary struct {
	// synced holds the brokers that share an ISR with another broker.
	synced map[int32]bool
	// behind counts each broker's replicas that are out of sync although the broker, its log
	// directory and the leader all work.
	behind map[int32]int
	// nobodyInSync is set if no two brokers share an ISR and every live broker is behind.
	nobodyInSync bool
}

func (c *knownCluster) measureReplication() *replicationSummary {
	live := c.view.Live()
	isFaulty := map[int32]bool{}
	for _, id := range live {
		isFaulty[id] = c.brokerFault(id) != ""
	}

	summary := &replicationSummary{synced: map[int32]bool{}, behind: map[int32]int{}}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leadership == nil || p.State != model.OnlinePartition {
			continue
		}

		isr := p.Leadership.ISR
		if len(isr) > 1 {
			for _, id := range isr {
				summary.synced[id] = true
			}
		}

		for _, id := range p.SyncReplicas() {
			if slices.Contains(isr, id) {
				continue
			}
			hasKnownCause := isFaulty[id] || isFaulty[p.Leader()] ||
				c.view.OnOfflineDir(id, tp) || c.mayBeOnFailedDir(id, tp)
			if !hasKnownCause {
				summary.behind[id]++
			}
		}
	}

	someKeepUp := slices.ContainsFunc(live, func(id int32) bool { return summary.behind[id] == 0 })
	canJudge := !c.view.KRaft && !c.isPastedOutput() && len(live) > 1
	summary.nobodyInSync = canJudge && len(summary.synced) == 0 && !someKeepUp
	return summary
}

// replicationRoot is the Finding.Because value for findings caused by all brokers being out of sync.
const replicationRoot = "replication"

// root returns the Finding.Because value that blames a replica's lag on a cluster-wide replication
// failure. It returns "" unless all brokers are out of sync.
func (s *replicationSummary) root() string {
	if s.nobodyInSync {
		return replicationRoot
	}
	return ""
}
