package requesttest

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxVersions lists the requests that the stub brokers claim to support.
var maxVersions = map[kmsg.Key]int16{
	kmsg.LeaderAndISR:   7,
	kmsg.StopReplica:    4,
	kmsg.UpdateMetadata: 8,
	kmsg.ApiVersions:    3,
	kmsg.AlterPartition: 3,
}

// successResponse returns a response that reports success for every partition in request.
func successResponse(request kmsg.Request) kmsg.Response {
	response := request.ResponseKind()
	switch response := response.(type) {
	case *kmsg.LeaderAndISRResponse:
		for _, topic := range request.(*kmsg.LeaderAndISRRequest).TopicStates {
			results := kmsg.LeaderAndISRResponseTopic{TopicID: topic.TopicID}
			for _, p := range topic.PartitionStates {
				result := kmsg.LeaderAndISRResponseTopicPartition{Topic: topic.Topic, Partition: p.Partition}
				results.Partitions = append(results.Partitions, result)
			}
			// The response's version decides which of these two lists is encoded.
			response.Topics = append(response.Topics, results)
			response.Partitions = append(response.Partitions, results.Partitions...)
		}

	case *kmsg.StopReplicaResponse:
		for _, topic := range request.(*kmsg.StopReplicaRequest).Topics {
			for _, p := range topic.PartitionStates {
				result := kmsg.StopReplicaResponsePartition{Topic: topic.Topic, Partition: p.Partition}
				response.Partitions = append(response.Partitions, result)
			}
		}

	case *kmsg.ApiVersionsResponse:
		for key, version := range maxVersions {
			supported := kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: version}
			response.ApiKeys = append(response.ApiKeys, supported)
		}
	}
	return response
}

// encodeResponse returns a response with its size and header.
func encodeResponse(correlationID int32, response kmsg.Response) []byte {
	const sizeLen = 4
	frame := binary.BigEndian.AppendUint32(make([]byte, sizeLen), uint32(correlationID))
	// The header of an ApiVersions response has no tags, even in flexible versions.
	if response.IsFlexible() && response.Key() != kmsg.ApiVersions.Int16() {
		frame = append(frame, 0) // an empty list of tags
	}
	frame = response.AppendTo(frame)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-sizeLen))
	return frame
}
