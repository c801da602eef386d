package narration

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests check the sentence that says what the next step will write and send. Each pauses a
// made-up controller between the steps taken and the steps ahead; see steps_test.go.

func TestConsequence(t *testing.T) {
	deleteZnode := zkCall(model.OpDelete, znode.TopicPath("orders"))
	dequeueTopic := &model.Mark{Topic: "orders", Set: model.ToBeDeleted}
	tests := []struct {
		name         string
		taken, ahead steps
		want         string
	}{
		{
			name:  "no forecast",
			ahead: steps{writeState},
			want:  "Unknown: still calculating",
		},
		{
			name:  "only a transition",
			ahead: steps{partitionOffline, logLine},
			want:  "In-memory change only; nothing is written or sent",
		},
		{
			name:  "only a request",
			ahead: steps{sendStop("clicks"), logLine},
			want:  "Sends StopReplica delete=false; nothing is written",
		},
		{
			name:  "replica goes offline",
			ahead: steps{writeState, replicaOffline, sendStop("clicks")},
			want:  "Writes to ZooKeeper and stops replicas",
		},
		{
			name:  "partition is removed",
			ahead: steps{removePartition, sendMetadata},
			want:  "Once brokers are notified, clients won't be able to read or write",
		},
		{
			name:  "end of a deletion",
			ahead: steps{deleteZnode, dequeueTopic},
			want:  "Completes the deletion",
		},
		{
			name:  "election",
			taken: steps{cleanElection},
			ahead: steps{writeState, partitionOnline, sendMetadata},
			want:  "Writes to ZooKeeper and notifies broker 1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(model.PhaseGrain, tt.taken, tt.ahead)
			checkText(t, narrator.Consequence(), tt.want)
		})
	}
}

func TestConsequenceDependsOnResultOfWrite(t *testing.T) {
	tests := []struct {
		result     model.Code
		wantPrefix string
	}{
		{model.CodeOK, "Writes to ZooKeeper"},
		{model.CodeBadVersion, "Fails to write"},
	}
	for _, tt := range tests {
		narrator := newPausedNarrator(model.PhaseGrain, nil, steps{writeState, &model.Log{}})
		narrator.Frame.Forecast.Records[0].Result = &model.Result{Ops: []model.OpResult{{Code: tt.result}}}

		if got := narrator.Consequence(); !strings.HasPrefix(got, tt.wantPrefix) {
			t.Errorf("result %s: got %q, want prefix %q", tt.result, got, tt.wantPrefix)
		}
	}
}

// When a replica goes offline, its broker doesn't always leave the ISR. The sentence must describe
// what really changes in the state znode.
func TestConsequenceDescribesChangeOfPartitionState(t *testing.T) {
	tests := []struct {
		name          string
		before, after model.LeaderAndIsr
		want          string
	}{
		{
			name:   "follower",
			before: model.LeaderAndIsr{Leader: 2, ISR: []int32{1, 2}},
			after:  model.LeaderAndIsr{Leader: 2, ISR: []int32{2}},
			want:   "Drops broker 1 from 1 ISR in ZooKeeper",
		},
		{
			name:   "leader",
			before: model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2}},
			after:  model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{2}},
			want:   "Updates leader and ISR in ZooKeeper",
		},
		{
			name:   "leader that is alone in the ISR",
			before: model.LeaderAndIsr{Leader: 1, ISR: []int32{1}},
			after:  model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{1}},
			want:   "Updates the leader in ZooKeeper",
		},
		{
			name:   "last ISR member of an offline partition",
			before: model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{1}},
			after:  model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{1}},
			want:   "Bumps the leader epoch in ZooKeeper",
		},
	}
	encode := func(state model.LeaderAndIsr) []byte {
		return znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: state})
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			narrator := newPausedNarrator(model.PhaseGrain, nil, steps{writeState, replicaOffline})
			before := model.Znode{Data: encode(tt.before)}
			after := model.Znode{Path: writeState.Ops[0].Path, Data: encode(tt.after)}
			narrator.Frame.Forecast.Records[0].Keep(before, after)

			checkText(t, narrator.Consequence(), tt.want)
		})
	}
}
