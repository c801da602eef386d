package whatif

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file compares the simulated logs of a partition's replicas, to tell whether a new leader lacks
// records that the others have.

// A replicaSet holds the simulated state of all replicas of one partition.
type replicaSet struct {
	replicas   []replica
	hasRecords bool              // assumed once the partition has had a leader
	diverged   state.Divergences // logs that are known to conflict; cleared by the next leader
}

// findOrAdd returns the replica on broker, adding an empty one if necessary. The pointer is valid
// only until the next call.
func (s *replicaSet) findOrAdd(broker int32) *replica {
	for i := range s.replicas {
		if s.replicas[i].broker == broker {
			return &s.replicas[i]
		}
	}
	s.replicas = append(s.replicas, emptyReplica(broker))
	return &s.replicas[len(s.replicas)-1]
}

func (s *replicaSet) allLogsEmpty() bool {
	return !slices.ContainsFunc(s.replicas, func(r replica) bool { return r.holds != noRecords })
}

// lossIfLedBy returns the data loss that would occur if the given replica became the leader and the
// others truncated their logs to match. Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.
func (s *replicaSet) lossIfLedBy(leader *replica) (loss Loss, lost bool) {
	leaderIsComplete := leader.holds == allRecords && !leader.stalled
	if !s.hasRecords || leaderIsComplete {
		return Loss{}, false
	}

	// Find the brokers that have, or had, records that the leader lacks.
	loss.All = leader.holds == noRecords
	var possiblyAhead []int32
	for i := range s.replicas {
		r := &s.replicas[i]
		divergesAt, diverged := s.diverged.Between(r.broker, leader.broker)
		switch {
		case diverged && r.holds != noRecords:
			loss.On = append(loss.On, r.broker)
			loss.AtLeast = max(loss.AtLeast, r.logEnd-divergesAt)
		case r.wiped || r.isLongerThan(leader):
			loss.On = append(loss.On, r.broker)
			loss.AtLeast = max(loss.AtLeast, r.recordsAhead(leader))
		case r != leader && r.holds != noRecords && !bothEndsKnown(r, leader):
			possiblyAhead = append(possiblyAhead, r.broker)
		}
	}

	// If no log is known to be ahead, assume the worst of those that can't be compared.
	if loss.On == nil {
		loss.On = possiblyAhead
	}
	slices.Sort(loss.On)

	return loss, loss.All || loss.On != nil || leader.stalled
}

// setLeader updates s for a new leader, whose log becomes authoritative. Producers are assumed to
// keep writing, so replicas outside isr fall behind.
func (s *replicaSet) setLeader(leader *replica, isr []int32) {
	leader.logEpoch = leader.leaderEpoch
	leader.stalled = false
	s.hasRecords = true
	s.diverged = nil

	for i := range s.replicas {
		r := &s.replicas[i]
		r.wiped = false
		switch {
		case r == leader || slices.Contains(isr, r.broker):
			r.setRecords(allRecords)
		case r.holds != noRecords:
			r.setRecords(someRecords)
		}
	}
}
