package engine

import (
	"fmt"
	"testing"

	"kstate/model"
)

// These tests fill the controller's request batch on a fixture (see fixture_test.go) in which brokers 1 to 3
// are live and any others are down. t0 and t1 are the partitions t-0 and t-1.
//
// Kafka: AbstractControllerBrokerRequestBatch.

// sendBatch opens the controller's own batch, calls fill, and sends the requests.
func (f *fixture) sendBatch(fill func()) {
	f.t.Helper()
	f.mustRunEvent(func() error { return f.controller.withOwnBatch(fill) })
}

// addLeaderAndIsr adds tp's current leadership to the batch's LeaderAndIsr request for one broker.
func (f *fixture) addLeaderAndIsr(broker int32, tp model.TopicPartition) {
	const isNew = false
	assignment := f.ctx.partitionFullReplicaAssignment(tp)
	f.controller.batch.addLeaderAndIsrRequestForBrokers([]int32{broker}, tp, f.ctx.Leadership(tp), assignment, isNew)
}

func TestBatchSendsTopicIDInLeaderAndIsr(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1), withISR(1))
	id := model.Uuid{7}
	f.ctx.PutTopicID("t", id)

	f.sendBatch(func() { f.addLeaderAndIsr(1, t0) })

	entry := sentRequests[*model.LeaderAndIsrRequest](f)[0].Entries[0]
	wantEqual(t, "topic ID", entry.TopicID, id)
}

func TestBatchIgnoresNoLeaderAsRecipient(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1), withISR(1))
	batch := f.controller.batch

	f.addLeaderAndIsr(model.NoLeader, t0) // this also addresses metadata to all live brokers
	batch.addStopReplicaRequestForBrokers(model.NoLeader, t0, keepLog)
	batch.addUpdateMetadataRequestForBrokers([]int32{model.NoLeader}, nil)

	const want = "LeaderAndIsr to [], StopReplica to [], UpdateMetadata to [1 2 3]"
	wantEqual(t, "recipients", batch.describeRecipients(), want)
}

func TestBatchSendsLatestAssignment(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.setLeader(t0, 1, withISR(1))

	f.sendBatch(func() {
		f.addLeaderAndIsr(1, t0)
		batched := f.controller.batch.leaderAndIsr[1].list[0]
		wantEqual(t, "assignment of an unassigned partition", batched.Assignment, &model.ReplicaAssignment{})

		f.setAssignment(t0, model.ReplicaAssignment{Replicas: []int32{1, 4}})
		f.addLeaderAndIsr(1, t0)
	})

	entry := sentRequests[*model.UpdateMetadataRequest](f)[0].Entries[0]
	wantEqual(t, "replicas", entry.Replicas, []int32{1, 4})
	wantEqual(t, "offline replicas", entry.Offline, []int32{4})
}

// Before StopReplica version 3, one flag applies to the whole request, so a mixed request would delete a
// log that must stay.
func TestBatchSeparatesDeletionsForOldBrokers(t *testing.T) {
	tests := []struct {
		ibp       string
		wantFlags [][]bool // the flags of the entries in each request
	}{
		{"2.5", [][]bool{{deleteLog}, {keepLog}}},
		{"2.6", [][]bool{{keepLog, deleteLog}}},
	}
	for _, tt := range tests {
		t.Run(tt.ibp, func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			f.cfg.IBP = mustParse(t, model.ParseInterBrokerProtocol, tt.ibp)

			f.sendBatch(func() {
				f.controller.batch.addStopReplicaRequestForBrokers(1, t0, keepLog)
				f.controller.batch.addStopReplicaRequestForBrokers(1, t1, deleteLog)
			})

			var got [][]bool
			for _, request := range sentRequests[*model.StopReplicaRequest](f) {
				var flags []bool
				for _, entry := range request.Entries {
					flags = append(flags, entry.Delete)
				}
				got = append(got, flags)
			}
			wantEqual(t, "delete flags", got, tt.wantFlags)
		})
	}
}

// Brokers look for the controller's address among the live brokers in UpdateMetadata.
func TestBatchListsControllerOnceAmongLiveBrokers(t *testing.T) {
	tests := []struct {
		name         string
		controllerID int32
		want         []int32
	}{
		{"controller is not a broker", 0, []int32{0, 1, 2, 3}},
		{"controller has a broker's ID", 2, []int32{1, 2, 3}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			f.cfg.Self = &model.Broker{ID: tt.controllerID}

			f.sendBatch(func() { f.controller.batch.addMetadataForAll() })

			request := sentRequests[*model.UpdateMetadataRequest](f)[0]
			wantEqual(t, "live brokers", model.BrokerIDs(request.LiveBrokers), tt.want)
		})
	}
}

func TestBatchSummaryLimitsEntriesButCountsAll(t *testing.T) {
	f := newThreeBrokerFixture(t)
	for _, tp := range []model.TopicPartition{t0, t1} {
		f.addOnline(tp, onBrokers(1, 2), withISR(1))
		f.addLeaderAndIsr(1, tp)
		f.controller.batch.addStopReplicaRequestForBrokers(2, tp, keepLog)
	}
	const total = 6 // both partitions are in LeaderAndIsr, UpdateMetadata and StopReplica

	for limit := range total + 2 {
		summary := f.controller.batch.summarize(limit)
		wantEqual(t, fmt.Sprint("entries with limit ", limit), len(summary.Entries), min(limit, total))
		wantEqual(t, fmt.Sprint("total with limit ", limit), summary.Total, total)
	}
}
