package rules

import (
	"slices"

	"kstate/model"
)

// A replicationSummary describes the health of replication between brokers, judging by the ISRs of
// the online partitions.
type replicationSummary struct {
	// sharesISR holds the brokers that share an ISR with another broker.
	sharesISR map[int32]bool

	// unexplainedLags counts each broker's replicas that are out of sync although the broker, its log
	// directory and the leader all work.
	unexplainedLags map[int32]int

	// failedEverywhere is set if replication has failed across the cluster: no two brokers share an ISR,
	// and every live broker has replicas that are out of sync for no known reason.
	failedEverywhere bool
}

// measureReplication summarizes the ISRs of all online partitions that aren't being deleted.
func (c *knownCluster) measureReplication() *replicationSummary {
	isFaulty := map[int32]bool{}
	for _, id := range c.view.Live() {
		isFaulty[id] = c.brokerFault(id) != ""
	}

	sharesISR := map[int32]bool{}
	unexplainedLags := map[int32]int{}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leadership == nil || p.State != model.OnlinePartition {
			continue
		}

		isr := p.Leadership.ISR
		if len(isr) > 1 {
			for _, id := range isr {
				sharesISR[id] = true
			}
		}

		expectedInISR := p.SyncReplicas()
		for _, id := range expectedInISR {
			if slices.Contains(isr, id) {
				continue
			}
			hasKnownCause := isFaulty[id] || isFaulty[p.Leader()] ||
				c.view.OnOfflineDir(id, tp) || c.mayBeOnFailedDir(id, tp)
			if !hasKnownCause {
				unexplainedLags[id]++
			}
		}
	}

	return &replicationSummary{
		sharesISR:        sharesISR,
		unexplainedLags:  unexplainedLags,
		failedEverywhere: len(sharesISR) == 0 && c.isEveryBrokerLagging(unexplainedLags),
	}
}

// isEveryBrokerLagging reports whether there are several live brokers and each is known to have a lagging
// replica. lags holds the number of such replicas by broker.
func (c *knownCluster) isEveryBrokerLagging(lags map[int32]int) bool {
	// Under KRaft, ZooKeeper doesn't show which brokers are up. Pasted tool output shows too little as well.
	if c.view.KRaft || c.isPastedOutput() {
		return false
	}

	live := c.view.Live()
	keepsUp := func(id int32) bool { return lags[id] == 0 }
	return len(live) > 1 && !slices.ContainsFunc(live, keepsUp)
}

// replicationCauseID identifies a cluster-wide replication failure as the root cause of other findings, in
// their Because field.
const replicationCauseID = "replication"

// rootCauseID returns replicationCauseID if replication has failed across the cluster, and "" otherwise.
func (s *replicationSummary) rootCauseID() string {
	if s.failedEverywhere {
		return replicationCauseID
	}
	return ""
}
