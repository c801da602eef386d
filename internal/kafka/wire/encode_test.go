package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

// These tests start from the sample requests in golden_test.go: leaderAndIsrRequest,
// updateMetadataRequest and stopReplicaRequest, whose argument is the version.

func TestEncodeRejectsWhatVersionCannotExpress(t *testing.T) {
	customListener := updateMetadataRequest(3)
	customListener.Version = 2

	onlySSL := updateMetadataRequest(0)
	onlySSL.LiveBrokers[1].Endpoints = []model.Endpoint{{Listener: "SSL", Protocol: "SSL", Host: "two", Port: 9093}}

	unknownProtocol := updateMetadataRequest(8)
	unknownProtocol.LiveBrokers[0].Endpoints[0].Protocol = "QUIC"

	partialDeletion := stopReplicaRequest(3)
	partialDeletion.Version = 2

	noAssignment := leaderAndIsrRequest(7)
	noAssignment.Entries[1].Assignment = nil

	noLeadership := updateMetadataRequest(8)
	noLeadership.Entries[0].Leadership = nil

	longHost := leaderAndIsrRequest(7)
	longHost.LiveLeaders[0].Host = strings.Repeat("h", 40000)

	tests := []struct {
		request model.ControlRequest
		wantErr string
	}{
		{customListener, `"CLIENT" differs from its protocol SASL_SSL`},
		{onlySSL, "broker 2 has no PLAINTEXT endpoint"},
		{unknownProtocol, `"QUIC" is not one of`},
		{partialDeletion, "a-0 is to be deleted and a-1 is not"},
		{noAssignment, "a-1 has no leadership or no assignment"},
		{noLeadership, "a-0 has no leadership"},
		{longHost, "string of 40000 bytes"},
		{leaderAndIsrRequest(8), "LeaderAndIsr has no version 8"},
		{stopReplicaRequest(-1), "StopReplica has no version -1"},
	}
	for _, tt := range tests {
		_, err := encodeAsOneBuffer(tt.request, 1)
		checkErrorContains(t, err, tt.wantErr)
	}
}

func TestEncodeSortsCopyOfEntries(t *testing.T) {
	request := stopReplicaRequest(2)
	want, err := encodeAsOneBuffer(request, 1)
	if err != nil {
		t.Fatal(err)
	}

	slices.Reverse(request.Entries)
	got, err := encodeAsOneBuffer(request, 1)
	if err != nil {
		t.Fatal(err)
	}

	if !slices.Equal(got, want) {
		t.Errorf("frame with reversed entries:\n got %x\nwant %x", got, want)
	}
	if request.Entries[0].Topic != "b" {
		t.Error("Encode sorted the caller's entries, want them unchanged")
	}
}

// All brokers get the same partitions in UpdateMetadata, so that part is encoded only once.
func TestUpdateMetadataEncodingIsSharedBetweenBrokers(t *testing.T) {
	cache := &NewChannels(Options{}).topicsCache
	toBroker1 := updateMetadataRequest(8)
	toBroker2 := *toBroker1
	toBroker2.BrokerEpoch = 72

	shared := cache.forRequest(toBroker1)
	if cache.forRequest(&toBroker2) != shared {
		t.Fatal("the same partitions for two brokers got different cache entries")
	}
	payload1, err := encodePayload(toBroker1, shared)
	if err != nil {
		t.Fatal(err)
	}
	payload2, err := encodePayload(&toBroker2, shared)
	if err != nil {
		t.Fatal(err)
	}
	if unsafe.SliceData(payload1.shared) != unsafe.SliceData(payload2.shared) {
		t.Error("each payload has its own copy of the partitions, want a shared one")
	}
	if got, want := payload2.bytes(), mustEncodeBody(t, &toBroker2); !slices.Equal(got, want) {
		t.Errorf("sharing changed the encoding:\n got %x\nwant %x", got, want)
	}

	// Requests that differ in their version or their partitions must not share.
	olderVersion := *toBroker1
	olderVersion.Version = 7
	if cache.forRequest(&olderVersion) == shared {
		t.Error("a request of another version got the same cache entry")
	}
	fewerPartitions := *toBroker1
	fewerPartitions.Entries = toBroker1.Entries[:2]
	if cache.forRequest(&fewerPartitions) == shared {
		t.Error("a request with fewer partitions got the same cache entry")
	}
}

const partitionsPerTopic = 50

// newLargeLeaderAndIsr returns a request with the given number of partitions, of three replicas each.
func newLargeLeaderAndIsr(partitions int) *model.LeaderAndIsrRequest {
	request := &model.LeaderAndIsrRequest{
		RequestHeader: newHeader(7),
		LiveLeaders:   []model.LiveLeader{{ID: 1, Host: "one", Port: 9092}},
	}
	for i := range partitions {
		topic := i / partitionsPerTopic
		state := model.LeaderAndIsr{Leader: 1, LeaderEpoch: 3, ISR: []int32{1, 2, 3}, PartitionEpoch: 5}
		request.Entries = append(request.Entries, model.LeaderAndIsrEntry{
			TopicPartition: model.TP(fmt.Sprintf("topic-%06d", topic), int32(i%partitionsPerTopic)),
			TopicID:        model.Uuid{byte(topic), byte(topic >> 8), 1},
			Leadership:     newLeadership(state),
			Assignment:     &model.ReplicaAssignment{Replicas: []int32{1, 2, 3}},
		})
	}
	return request
}

func TestEncodeAllocatesLinearly(t *testing.T) {
	measure := func(partitions int) (allocations, bytes int) {
		request := newLargeLeaderAndIsr(partitions)
		return cost.Allocations(func() {
			if _, err := encodeAsOneBuffer(request, 1); err != nil {
				t.Fatal(err)
			}
		})
	}

	_, smallBytes := measure(2000)
	allocations, largeBytes := measure(20_000)

	if largeBytes > 20*smallBytes {
		t.Errorf("ten times the partitions take %d bytes, up from %d, want at most 20 times as many",
			largeBytes, smallBytes)
	}
	if allocations > 200 {
		t.Errorf("20,000 partitions take %d allocations, want at most 200", allocations)
	}
}

func BenchmarkEncodeLeaderAndIsr(b *testing.B) {
	request := newLargeLeaderAndIsr(100_000)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := encodeAsOneBuffer(request, 1); err != nil {
			b.Fatal(err)
		}
	}
}
