package probe

// These tests check when a broker's metadata counts as different from ZooKeeper. A round queries the
// brokers twice, in a first pass and a recheck. Here it has no real brokers (see helpers_test.go), and
// the tests supply the responses.

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The versions of the Metadata response in some Kafka releases.
const (
	metadataOfKafka1_1 = 5
	metadataOfKafka2_2 = 7
	metadataOfKafka2_3 = 8
	metadataOfKafka2_4 = 9
)

// epochInZooKeeper is the partition's leader epoch in newRoundWithLeader.
const epochInZooKeeper = 5

// newRoundWithLeader returns a round in which brokers 0 and 1 have responded. In ZooKeeper, tp has
// the given leader, and broker 0 as its only replica and ISR member.
func newRoundWithLeader(leader int32) (r *round, tp model.TopicPartition) {
	tp = model.TP("t0", 0)
	r = newTestRound(&Prober{}, clusterSize{brokers: 2, topics: 1})
	r.setInitialState(tp, model.LeaderAndIsr{Leader: leader, LeaderEpoch: epochInZooKeeper, ISR: []int32{0}})
	for _, b := range r.brokers {
		b.Contact = state.Answered
	}
	return r, tp
}

// receiveMetadata gives r broker 1's metadata for tp, from a response of the given version.
func receiveMetadata(r *round, tp model.TopicPartition, metadata partitionMetadata, version int16) {
	metadata.Replicas = []int32{0}
	r.compareTopic(r.brokers[1], r.view.Topic(tp.Topic), []partitionMetadata{metadata}, version)
}

// hasMismatch reports whether b's latest metadata for tp counts as different from ZooKeeper.
func (b *broker) hasMismatch(tp model.TopicPartition) bool {
	_, found := b.current.mismatches[tp]
	return found
}

// Before Kafka 2.4, a reassignment raises the leader epoch without telling the other brokers. So a low
// epoch from such a broker means nothing, unless the leader doesn't know ZooKeeper's epoch either.
func TestMetadataMismatchAllowsForOldReleases(t *testing.T) {
	tests := []struct {
		name           string
		version        int16
		reportedEpoch  int32
		leaderIsBehind bool
		wantMismatch   bool
	}{
		{
			name:          "2.3 after a reassignment",
			version:       metadataOfKafka2_3,
			reportedEpoch: epochInZooKeeper - 1,
			wantMismatch:  false,
		},
		{
			name:          "2.4 missed an update",
			version:       metadataOfKafka2_4,
			reportedEpoch: epochInZooKeeper - 1,
			wantMismatch:  true,
		},
		{
			name:           "2.2 leader is behind too",
			version:        metadataOfKafka2_2,
			reportedEpoch:  epochInZooKeeper - 1,
			leaderIsBehind: true,
			wantMismatch:   true,
		},
		{
			name:          "2.2 is ahead of ZooKeeper",
			version:       metadataOfKafka2_2,
			reportedEpoch: epochInZooKeeper + 1,
			wantMismatch:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r, tp := newRoundWithLeader(0)
			r.leaderIsBehind = map[model.TopicPartition]bool{tp: tt.leaderIsBehind}

			receiveMetadata(r, tp, partitionMetadata{Leader: 0, LeaderEpoch: tt.reportedEpoch, ISR: []int32{0}}, tt.version)

			checkEqual(t, "mismatch", r.brokers[1].hasMismatch(tp), tt.wantMismatch)
		})
	}
}

// An old broker reports "no leader" in the same way whether there is none, or the leader merely lacks
// the client's listener. That is a mismatch only if ZooKeeper has a leader with that listener.
func TestMissingLeaderIsMismatchOnlyIfLeaderHasListener(t *testing.T) {
	const errListenerNotFound = 72
	releases := []struct {
		name      string
		version   int16
		errorCode int16 // that comes with "no leader"
	}{
		{name: "2.2", version: metadataOfKafka2_2, errorCode: errListenerNotFound},
		{name: "1.1", version: metadataOfKafka1_1},
	}
	tests := []struct {
		name         string
		leader       int32  // in ZooKeeper
		listener     string // that kstate uses; broker 0 has CLIENT, but not NEW
		wantMismatch bool
	}{
		{name: "leader has the listener", leader: 0, listener: "CLIENT", wantMismatch: true},
		{name: "leader lacks the listener", leader: 0, listener: "NEW", wantMismatch: false},
		{name: "offline", leader: model.NoLeader, listener: "CLIENT", wantMismatch: false},
		{name: "offline, and the listener is unknown", leader: model.NoLeader, wantMismatch: false},
	}
	for _, release := range releases {
		noLeader := partitionMetadata{Leader: model.NoLeader, LeaderEpoch: state.Unknown, ErrorCode: release.errorCode}
		for _, tt := range tests {
			t.Run(release.name+" "+tt.name, func(t *testing.T) {
				r, tp := newRoundWithLeader(tt.leader)
				r.brokers[1].Listener = tt.listener

				receiveMetadata(r, tp, noLeader, release.version)

				checkEqual(t, "mismatch", r.brokers[1].hasMismatch(tp), tt.wantMismatch)
			})
		}
	}
}

// An ISR that a leader writes reaches the other brokers late, possibly during the recheck. So the
// previous ISR makes broker 1 stale only if broker 0 knew the new one in the first pass.
func TestOutdatedISRIsStaleOnlyIfOthersKnewBetter(t *testing.T) {
	tests := []struct {
		name        string
		broker0Knew bool
		wantStale   bool
	}{
		{name: "new ISR may still be on its way", broker0Knew: false, wantStale: false},
		{name: "new ISR has reached another broker", broker0Knew: true, wantStale: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r, tp := newRoundWithLeader(0)
			inZooKeeper := partitionInZnodes(tp, r.view.Partition(tp))

			// A broker agrees with ZooKeeper if it has described the topic without a mismatch.
			r.brokers[0].first.describedTopics[tp.Topic] = tt.broker0Knew
			outdated := partitionMetadata{Leader: 0, LeaderEpoch: epochInZooKeeper, ISR: []int32{0, 1}}
			receiveMetadata(r, tp, outdated, metadataOfKafka2_4)

			r.confirmStale(tp, &inZooKeeper)

			checkEqual(t, "broker 1 is stale", r.brokers[1].Stale != nil, tt.wantStale)
		})
	}
}
