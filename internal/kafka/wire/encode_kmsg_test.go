package wire

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests encode the sample requests of golden_test.go in every version, and check that an
// independent decoder, franz-go's kmsg, finds the same values in them. Each version check marks
// where Kafka added a field.

var sampleTopicIDs = map[string][16]byte{"a": topicIDA, "b": topicIDB}

func TestKmsgReadsLeaderAndIsr(t *testing.T) {
	forEachVersion(t, maxLeaderAndIsrVersion, func(t *testing.T, version int16) {
		got := kmsg.NewPtrLeaderAndISRRequest()
		encodeAndReadBack(t, leaderAndIsrRequest(version), got)

		checkEqual(t, "ControllerID", got.ControllerID, 1001)
		checkEqual(t, "ControllerEpoch", got.ControllerEpoch, 5)
		checkEqual(t, "IsKRaftController", got.IsKRaftController, false)
		checkEqual(t, "Type", got.Type, 0)
		if version >= 2 {
			checkEqual(t, "BrokerEpoch", got.BrokerEpoch, 71)
		}
		if version >= 5 {
			for _, topic := range got.TopicStates {
				checkEqual(t, "ID of topic "+topic.Topic, topic.TopicID, sampleTopicIDs[topic.Topic])
			}
		}
		checkEqual(t, "LiveLeaders", got.LiveLeaders, []kmsg.LeaderAndISRRequestLiveLeader{
			{BrokerID: 1, Host: "one", Port: 9092},
			{BrokerID: 2, Host: "two", Port: 9092},
		})

		want := []kmsg.LeaderAndISRRequestTopicPartition{
			{
				Topic: "a", Partition: 0, Replicas: []int32{3, 1, 2},
				Leader: 1, LeaderEpoch: 3, ISR: []int32{1, 2}, ZKVersion: 5, ControllerEpoch: 4,
			},
			{
				Topic: "a", Partition: 1, Replicas: []int32{2, 1},
				Leader: 2, LeaderEpoch: 0, ISR: []int32{2}, ZKVersion: 0, ControllerEpoch: 4,
			},
			{
				Topic: "b", Partition: 7, Replicas: []int32{2},
				Leader: -1, LeaderEpoch: 9, ISR: []int32{2}, ZKVersion: 12, ControllerEpoch: 4,
			},
		}
		if version >= 1 {
			want[0].IsNew = true
		}
		if version >= 3 {
			want[0].AddingReplicas = []int32{3}
			want[0].RemovingReplicas = []int32{1}
		}
		if version >= 6 {
			want[1].LeaderRecoveryState = 1 // RECOVERING
		}
		checkEqual(t, "partitions", leaderAndIsrPartitions(got), want)
	})
}

func TestKmsgReadsUpdateMetadata(t *testing.T) {
	forEachVersion(t, maxUpdateMetadataVersion, func(t *testing.T, version int16) {
		got := kmsg.NewPtrUpdateMetadataRequest()
		encodeAndReadBack(t, updateMetadataRequest(version), got)

		checkEqual(t, "ControllerID", got.ControllerID, 1001)
		checkEqual(t, "ControllerEpoch", got.ControllerEpoch, 5)
		checkEqual(t, "IsKRaftController", got.IsKRaftController, false)
		checkEqual(t, "unknown tags", got.UnknownTags.Len(), 0)
		if version >= 5 {
			checkEqual(t, "BrokerEpoch", got.BrokerEpoch, 71)
		}
		if version >= 7 {
			for _, topic := range got.TopicStates {
				checkEqual(t, "ID of topic "+topic.Topic, topic.TopicID, sampleTopicIDs[topic.Topic])
			}
		}

		partitions := updateMetadataPartitions(got)
		if len(partitions) != 3 {
			t.Fatalf("got %d partitions, want 3", len(partitions))
		}
		const leaderDuringDelete = -2
		want := kmsg.UpdateMetadataRequestTopicPartition{
			Topic: "b", Partition: 7, Replicas: []int32{2},
			Leader: leaderDuringDelete, LeaderEpoch: 0, ISR: []int32{2}, ZKVersion: 0, ControllerEpoch: 4,
		}
		if version >= 4 {
			want.OfflineReplicas = []int32{2}
		}
		checkEqual(t, "deleted partition", partitions[2], want)

		checkSampleBrokers(t, version, got.LiveBrokers[0], got.LiveBrokers[1])
	})
}

// checkSampleBrokers checks the two live brokers of updateMetadataRequest(version).
func checkSampleBrokers(t *testing.T, version int16, one, two kmsg.UpdateMetadataRequestLiveBroker) {
	t.Helper()
	if version == 0 {
		checkEqual(t, "host of broker 1", one.Host, "one")
		checkEqual(t, "port of broker 1", one.Port, 9092)
		checkEqual(t, "host of broker 2", two.Host, "two")
		return
	}

	const plaintext, ssl, saslSSL = 0, 1, 3 // Kafka's IDs of security protocols
	want := []kmsg.UpdateMetadataRequestLiveBrokerEndpoint{
		{Host: "one", Port: 9092, SecurityProtocol: plaintext},
		{Host: "one", Port: 9093, SecurityProtocol: ssl},
	}
	if version >= 3 {
		want = []kmsg.UpdateMetadataRequestLiveBrokerEndpoint{
			{Host: "one", Port: 9092, SecurityProtocol: plaintext, ListenerName: "PLAINTEXT"},
			{Host: "one", Port: 9093, SecurityProtocol: ssl, ListenerName: "SSL"},
			{Host: "one", Port: 9094, SecurityProtocol: saslSSL, ListenerName: "CLIENT"},
		}
	}
	checkEqual(t, "endpoints of broker 1", one.Endpoints, want)

	if version >= 2 {
		checkEqual(t, "rack of broker 1", one.Rack, new("r1"))
		checkEqual(t, "rack of broker 2", two.Rack, nil)
	}
}

func TestKmsgReadsStopReplica(t *testing.T) {
	forEachVersion(t, maxStopReplicaVersion, func(t *testing.T, version int16) {
		got := kmsg.NewPtrStopReplicaRequest()
		encodeAndReadBack(t, stopReplicaRequest(version), got)

		checkEqual(t, "ControllerID", got.ControllerID, 1001)
		checkEqual(t, "ControllerEpoch", got.ControllerEpoch, 5)
		checkEqual(t, "IsKRaftController", got.IsKRaftController, false)
		checkEqual(t, "DeletePartitions", got.DeletePartitions, version < 3)
		if version >= 1 {
			checkEqual(t, "BrokerEpoch", got.BrokerEpoch, 71)
		}

		want := []model.StopReplicaEntry{
			{TopicPartition: model.TP("a", 0), Delete: true},
			{TopicPartition: model.TP("a", 1), Delete: true},
			{TopicPartition: model.TP("b", 7), Delete: true},
		}
		if version >= 3 {
			want = []model.StopReplicaEntry{
				{TopicPartition: model.TP("a", 0), LeaderEpoch: -2, Delete: true},
				{TopicPartition: model.TP("a", 1), LeaderEpoch: 3, Delete: false},
				{TopicPartition: model.TP("b", 7), LeaderEpoch: -1, Delete: false},
			}
		}
		checkEqual(t, "partitions", stopReplicaPartitions(got), want)
	})
}

// encodeAndReadBack encodes request with this package, and decodes its body into result with kmsg.
func encodeAndReadBack(t *testing.T, request model.ControlRequest, result kmsg.Request) {
	t.Helper()
	frame, err := EncodeRequest(request, 1)
	if err != nil {
		t.Fatal(err)
	}
	header, _ := headerOf(request)
	result.SetVersion(header.Version)

	const clientID = "1001" // the controller's ID
	body := frame[lengthSize+minRequestFrame+stringLengthSize+len(clientID):]
	if result.IsFlexible() {
		body = body[emptyTagsSize:]
	}
	if result.Key() == kmsg.StopReplica.Int16() && header.Version >= 4 {
		body = reorderStopReplicaForKmsg(body)
	}
	if err := result.ReadFrom(body); err != nil {
		t.Fatalf("kmsg cannot read %T version %d: %v", result, header.Version, err)
	}
}

// reorderStopReplicaForKmsg swaps two fields of StopReplica version 4, which kmsg 1.15 expects in
// the wrong order.
func reorderStopReplicaForKmsg(body []byte) []byte {
	controllerID := body[0:4]
	isKRaftController := body[4:5]
	controllerEpoch := body[5:9]
	return slices.Concat(controllerID, controllerEpoch, isKRaftController, body[9:])
}

// The next three functions list a request's partitions, whether or not its version groups them by
// topic.

func leaderAndIsrPartitions(request *kmsg.LeaderAndISRRequest) []kmsg.LeaderAndISRRequestTopicPartition {
	partitions := request.PartitionStates
	for _, topic := range request.TopicStates {
		for _, partition := range topic.PartitionStates {
			partition.Topic = topic.Topic
			partitions = append(partitions, partition)
		}
	}
	return partitions
}

func updateMetadataPartitions(request *kmsg.UpdateMetadataRequest) []kmsg.UpdateMetadataRequestTopicPartition {
	partitions := request.PartitionStates
	for _, topic := range request.TopicStates {
		for _, partition := range topic.PartitionStates {
			partition.Topic = topic.Topic
			partitions = append(partitions, partition)
		}
	}
	return partitions
}

func stopReplicaPartitions(request *kmsg.StopReplicaRequest) []model.StopReplicaEntry {
	var entries []model.StopReplicaEntry
	for _, topic := range request.Topics {
		numbers := topic.Partitions // versions 1 and 2
		if request.Version == 0 {
			numbers = []int32{topic.Partition}
		}
		for _, number := range numbers {
			entries = append(entries, model.StopReplicaEntry{
				TopicPartition: model.TP(topic.Topic, number),
				Delete:         request.DeletePartitions,
			})
		}

		for _, state := range topic.PartitionStates { // from version 3
			entries = append(entries, model.StopReplicaEntry{
				TopicPartition: model.TP(topic.Topic, state.Partition),
				LeaderEpoch:    state.LeaderEpoch,
				Delete:         state.Delete,
			})
		}
	}
	return entries
}
