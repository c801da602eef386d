package wire

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"

	"kstate/model"
)

// These tests compare the controller's requests, and its decoding of the responses, with golden
// frames that Kafka 3.9.2's own classes encoded (see testdata/KafkaFrames.java). The functions in
// this file build the same requests from the model. Other tests use them as samples too.

func TestControlRequestsMatchKafka(t *testing.T) {
	golden := loadGoldenFrames(t)
	for _, request := range allControlRequests() {
		name := goldenName(request)
		t.Run(name, func(t *testing.T) {
			encoded, err := encodeAsOneBuffer(request, goldenCorrelationID)
			if err != nil {
				t.Fatal(err)
			}

			want := golden.request(t, name)
			checkEqual(t, "length prefix", int(binary.BigEndian.Uint32(encoded)), len(want))
			if got := encoded[lengthSize:]; !slices.Equal(got, want) {
				t.Errorf("frame:\n got %x\nwant %x", got, want)
			}
		})
	}
}

func TestControlResponsesFromKafkaAreDecoded(t *testing.T) {
	golden := loadGoldenFrames(t)
	for _, request := range allControlRequests() {
		name := goldenName(request)
		t.Run(name, func(t *testing.T) {
			got, err := DecodeResponse(request, goldenCorrelationID, golden.response(t, name))
			if err != nil {
				t.Fatal(err)
			}

			want := goldenResponseTo(request)
			if got.Error != want.Error || !slices.Equal(got.Partitions, want.Partitions) {
				t.Errorf("got %+v, want %+v", got, want)
			}
		})
	}
}

// Values that appear in the golden frames.
const goldenCorrelationID = 77

var (
	topicIDA = model.Uuid{1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1}
	topicIDB = model.Uuid{2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2}
)

// goldenFrames holds frames in hex, without their length prefix, under keys such as
// "request/Metadata/12".
type goldenFrames map[string]string

func loadGoldenFrames(t testing.TB) goldenFrames {
	t.Helper()
	data, err := os.ReadFile("testdata/kafka-3.9.2-frames.json")
	if err != nil {
		t.Fatal(err)
	}
	var frames goldenFrames
	if err := json.Unmarshal(data, &frames); err != nil {
		t.Fatal(err)
	}
	return frames
}

// request returns the request frame for an API and version, such as "Metadata/12".
func (g goldenFrames) request(t testing.TB, name string) []byte {
	t.Helper()
	return g.decode(t, "request/"+name)
}

// response returns the response frame for an API and version.
func (g goldenFrames) response(t testing.TB, name string) []byte {
	t.Helper()
	return g.decode(t, "response/"+name)
}

func (g goldenFrames) decode(t testing.TB, key string) []byte {
	t.Helper()
	frame, err := hex.DecodeString(g[key])
	if err != nil || len(frame) == 0 {
		t.Fatalf("golden frame %s is missing or invalid: %v", key, err)
	}
	return frame
}

// goldenName returns the API and version of request, such as "StopReplica/4".
func goldenName(request model.ControlRequest) string {
	header, _ := headerOf(request)
	return fmt.Sprintf("%s/%d", request.Kind(), header.Version)
}

// The newest versions of the controller's requests.
const (
	maxLeaderAndIsrVersion   int16 = 7
	maxUpdateMetadataVersion int16 = 8
	maxStopReplicaVersion    int16 = 4
)

// allControlRequests returns each of the controller's requests in each version.
func allControlRequests() []model.ControlRequest {
	var requests []model.ControlRequest
	for version := range maxLeaderAndIsrVersion + 1 {
		requests = append(requests, leaderAndIsrRequest(version))
	}
	for version := range maxUpdateMetadataVersion + 1 {
		requests = append(requests, updateMetadataRequest(version))
	}
	for version := range maxStopReplicaVersion + 1 {
		requests = append(requests, stopReplicaRequest(version))
	}
	return requests
}

func newHeader(version int16) model.RequestHeader {
	return model.RequestHeader{Version: version, ControllerID: 1001, ControllerEpoch: 5, BrokerEpoch: 71}
}

// newLeadership returns a partition's state as the controller of epoch 4 wrote it.
func newLeadership(state model.LeaderAndIsr) *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: state, ControllerEpoch: 4}
}

// The states of the partitions in the sample requests.
var (
	ledByBroker1 = model.LeaderAndIsr{Leader: 1, LeaderEpoch: 3, ISR: []int32{1, 2}, PartitionEpoch: 5}
	ledByBroker2 = model.LeaderAndIsr{Leader: 2, LeaderEpoch: 0, ISR: []int32{2}, PartitionEpoch: 0}
	leaderless   = model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 9, ISR: []int32{2}, PartitionEpoch: 12}
)

func leaderAndIsrRequest(version int16) *model.LeaderAndIsrRequest {
	reassigning := model.ReplicaAssignment{Replicas: []int32{3, 1, 2}, Adding: []int32{3}, Removing: []int32{1}}
	return &model.LeaderAndIsrRequest{
		RequestHeader: newHeader(version),
		LiveLeaders:   []model.LiveLeader{{ID: 1, Host: "one", Port: 9092}, {ID: 2, Host: "two", Port: 9092}},
		Entries: []model.LeaderAndIsrEntry{
			{
				TopicPartition: model.TP("a", 0),
				TopicID:        topicIDA,
				Leadership:     newLeadership(ledByBroker1),
				Assignment:     &reassigning,
				IsNew:          true,
			},
			{
				TopicPartition: model.TP("a", 1),
				TopicID:        topicIDA,
				Leadership:     newLeadership(ledByBroker2),
				Assignment:     &model.ReplicaAssignment{Replicas: []int32{2, 1}},
				Recovery:       model.Recovering,
			},
			{
				TopicPartition: model.TP("b", 7),
				TopicID:        topicIDB,
				Leadership:     newLeadership(leaderless),
				Assignment:     &model.ReplicaAssignment{Replicas: []int32{2}},
			},
		},
	}
}

func updateMetadataRequest(version int16) *model.UpdateMetadataRequest {
	// Broker 1 has as many kinds of listener as the version can express.
	endpoints1 := []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "one", Port: 9092}}
	if version >= 1 {
		endpoints1 = append(endpoints1, model.Endpoint{Listener: "SSL", Protocol: "SSL", Host: "one", Port: 9093})
	}
	if version >= 3 {
		endpoints1 = append(endpoints1, model.Endpoint{Listener: "CLIENT", Protocol: "SASL_SSL", Host: "one", Port: 9094})
	}
	endpoints2 := []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "two", Port: 9092}}

	return &model.UpdateMetadataRequest{
		RequestHeader: newHeader(version),
		LiveBrokers: []model.Broker{
			{ID: 1, Epoch: 71, Rack: "r1", Endpoints: endpoints1},
			{ID: 2, Epoch: 72, Endpoints: endpoints2},
		},
		Entries: []model.UpdateMetadataEntry{
			{
				TopicPartition: model.TP("a", 0),
				TopicID:        topicIDA,
				Leadership:     newLeadership(ledByBroker1),
				Replicas:       []int32{3, 1, 2},
				Offline:        []int32{3},
			},
			{
				TopicPartition: model.TP("a", 1),
				TopicID:        topicIDA,
				Leadership:     newLeadership(ledByBroker2),
				Replicas:       []int32{2, 1},
			},
			{
				TopicPartition: model.TP("b", 7),
				TopicID:        topicIDB,
				Leadership:     newLeadership(model.DuringDelete([]int32{2})),
				Replicas:       []int32{2},
				Offline:        []int32{2},
			},
		},
	}
}

func stopReplicaRequest(version int16) *model.StopReplicaRequest {
	deleteAll := version < 3 // these versions have a single flag for all partitions
	return &model.StopReplicaRequest{
		RequestHeader: newHeader(version),
		Callback:      true,
		Entries: []model.StopReplicaEntry{
			{TopicPartition: model.TP("a", 0), LeaderEpoch: model.EpochDuringDelete, Delete: true},
			{TopicPartition: model.TP("a", 1), LeaderEpoch: 3, Delete: deleteAll},
			{TopicPartition: model.TP("b", 7), LeaderEpoch: model.NoEpoch, Delete: deleteAll},
		},
	}
}

// goldenResponseTo returns the content of the golden response to request.
func goldenResponseTo(request model.ControlRequest) model.ControlResponse {
	switch request.(type) {
	case *model.LeaderAndIsrRequest:
		// From version 5, the frame also has a topic ID that wasn't in the request. It must be ignored.
		return model.ControlResponse{Partitions: []model.PartitionError{
			{TopicPartition: model.TP("a", 0), Error: model.ErrStaleControllerEpoch},
			{TopicPartition: model.TP("a", 1), Error: model.ErrNone},
			{TopicPartition: model.TP("b", 7), Error: model.ErrKafkaStorageError},
		}}
	case *model.StopReplicaRequest:
		return model.ControlResponse{Partitions: []model.PartitionError{
			{TopicPartition: model.TP("a", 0), Error: model.ErrNone},
			{TopicPartition: model.TP("a", 1), Error: model.ErrNone},
			{TopicPartition: model.TP("b", 7), Error: model.ErrFencedLeaderEpoch},
		}}
	default: // UpdateMetadata
		return model.ControlResponse{Error: model.ErrStaleBrokerEpoch}
	}
}
