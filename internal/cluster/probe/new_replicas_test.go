package probe

// A round queries the brokers in a first pass and then rechecks them. newTestRound (helpers_test.go)
// builds one without real brokers, given the numbers of brokers and of topics.

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A broker's metadata is outdated while it creates the logs of new replicas, so the recheck waits
// for it. No other mismatch may delay the recheck.
func TestRecheckWaitsOnlyForNewReplicas(t *testing.T) {
	// In ZooKeeper, the partition's only replica is on broker 0, and its leader epoch is 1.
	tp := model.TP("t0", 0)
	r := newTestRound(&Prober{}, clusterSize{brokers: 1, topics: 1})
	r.cluster.Apply(stateZnode(tp, model.LeaderAndIsr{Leader: 0, LeaderEpoch: 1, ISR: []int32{0}}))
	assignedAt := time.UnixMilli(0)

	tests := []struct {
		name          string
		reported      state.ReportedPartition
		assignmentAge time.Duration
		wantWait      bool
	}{
		{
			name:          "new topic",
			reported:      state.ReportedPartition{Missing: true},
			assignmentAge: time.Second,
			wantWait:      true,
		},
		{
			name:          "old topic",
			reported:      state.ReportedPartition{Missing: true},
			assignmentAge: time.Minute,
		},
		{
			name:          "new reassignment",
			reported:      state.ReportedPartition{Replicas: []int32{1}, Epoch: 0},
			assignmentAge: time.Second,
			wantWait:      true,
		},
		{
			name:          "broker is ahead of ZooKeeper",
			reported:      state.ReportedPartition{Replicas: []int32{1}, Epoch: 2},
			assignmentAge: time.Second,
		},
		{
			name:          "broker missed an election",
			reported:      state.ReportedPartition{Replicas: []int32{0}, Epoch: 0},
			assignmentAge: time.Second,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			firstPass := newObservation()
			firstPass.mismatches[tp] = tt.reported

			awaited := r.topicsBeingApplied(firstPass, assignedAt.Add(tt.assignmentAge))

			checkEqual(t, "waits for the topic", awaited != nil, tt.wantWait)
		})
	}
}
