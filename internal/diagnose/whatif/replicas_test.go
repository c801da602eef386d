package whatif

import (
	"reflect"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A simulated replica holds all, some or none of the acknowledged records, and may have a known log end offset.
// highEpoch stands for a leader epoch that is unknown, but higher than any other.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

// mustFind returns the set's replica on a broker.
func (s *replicaSet) mustFind(t *testing.T, broker int32) *replica {
	t.Helper()
	i := slices.IndexFunc(s.replicas, func(r replica) bool { return r.broker == broker })
	if i < 0 {
		t.Fatalf("broker %d has no replica", broker)
	}
	return &s.replicas[i]
}

// Broker 1 becomes the leader, and broker 2 follows. A Loss says which brokers had the lost records (On),
// how many those are if that is known (AtLeast), and whether the new leader is empty (All).
func TestLossIfLedByComparesLogs(t *testing.T) {
	// A replica must remember that it once had all records, even if its empty disk is replaced again.
	wipedTwice := replica{holds: allRecords, logEnd: 9}
	wipedTwice.wipe()
	wipedTwice.wipe()

	// From offset 3 on, the two logs hold different records.
	divergedAt3 := state.Divergences{{Newer: 2, Older: 1, Offset: 3}}

	tests := []struct {
		name             string
		leader, follower replica // on brokers 1 and 2
		diverged         state.Divergences
		want             *Loss // nil if nothing is lost
	}{
		{
			name:     "leader is in sync",
			leader:   replica{holds: allRecords, logEnd: 5},
			follower: replica{holds: allRecords, logEnd: 9},
			want:     nil,
		},
		{
			name:     "leader has the longer log",
			leader:   replica{holds: someRecords, logEnd: 9},
			follower: replica{holds: someRecords, logEnd: 5},
			want:     nil,
		},
		{
			name:     "follower is empty",
			leader:   replica{holds: someRecords, logEnd: state.Unknown},
			follower: replica{holds: noRecords, logEnd: 0},
			want:     nil,
		},
		{
			name:     "leader has the shorter log",
			leader:   replica{holds: someRecords, logEnd: 5},
			follower: replica{holds: someRecords, logEnd: 9},
			want:     &Loss{On: []int32{2}, AtLeast: 9 - 5},
		},
		{
			name:     "leader's log end is unknown",
			leader:   replica{holds: someRecords, logEnd: state.Unknown},
			follower: replica{holds: someRecords, logEnd: 9},
			want:     &Loss{On: []int32{2}},
		},
		{
			name:     "follower's log end is unknown",
			leader:   replica{holds: someRecords, logEnd: 5},
			follower: replica{holds: someRecords, logEnd: state.Unknown},
			want:     &Loss{On: []int32{2}},
		},
		{
			name:     "both logs are empty",
			leader:   replica{holds: noRecords, logEnd: 0},
			follower: replica{holds: noRecords, logEnd: 0},
			want:     &Loss{All: true}, // the partition had records, and nobody has them now
		},
		{
			name:     "follower had all records before it lost its disk",
			leader:   replica{holds: someRecords, logEnd: 5},
			follower: wipedTwice,
			want:     &Loss{On: []int32{2}},
		},
		{
			name:     "leader is in the ISR but has stopped fetching",
			leader:   replica{holds: allRecords, logEnd: 5, stalled: true},
			follower: replica{holds: allRecords, logEnd: 5},
			want:     &Loss{}, // it may have missed records, but no log shows which
		},
		{
			name:     "follower's diverged log has been emptied",
			leader:   replica{holds: someRecords, logEnd: 9},
			follower: replica{holds: noRecords, logEnd: 0},
			diverged: divergedAt3,
			want:     nil,
		},
		{
			name:     "leader's log is longer but has diverged",
			leader:   replica{holds: someRecords, logEnd: 9},
			follower: replica{holds: someRecords, logEnd: 5},
			diverged: divergedAt3,
			want:     &Loss{On: []int32{2}, AtLeast: 5 - 3}, // the follower's records from offset 3 on
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tt.leader.broker = 1
			tt.follower.broker = 2
			set := replicaSet{replicas: []replica{tt.leader, tt.follower}, hasRecords: true, diverged: tt.diverged}

			var got *Loss
			if loss, lost := set.lossIfLedBy(set.mustFind(t, 1)); lost {
				got = &loss
			}

			if !reflect.DeepEqual(got, tt.want) {
				t.Errorf("got %#v, want %#v", got, tt.want)
			}
		})
	}
}

// When a simulation starts, each replica's share of the records is inferred from the ISR, and from the
// brokers' responses if withResponses adds them.
func TestInitialReplicasEstimateTheirRecords(t *testing.T) {
	broker2HasNoLog := func(b *state.BrokerAnswer) { b.Logs = nil }
	newOnBroker3 := withZnode(clusterWithoutState(), znode.TopicPath("t"), `{"version":2,"partitions":{"0":[3]}}`)

	tests := []struct {
		name string
		snap *state.Snapshot
		want []recordShare // on brokers 3, 1 and 2
	}{
		{
			name: "two replicas are out of sync",
			snap: smallCluster(leaderless, withISR(3)),
			want: []recordShare{allRecords, someRecords, someRecords},
		},
		{
			name: "one broker reports no log",
			snap: withResponses(smallCluster(leaderless, withISR(3)), broker2HasNoLog),
			want: []recordShare{allRecords, someRecords, noRecords},
		},
		{
			// The live brokers have deleted their logs.
			name: "deletion has begun",
			snap: withZnode(smallCluster(leaderless, withISR(3)), znode.DeleteTopicPath("t"), ""),
			want: []recordShare{allRecords, noRecords, noRecords},
		},
		{
			// It has no state yet, and the brokers that respond are not its replicas.
			name: "partition is new",
			snap: withResponses(newOnBroker3),
			want: nil,
		},
		{
			// Without an ISR, no replica is assumed to be behind.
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
		obstacle    func(*brokers)
		wantCatchUp bool
	}{
		{
			name:        "nothing is in the way",
			obstacle:    func(*brokers) {},
			wantCatchUp: true,
		},
		{
			name:     "leader has forgotten that it leads",
			obstacle: func(b *brokers) { editReplicaOfT0(b, leader, (*replica).restart) },
		},
		{
			name:     "follower has forgotten its leader",
			obstacle: func(b *brokers) { editReplicaOfT0(b, follower.Broker, (*replica).restart) },
		},
		{
			name: "follower's log has a later epoch",
			obstacle: func(b *brokers) {
				editReplicaOfT0(b, follower.Broker, func(r *replica) { r.logEpoch = highEpoch })
			},
		},
		{
			name:     "follower lags for an unknown reason",
			obstacle: func(b *brokers) { b.stuckOutOfSync[follower] = true },
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := newBrokers(state.ClusterOf(smallCluster(ledBy(leader), withISR(1))))
			tt.obstacle(b)

			caughtUp := b.fetch(follower, leader)

			if caughtUp != tt.wantCatchUp {
				t.Errorf("the follower has caught up: %t, want %t", caughtUp, tt.wantCatchUp)
			}
		})
	}
}

func TestInitialReplicasKnowEpochOnlyOnRunningBrokers(t *testing.T) {
	const running, down = 2, 3 // brokers
	const epochInSmallCluster = 3

	// Here the state znode is lost, so only the broker knows the epoch.
	broker2Reports := func(epoch int32) *state.Snapshot {
		return withResponses(clusterWithLostState(), func(b *state.BrokerAnswer) { b.Logs["t"][0].Epoch = epoch })
	}
	tests := []struct {
		name string
		snap *state.Snapshot
		want int32 // on the running broker
	}{
		{name: "ZooKeeper shows the epoch", snap: smallCluster(ledBy(1), withISR(1, 2)), want: epochInSmallCluster},
		{name: "the broker has reported it", snap: broker2Reports(7), want: 7},
		{name: "the broker has not reported it", snap: broker2Reports(state.Unknown), want: highEpoch},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			set := initialReplicas(state.ClusterOf(tt.snap), t0)

			if got := set.mustFind(t, running).leaderEpoch; got != tt.want {
				t.Errorf("got the epoch %d on the running broker, want %d", got, tt.want)
			}
			if got, want := set.mustFind(t, down).leaderEpoch, emptyReplica(down).leaderEpoch; got != want {
				t.Errorf("got the epoch %d on the broker that is down, want %d", got, want)
			}
		})
	}
}

// After an election, the new leader's log counts as complete. A replica outside the new ISR then holds only
// some of the records, even if it held all before, or none if it is empty.
func TestSetLeaderLeavesEmptyReplicaEmpty(t *testing.T) {
	set := replicaSet{replicas: []replica{
		{broker: 1, holds: someRecords},
		{broker: 2, holds: allRecords},
		emptyReplica(3),
	}}

	var otherISRMembers []int32 // none
	set.setLeader(set.mustFind(t, 1), otherISRMembers)

	wantByBroker := map[int32]recordShare{1: allRecords, 2: someRecords, 3: noRecords}
	for broker, want := range wantByBroker {
		if got := set.mustFind(t, broker).holds; got != want {
			t.Errorf("broker %d: got %v, want %v", broker, got, want)
		}
	}
}
