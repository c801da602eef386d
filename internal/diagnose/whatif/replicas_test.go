package whatif

import (
	"reflect"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A simulated replica holds all, some or none of the acknowledged records, and may have a known log end offset.
// leaderAndISR, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

func TestLossIfLedByComparesLogs(t *testing.T) {
	log := func(holds recordShare, end int64) replica { return replica{holds: holds, logEnd: end} }
	wipedTwice := log(allRecords, 9)
	wipedTwice.wipe()
	wipedTwice.wipe()
	divergedAt3 := state.Divergences{{Newer: 2, Older: 1, Offset: 3}}

	tests := []struct {
		name             string
		leader, follower replica // on brokers 1 and 2
		diverged         state.Divergences
		want             *Loss // nil if nothing is lost
	}{
		{name: "leader is in sync", leader: log(allRecords, 5), follower: log(allRecords, 9)},
		{name: "leader has the longer log", leader: log(someRecords, 9), follower: log(someRecords, 5)},
		{name: "follower is empty", leader: log(someRecords, state.Unknown), follower: log(noRecords, 0)},
		{
			name:   "leader has the shorter log",
			leader: log(someRecords, 5), follower: log(someRecords, 9),
			want: &Loss{On: []int32{2}, AtLeast: 4},
		},
		{
			name:   "leader's log end is unknown",
			leader: log(someRecords, state.Unknown), follower: log(someRecords, 9),
			want: &Loss{On: []int32{2}},
		},
		{
			name:   "follower's log end is unknown",
			leader: log(someRecords, 5), follower: log(someRecords, state.Unknown),
			want: &Loss{On: []int32{2}},
		},
		{
			name:   "both logs are empty",
			leader: log(noRecords, 0), follower: log(noRecords, 0),
			want: &Loss{All: true},
		},
		{
			name:   "follower had all records before it lost its disk",
			leader: log(someRecords, 5), follower: wipedTwice,
			want: &Loss{On: []int32{2}},
		},
		{
			name:   "leader is in the ISR but has stopped fetching",
			leader: replica{holds: allRecords, logEnd: 5, stalled: true}, follower: log(allRecords, 5),
			want: &Loss{},
		},
		{
			name:   "follower's diverged log has been emptied",
			leader: log(someRecords, 9), follower: log(noRecords, 0), diverged: divergedAt3,
		},
		{
			name:   "leader's log is longer but has diverged",
			leader: log(someRecords, 9), follower: log(someRecords, 5), diverged: divergedAt3,
			want: &Loss{On: []int32{2}, AtLeast: 2},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.leader.broker = 1
			tt.follower.broker = 2
			set := replicaSet{replicas: []replica{tt.leader, tt.follower}, hasRecords: true, diverged: tt.diverged}

			var got *Loss
			if loss, lost := set.lossIfLedBy(set.findOrAdd(1)); lost {
				got = &loss
			}

			if !reflect.DeepEqual(got, tt.want) {
				t.Errorf("got %#v, want %#v", got, tt.want)
			}
		})
	}
}

func TestInitialReplicasEstimateTheirRecords(t *testing.T) {
	broker2HasNoLog := func(b *state.BrokerAnswer) { b.Logs = nil }
	tests := []struct {
		name string
		snap *state.Snapshot
		want []recordShare // on brokers 3, 1 and 2
	}{
		{
			name: "two replicas are out of sync",
			snap: leaderAndISR(model.NoLeader, "3"),
			want: []recordShare{allRecords, someRecords, someRecords},
		},
		{
			name: "one broker reports no log",
			snap: withResponses(leaderAndISR(model.NoLeader, "3"), broker2HasNoLog),
			want: []recordShare{allRecords, someRecords, noRecords},
		},
		{
			name: "deletion has begun",
			snap: withZnode(leaderAndISR(model.NoLeader, "3"), model.DeleteTopicPath("t"), ""),
			want: []recordShare{allRecords, noRecords, noRecords},
		},
		{
			name: "partition is new",
			snap: withResponses(withZnode(clusterWithoutState(), model.TopicPath("t"), `{"version":2,"partitions":{"0":[3]}}`)),
			want: nil,
		},
		{
			name: "state znode is lost",
			snap: clusterWithLostState(),
			want: []recordShare{allRecords, allRecords, allRecords},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []recordShare
			for _, r := range initialReplicas(state.ClusterOf(tt.snap), t0).replicas {
				got = append(got, r.holds)
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("got %v, want %v", got, tt.want)
			}
		})
	}
}

func TestFollowerCatchesUpUnlessSomethingPreventsIt(t *testing.T) {
	const leader = 1
	follower := model.Replica{TopicPartition: t0, Broker: 2}
	tests := []struct {
		name        string
		obstacle    func(*brokers, *replicaSet)
		wantCatchUp bool
	}{
		{
			name:        "nothing is in the way",
			obstacle:    func(*brokers, *replicaSet) {},
			wantCatchUp: true,
		},
		{
			name:     "leader has forgotten that it leads",
			obstacle: func(_ *brokers, set *replicaSet) { set.findOrAdd(leader).restart() },
		},
		{
			name:     "follower has forgotten its leader",
			obstacle: func(_ *brokers, set *replicaSet) { set.findOrAdd(follower.Broker).restart() },
		},
		{
			name:     "follower's log has a later epoch",
			obstacle: func(_ *brokers, set *replicaSet) { set.findOrAdd(follower.Broker).logEpoch = highEpoch },
		},
		{
			name:     "follower lags for an unknown reason",
			obstacle: func(b *brokers, _ *replicaSet) { b.stuckOutOfSync[follower] = true },
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := newBrokers(state.ClusterOf(leaderAndISR(leader, "1")))
			set := b.replicasOf(t0)
			tt.obstacle(b, &set)
			b.changed[t0] = set

			if got := b.fetch(follower, leader); got != tt.wantCatchUp {
				t.Errorf("fetch: got %t, want %t", got, tt.wantCatchUp)
			}
		})
	}
}

func TestInitialReplicasKnowEpochOnlyOnRunningBrokers(t *testing.T) {
	const running, down = 2, 3
	broker2Reports := func(epoch int32) *state.Snapshot {
		return withResponses(clusterWithLostState(), func(b *state.BrokerAnswer) { b.Logs["t"][0].Epoch = epoch })
	}
	tests := []struct {
		name string
		snap *state.Snapshot
		want int32 // on the running broker
	}{
		{name: "ZooKeeper shows the epoch", snap: leaderAndISR(1, "1,2"), want: 3},
		{name: "the broker has reported it", snap: broker2Reports(7), want: 7},
		{name: "the broker has not reported it", snap: broker2Reports(state.Unknown), want: highEpoch},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			set := initialReplicas(state.ClusterOf(tt.snap), t0)

			if got := set.findOrAdd(running).leaderEpoch; got != tt.want {
				t.Errorf("got the epoch %d on the running broker, want %d", got, tt.want)
			}
			if got, want := set.findOrAdd(down).leaderEpoch, emptyReplica(down).leaderEpoch; got != want {
				t.Errorf("got the epoch %d on the broker that is down, want %d", got, want)
			}
		})
	}
}

// After an election, the new leader's log defines what all records are.
func TestSetLeaderLeavesEmptyReplicaEmpty(t *testing.T) {
	set := replicaSet{replicas: []replica{{broker: 1, holds: someRecords}, {broker: 2, holds: allRecords}, emptyReplica(3)}}

	set.setLeader(set.findOrAdd(1), nil)

	wantByBroker := map[int32]recordShare{1: allRecords, 2: someRecords, 3: noRecords}
	for broker, want := range wantByBroker {
		if got := set.findOrAdd(broker).holds; got != want {
			t.Errorf("broker %d: got %v, want %v", broker, got, want)
		}
	}
}
