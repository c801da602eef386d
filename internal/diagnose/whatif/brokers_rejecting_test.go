package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A broker rejects a LeaderAndIsr request whose leader epoch is lower than its own. rejectingReplicas finds
// the replicas that would reject or ignore the controller. In smallCluster (see clusters_test.go), the
// partition t-0 is in leader epoch 3.
//
// The next leader change raises the epoch by one. That is in time for a follower that is one epoch
// ahead, but doesn't help a leader that has rejected its election.
func TestRejectingReplicasAllowOnlyFollowersOneMoreEpoch(t *testing.T) {
	const leader, follower, leaderEpoch = 1, 2, 3
	staleEpoch := []model.KafkaError{model.ErrStaleControllerEpoch}
	timedOut := []model.KafkaError{model.ErrRequestTimedOut}
	tests := []struct {
		name          string
		broker, epoch int32
		unresponsive  bool
		want          []model.KafkaError // one for each rejecting replica
	}{
		{name: "the leader is one epoch ahead", broker: leader, epoch: leaderEpoch + 1, want: staleEpoch},
		{name: "the leader doesn't respond", broker: leader, epoch: leaderEpoch, unresponsive: true, want: timedOut},
		{name: "a follower is one epoch ahead", broker: follower, epoch: leaderEpoch + 1, want: nil},
		{name: "a follower is two epochs ahead", broker: follower, epoch: leaderEpoch + 2, want: staleEpoch},
		{name: "a follower doesn't respond", broker: follower, epoch: leaderEpoch, unresponsive: true, want: nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := state.ClusterOf(smallCluster(ledBy(leader), withISR(leader, follower)))
			view := cluster.View()
			b := newBrokers(cluster)
			b.unresponsive[tt.broker] = tt.unresponsive
			editReplicaOfT0(b, tt.broker, func(r *replica) {
				r.leader = model.NoLeader // it hasn't accepted the current leader
				r.leaderEpoch = tt.epoch
			})

			rejecting := b.rejectingReplicas(view, t0, view.Partition(t0))

			var got []model.KafkaError
			for _, r := range rejecting {
				got = append(got, r.Answer)
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("errors of the replicas that reject the leader: got %v, want %v", got, tt.want)
			}
		})
	}
}

// editReplicaOfT0 changes the state of t-0 on one of the simulated brokers.
func editReplicaOfT0(b *brokers, broker int32, edit func(*replica)) {
	set := b.replicasOf(t0)
	edit(set.findOrAdd(broker))
	b.changed[t0] = set // replicasOf may have returned a copy
}
