package probe

// These tests check when a broker's metadata counts as different from ZooKeeper. They use a round
// without real brokers (see helpers_test.go), and fill in the responses themselves.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// newRoundWithLeader returns a round in which brokers 0 and 1 have responded. In ZooKeeper, tp has
// the given leader, leader epoch 5, and broker 0 as its only replica and ISR member.
func newRoundWithLeader(leader int32) (r *round, tp model.TopicPartition) {
	tp = model.TP("t0", 0)
	r = newTestRound(&Prober{}, clusterSize{brokers: 2, topics: 1})
	r.cluster.Apply(stateZnode(tp, model.LeaderAndIsr{Leader: leader, LeaderEpoch: 5, ISR: []int32{0}}))
	r.view = r.cluster.View()
	for _, b := range r.brokers {
		b.Contact = state.Answered
	}
	return r, tp
}

// Before Kafka 2.4, a broker may report too low a leader epoch. Old brokers also report "no leader"
// in the same way whether there is none, or the leader merely lacks the client's listener.
func TestMetadataMismatchAllowsForOldReleases(t *testing.T) {
	// The versions of the Metadata response in some Kafka releases.
	const (
		kafka11 = 5
		kafka22 = 7
		kafka23 = 8
		kafka24 = 9
	)
	const errListenerNotFound = 72
	var (
		olderEpoch = partitionMetadata{Leader: 0, LeaderEpoch: 4, ISR: []int32{0}}
		newerEpoch = partitionMetadata{Leader: 0, LeaderEpoch: 6, ISR: []int32{0}}
		noLeader   = partitionMetadata{Leader: model.NoLeader, LeaderEpoch: state.Unknown}
		noListener = partitionMetadata{Leader: model.NoLeader, LeaderEpoch: state.Unknown, ErrorCode: errListenerNotFound}
	)

	tests := []struct {
		name           string
		version        int16
		reported       partitionMetadata
		listener       string // that kstate uses; the leader has CLIENT, but not NEW
		offline        bool   // ZooKeeper has no leader
		leaderIsBehind bool   // the leader doesn't know ZooKeeper's epoch either
		wantMismatch   bool
	}{
		{name: "2.3 after a reassignment", version: kafka23, reported: olderEpoch},
		{name: "2.4 missed an update", version: kafka24, reported: olderEpoch, wantMismatch: true},
		{name: "2.2 leader is behind too", version: kafka22, reported: olderEpoch, leaderIsBehind: true, wantMismatch: true},
		{name: "2.2 is ahead of ZooKeeper", version: kafka22, reported: newerEpoch, wantMismatch: true},

		{name: "2.2 with an edited znode", version: kafka22, reported: noListener, listener: "CLIENT", wantMismatch: true},
		{name: "2.2 offline", version: kafka22, reported: noListener, listener: "CLIENT", offline: true},
		{name: "2.2 leader lacks the listener", version: kafka22, reported: noListener, listener: "NEW"},

		{name: "1.1 missed an election", version: kafka11, reported: noLeader, listener: "CLIENT", wantMismatch: true},
		{name: "1.1 offline", version: kafka11, reported: noLeader, offline: true},
		{name: "1.1 leader lacks the listener", version: kafka11, reported: noLeader, listener: "NEW"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			leader := int32(0)
			if tt.offline {
				leader = model.NoLeader
			}
			r, tp := newRoundWithLeader(leader)
			r.leaderIsBehind = map[model.TopicPartition]bool{tp: tt.leaderIsBehind}
			b := r.brokers[1]
			b.Listener = tt.listener
			tt.reported.Replicas = []int32{0}

			r.compareTopic(b, r.view.Topic(tp.Topic), []partitionMetadata{tt.reported}, tt.version)

			_, mismatch := b.current.mismatches[tp]
			checkEqual(t, "mismatch", mismatch, tt.wantMismatch)
		})
	}
}

// An ISR that a leader writes reaches the other brokers late, possibly during the recheck. So the
// previous ISR makes a broker stale only if another broker knew the new one in the first pass.
func TestOutdatedISRIsStaleOnlyIfOthersKnewBetter(t *testing.T) {
	for _, knownInFirstPass := range []bool{false, true} {
		r, tp := newRoundWithLeader(0)
		inZnodes := partitionInZnodes(tp, r.view.Partition(tp))
		outdated := inZnodes
		outdated.ISR = []int32{0, 1}
		r.brokers[0].first.describedTopics[tp.Topic] = knownInFirstPass
		r.brokers[1].current.mismatches[tp] = outdated

		r.confirmStale(tp, &inZnodes)

		if stale := r.brokers[1].Stale != nil; stale != knownInFirstPass {
			t.Errorf("with knownInFirstPass = %t: got stale = %t, want %t", knownInFirstPass, stale, knownInFirstPass)
		}
	}
}
