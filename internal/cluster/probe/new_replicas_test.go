package probe

// A round queries the brokers in a first pass and then rechecks them. newTestRound (helpers_test.go)
// builds one without real brokers, given the numbers of brokers and of topics.

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Outdated metadata is work in progress only for as long as the missing change can take.
func TestBrokerIsBusyOnlyWithYoungChanges(t *testing.T) {
	missing := state.ReportedPartition{Missing: true}
	reordered := state.ReportedPartition{Replicas: []int32{1, 0}, Epoch: 0}

	tests := []struct {
		name       string
		reported   state.ReportedPartition
		partitions int32
		age        time.Duration
		epoch      int32 // the leader epoch in ZooKeeper
		newLogs    bool  // it has created some between the passes
		wantBusy   bool
	}{
		{name: "new topic", reported: missing, partitions: 1, age: 4 * time.Second, wantBusy: true},
		{name: "small topic, overdue", reported: missing, partitions: 1, age: 11 * time.Second},
		{name: "young topic whose deletion has begun", reported: missing, epoch: 1, partitions: 1, age: time.Second},
		{name: "slow but advancing", reported: missing, partitions: 1, age: time.Hour, newLogs: true, wantBusy: true},
		{name: "larger topic of that age", reported: missing, partitions: 100, age: 11 * time.Second, wantBusy: true},
		{
			name:       "new reassignment",
			reported:   state.ReportedPartition{Replicas: []int32{1}, Epoch: 0},
			epoch:      1,
			partitions: 1, age: 4 * time.Second, wantBusy: true,
		},
		{name: "one reorder needs no logs", reported: reordered, epoch: 1, partitions: 1, age: 3 * time.Second},
		{name: "many reorders", reported: reordered, epoch: 1, partitions: 100, age: 3 * time.Second, wantBusy: true},
		{
			name:       "broker is ahead of ZooKeeper",
			reported:   state.ReportedPartition{Replicas: []int32{1}, Epoch: 2},
			epoch:      1,
			partitions: 1, age: time.Second,
		},
		{
			name:       "broker missed an election",
			reported:   state.ReportedPartition{Replicas: []int32{0}, Epoch: 0},
			epoch:      1,
			partitions: 1, age: time.Second,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// In ZooKeeper, each partition's only replica is on broker 0.
			r := newTestRound(&Prober{}, clusterSize{brokers: 1, topics: 1})
			r.indexBrokers()
			b := r.brokers[0]
			b.Contact = state.Answered
			b.isCreatingLogs = tt.newLogs
			for n := range tt.partitions {
				r.setInitialState(model.TP("t0", n), model.LeaderAndIsr{Leader: 0, LeaderEpoch: tt.epoch, ISR: []int32{0}})
				b.current.mismatches[model.TP("t0", n)] = tt.reported
			}
			assignedAt := time.UnixMilli(0)

			r.setAsideBusyBrokers(assignedAt.Add(tt.age))

			checkEqual(t, "the partition is set aside", r.hasBusyReplica(model.TP("t0", 0)), tt.wantBusy)
			checkEqual(t, "the mismatches are dropped", len(b.current.mismatches) == 0, tt.wantBusy)
			checkEqual(t, "the leaders are unknown", b.hasGap(state.AboutLeaders), tt.wantBusy)
		})
	}
}
