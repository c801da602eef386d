package engine

import (
	"testing"

	"kstate/model"
)

// Kafka: AbstractControllerBrokerRequestBatch.

func (b *bench) sendBatch(fill func(*requestBatch)) {
	b.t.Helper()
	b.succeed(func() error { return b.e.controller.withOwnBatch(func() { fill(b.e.controller.batch) }) })
}

func (b *bench) addLeadership(tp model.TopicPartition, brokers ...int32) {
	b.e.controller.batch.addLeaderAndIsrRequestForBrokers(brokers, tp, b.e.ctx.Leadership(tp), b.e.ctx.partitionFullReplicaAssignment(tp), false)
}

func TestBatchSendsTheTopicIDWithALeadership(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{1}, 1)
	b.e.ctx.PutTopicID("t", model.Uuid{7})
	b.sendBatch(func(*requestBatch) { b.addLeadership(t0, 1) })
	wantEqual(t, "topic id", requestsOf[*model.LeaderAndIsrRequest](b)[0].Entries[0].TopicID, model.Uuid{7})
}

func TestBatchCollectsNothingForNoLeader(t *testing.T) {
	b := smallCluster(t)
	b.led(t0, []int32{1}, 1)
	b.addLeadership(t0, model.NoLeader)
	b.e.controller.batch.addStopReplicaRequestForBrokers(model.NoLeader, t0, false)
	b.e.controller.batch.addUpdateMetadataRequestForBrokers([]int32{model.NoLeader}, nil)
	wantEqual(t, "collected", b.e.controller.batch.describeRecipients(), "LeaderAndIsr to [], StopReplica to [], UpdateMetadata to [1 2 3]")
}

func TestBatchSendsTheLatestAssignment(t *testing.T) {
	b := smallCluster(t)
	b.e.ctx.PutLeadership(t0, (&record{Leader: 1, ISR: []int32{1}}).state())
	b.sendBatch(func(own *requestBatch) {
		b.addLeadership(t0, 1) // not assigned yet
		wantEqual(t, "without an assignment", own.leaderAndIsr[1].list[0].Assignment, &model.ReplicaAssignment{})
		b.assign(t0, model.ReplicaAssignment{Replicas: []int32{1, 4}})
		b.addLeadership(t0, 1)
	})
	entry := requestsOf[*model.UpdateMetadataRequest](b)[0].Entries[0]
	wantEqual(t, "replicas", entry.Replicas, []int32{1, 4})
	wantEqual(t, "offline replicas", entry.Offline, []int32{4})
}

// Before version 3, one flag decides for the whole request, so a mixed one would delete a log that must stay.
func TestBatchSeparatesDeletionsForOldBrokers(t *testing.T) {
	for release, want := range map[string][][]bool{"2.5": {{true}, {false}}, "2.6": {{false, true}}} {
		b := smallCluster(t)
		ibp, err := model.ParseInterBrokerProtocol(release)
		if err != nil {
			t.Fatal(err)
		}
		b.e.cfg.IBP = ibp
		b.sendBatch(func(own *requestBatch) {
			own.addStopReplicaRequestForBrokers(1, t0, false)
			own.addStopReplicaRequestForBrokers(1, t1, true)
		})
		var got [][]bool
		for _, r := range requestsOf[*model.StopReplicaRequest](b) {
			var deletes []bool
			for _, x := range r.Entries {
				deletes = append(deletes, x.Delete)
			}
			got = append(got, deletes)
		}
		wantEqual(t, release, got, want)
	}
}

// Brokers find the controller's address among the live brokers.
func TestBatchListsTheControllerOnce(t *testing.T) {
	for self, want := range map[int32][]int32{0: {0, 1, 2, 3}, 2: {1, 2, 3}} {
		b := smallCluster(t)
		b.e.cfg.Self = &model.Broker{ID: self}
		b.sendBatch(func(own *requestBatch) { own.addMetadataForAll() })
		wantEqual(t, "live brokers", model.BrokerIDs(requestsOf[*model.UpdateMetadataRequest](b)[0].LiveBrokers), want)
	}
}

func TestBatchShowsItsFirstEntriesAndCountsAll(t *testing.T) {
	b := smallCluster(t)
	for _, tp := range []model.TopicPartition{t0, t1} {
		b.led(tp, []int32{1, 2}, 1)
		b.addLeadership(tp, 1)
		b.e.controller.batch.addStopReplicaRequestForBrokers(2, tp, false)
	}
	const total = 6 // each partition is in three kinds of requests
	for limit := range total + 2 {
		shown := b.e.controller.batch.summarize(limit)
		wantEqual(t, "entries", len(shown.Entries), min(limit, total))
		wantEqual(t, "total", shown.Total, total)
	}
}
