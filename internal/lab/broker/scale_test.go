package broker

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

// allPartitions is an UpdateMetadata about so many partitions of one topic.
func allPartitions(n int, leader int32, live []int32) *kmsg.UpdateMetadataRequest {
	req := request{8, 5, -1}.updateMetadata(9, live, cached{model.TP("t", 0), idA, leader})
	t := &req.TopicStates[0]
	t.PartitionStates = slices.Repeat(t.PartitionStates, n)
	for i := range t.PartitionStates {
		t.PartitionStates[i].Partition = int32(i)
	}
	return req
}

// tellAll sends a request to brokers, each time with the epoch of that broker. It returns how many bytes they
// have allocated.
func (l *lab) tellAll(req *kmsg.UpdateMetadataRequest, ids ...int32) (bytes int) {
	l.t.Helper()
	for _, id := range ids {
		req.BrokerEpoch = l.broker(id).Snapshot().Epoch
		p, frame := l.peer(id), appendRequest(nil, req, id, "9")
		_, n := cost.Allocations(func() {
			if _, err := p.conn.Write(frame); err != nil {
				l.t.Fatal(err)
			}
			answer, err := readFrame(p.in, maxRequestBytes)
			if err != nil {
				l.t.Fatal(err)
			}
			if resp, err := parseResponse(answer, req, id); err != nil || resp.(*kmsg.UpdateMetadataResponse).ErrorCode != codeNone {
				l.t.Fatalf("broker %d: %+v, %v", id, resp, err)
			}
		})
		bytes += n
	}
	return bytes
}

func (l *lab) cachedTopic(id int32) (t *topicMetadata) {
	l.c.withLock(func() { t = l.c.brokers[id].process.replicas.cache.find("t") })
	return t
}

func TestThirtyBrokersTakeLittleMoreMemoryThanThree(t *testing.T) {
	const partitions = 10_000
	var ids []int32
	for id := range int32(30) {
		ids = append(ids, id+1)
	}
	l := newLab(t, oldLabOptions{brokers: ids, clock: newHandClock(), unseen: true})
	for leader := range int32(2) { // a takeover, and an election
		req := allPartitions(partitions, leader+1, ids)
		if three, others := l.tellAll(req, ids[:3]...), l.tellAll(req, ids[3:]...); others > three/2 {
			t.Errorf("three brokers allocate %d bytes, and the other 27 another %d", three, others)
		}
	}
	for _, id := range ids {
		if got := l.cachedTopic(id); got != l.cachedTopic(2) || len(got.allPartitions()) != partitions || got.partition(7).Leader != 2 {
			t.Fatalf("broker %d has a cache of its own", id)
		}
	}
}

func TestBrokersShareOnlyWhatTheyWereAllTold(t *testing.T) {
	const partitions = 2000 // several pieces
	ids := []int32{1, 2, 3}
	l := newLab(t, oldLabOptions{brokers: ids, clock: newHandClock()})
	req := allPartitions(partitions, 1, ids)
	l.tellAll(req, 1, 2)
	req.TopicStates[0].PartitionStates[partitions-1].Leader = 3
	l.tellAll(req, 3)
	for id, want := range map[int32]int32{1: 1, 2: 1, 3: 3} {
		got := l.saw(id, Received)[0].Request.(*kmsg.UpdateMetadataRequest).BrokerEpoch
		if leader := l.cachedTopic(id).partition(partitions - 1).Leader; leader != want || got != l.broker(id).Snapshot().Epoch {
			t.Errorf("broker %d has leader %d, and got broker epoch %d", id, leader, got)
		}
	}
	req.ControllerEpoch++ // other bytes, but the same partitions
	if l.tellAll(req, 1); l.cachedTopic(1) != l.cachedTopic(3) || l.cachedTopic(2).partition(partitions-1).Leader != 1 {
		t.Error("a broker that has caught up does not share the topic again, or another one has changed with it")
	}
}
