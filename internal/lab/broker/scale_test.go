package broker

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/cost"
)

// Brokers that receive the same metadata share one copy of it, so that a large lab fits in memory.
// These tests check that in a testLab (lab_test.go), by comparing pointers and counting allocations.

// largeUpdate returns an UpdateMetadata request for topic t, whose partitions all have one leader.
func largeUpdate(partitions int, leader int32, live []int32) *kmsg.UpdateMetadataRequest {
	req := withoutBrokerEpoch.updateMetadata(clusterMetadata{
		controller: controllerID,
		live:       live,
		leaders:    []partitionLeader{{tp: tp0, id: topicID, leader: leader}},
	})
	topic := &req.TopicStates[0]
	topic.PartitionStates = slices.Repeat(topic.PartitionStates, partitions)
	for i := range topic.PartitionStates {
		topic.PartitionStates[i].Partition = int32(i)
	}
	return req
}

// sendUpdate sends req to each of the given brokers, with that broker's epoch. It returns the bytes
// that were allocated while they handled it.
func (l *testLab) sendUpdate(req *kmsg.UpdateMetadataRequest, ids ...int32) (allocated int) {
	l.t.Helper()
	for _, id := range ids {
		req.BrokerEpoch = l.broker(id).Snapshot().Epoch
		conn := l.mustDial(id)
		correlation := id
		frame := appendRequest(nil, req, correlation, "9")

		_, bytes := cost.Allocations(func() {
			_, err := conn.Write(frame)
			must(l.t, err)
			resp, err := conn.receive(req, correlation)
			must(l.t, err)
			mustEqual(l.t, "UpdateMetadata error", codesOf(resp).top, codeNone)
		})
		allocated += bytes
	}
	return allocated
}

// cachedTopic returns the entry for topic t in a broker's metadata cache.
func (l *testLab) cachedTopic(id int32) (topic *topicMetadata) {
	l.cluster.withLock(func() { topic = l.cluster.brokers[id].process.replicas.cache.find("t") })
	return topic
}

func TestThirtyBrokersTakeLittleMoreMemoryThanThree(t *testing.T) {
	const partitions = 10_000
	var ids []int32
	for id := int32(1); id <= 30; id++ {
		ids = append(ids, id)
	}
	lab := startLab(t, labOptions{brokers: ids, clock: newManualClock(), noObserver: true})

	// The first update fills the caches, and the second changes every partition.
	for _, leader := range []int32{1, 2} {
		req := largeUpdate(partitions, leader, ids)
		firstThree := lab.sendUpdate(req, ids[:3]...)
		others := lab.sendUpdate(req, ids[3:]...)
		if others > firstThree/2 {
			t.Errorf("leader %d: the other 27 brokers allocated %d bytes, want at most half of the first three's %d",
				leader, others, firstThree)
		}
	}

	shared := lab.cachedTopic(2)
	mustEqual(t, "cached partitions", len(shared.allPartitions()), partitions)
	checkEqual(t, "leader of t-7", shared.partition(7).Leader, 2)
	for _, id := range ids {
		if lab.cachedTopic(id) != shared {
			t.Fatalf("broker %d has its own copy of the topic, want it to share broker 2's", id)
		}
	}
}

func TestBrokersShareOnlyIdenticalMetadata(t *testing.T) {
	const (
		partitions = 2000 // enough for a request to span several chunks
		last       = partitions - 1
	)
	ids := []int32{1, 2, 3}
	lab := startLab(t, labOptions{brokers: ids, clock: newManualClock()})

	// Broker 3 gets a different leader for the last partition.
	req := largeUpdate(partitions, 1, ids)
	lab.sendUpdate(req, 1, 2)
	req.TopicStates[0].PartitionStates[last].Leader = 3
	lab.sendUpdate(req, 3)

	wantLeaders := map[int32]int32{1: 1, 2: 1, 3: 3} // by broker
	for id, wantLeader := range wantLeaders {
		checkEqual(t, fmt.Sprint("leader cached by broker ", id), lab.cachedTopic(id).partition(last).Leader, wantLeader)

		received := lab.events(id, Received)[0].Request.(*kmsg.UpdateMetadataRequest)
		checkEqual(t, fmt.Sprint("epoch received by broker ", id), received.BrokerEpoch, lab.broker(id).Snapshot().Epoch)
	}

	// Broker 1 then gets the same partitions as broker 3, though in a request with different bytes.
	req.ControllerEpoch++
	lab.sendUpdate(req, 1)
	checkEqual(t, "brokers 1 and 3 share the topic", lab.cachedTopic(1) == lab.cachedTopic(3), true)
	checkEqual(t, "leader cached by broker 2", lab.cachedTopic(2).partition(last).Leader, 1)
}
