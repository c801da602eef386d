package wire

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These helpers decode this package's requests with an independent implementation, franz-go's kmsg.

func encodeAsOneBuffer(request model.ControlRequest, correlationID int32) ([]byte, error) {
	buffers, err := new(Encoder).Encode(request, correlationID)
	return slices.Concat(buffers...), err
}

// encodeAndReadBack encodes request with this package, and decodes its body into result with kmsg.
func encodeAndReadBack(t *testing.T, request model.ControlRequest, result kmsg.Request) {
	t.Helper()
	frame, err := encodeAsOneBuffer(request, 1)
	if err != nil {
		t.Fatal(err)
	}
	header, _ := headerOf(request)
	result.SetVersion(header.Version)

	const clientID = "1001" // the controller's ID
	headerSize := minRequestFrame + stringLengthSize + len(clientID)
	if result.IsFlexible() {
		headerSize += emptyTagsSize
	}
	body := frame[lengthSize+headerSize:]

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
