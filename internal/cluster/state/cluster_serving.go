package state

import (
	"kstate/internal/util/cow"
	"kstate/model"
)

// The registrations in /brokers/ids don't always show which brokers are up: brokers in KRaft mode
// have none, a paste may omit them, and one may be malformed. kstate then counts a broker as live if
// it serves a partition, that is, if a state znode names it as the leader or an in-sync follower.
// For brokers in KRaft mode, it does so only during dual write, since the states may otherwise be stale.
// Cluster.serving holds the number of partitions that each broker serves.

// infersLivenessFromStates reports whether broker liveness is inferred from partition states
// because the registrations don't show it.
func (s *Cluster) infersLivenessFromStates() bool {
	isDualWrite := s.cluster.KRaft && s.config.DualWrite
	isPasteWithoutBrokers := s.cluster.BrokersUnknown && s.Pasted()
	return isDualWrite || isPasteWithoutBrokers
}

// needsServingCounts reports whether s.serving must be kept up to date. The counts also decide
// whether a broker is live if its registration can't be parsed.
func (s *Cluster) needsServingCounts() bool {
	return s.infersLivenessFromStates() || len(s.unparsable) > 0
}

// forEachServing calls yield for each broker that must be up if the state znode is accurate, namely
// the leader and its in-sync followers.
func (m members) forEachServing(yield func(id int32)) {
	if m.leader < 0 {
		return
	}
	yield(m.leader)
	for _, id := range m.isr {
		if id >= 0 && id != m.leader {
			yield(id)
		}
	}
}

// updateServingCounts updates the per-broker partition counts after a change to tp, given the
// partition's previous members. A partition counts toward its leader and in-sync followers. The
// counts are maintained only while they are needed to infer which brokers are live.
func (s *Cluster) updateServingCounts(tp model.TopicPartition, before members) {
	if !s.needsServingCounts() {
		return
	}

	after := membersOf(s.cluster.Partition(tp))
	after.forEachServing(func(id int32) { s.serving[id]++ })
	before.forEachServing(func(id int32) {
		s.serving[id]--
		if s.serving[id] == 0 {
			delete(s.serving, id)
		}
	})

	// If the new counts change whether a broker is live, that affects its other partitions too.
	updateLiveness := func(id int32) {
		changed := s.updateLiveness(id)
		if changed {
			s.updateBrokerPartitions(id)
		}
	}
	before.forEachServing(updateLiveness)
	after.forEachServing(updateLiveness)
}

// recomputeAll recomputes all state that depends on which brokers are live.
func (s *Cluster) recomputeAll() {
	// Count anew how many partitions each broker serves.
	previous := s.serving
	s.serving = map[int32]int{}
	if s.needsServingCounts() {
		for t := range s.cluster.Topics() {
			for _, p := range t.Partitions() {
				membersOf(p).forEachServing(func(id int32) { s.serving[id]++ })
			}
		}
	}

	// A broker with an old or a new count may have gone down or come up.
	for id := range previous {
		s.updateLiveness(id)
	}
	for id := range s.serving {
		s.updateLiveness(id)
	}

	// Recompute the state of each partition, and whether each topic is eligible for deletion.
	for _, entry := range cow.All(&s.topics) {
		for n := range s.cluster.Topic(entry.name).Partitions() {
			s.updatePartitionStates(model.TP(entry.name, n))
		}
		s.updateDeletionEligibility(entry)
	}
}
