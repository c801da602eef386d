package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// DecodeResponse decodes a broker's response to the control request r. The frame must not include
// the length prefix. Partitions in the result are sorted. Since LeaderAndIsr version 5, responses
// identify topics only by ID, so names are taken from r and unknown IDs are skipped.
// Kafka: LeaderAndIsrResponse.partitionErrors.
func DecodeResponse(r model.ControlRequest, correlationID int32, frame []byte) (model.ControlResponse, error) {
	body, err := responseBody(r, correlationID, frame)
	if err != nil {
		return model.ControlResponse{}, err
	}
	h, err := headerOf(r)
	if err != nil {
		return model.ControlResponse{}, err
	}

	var out model.ControlResponse
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		out, err = decodeLeaderAndIsr(r, body)
	case *model.UpdateMetadataRequest:
		out, err = decodeUpdateMetadata(r, body)
	case *model.StopReplicaRequest:
		out, err = decodeStopReplica(r, body)
	}
	if err != nil {
		return model.ControlResponse{}, fmt.Errorf("answer to %s version %d (%d bytes) cannot be decoded: %w",
			r.Kind(), h.Version, len(frame), err)
	}

	slices.SortStableFunc(out.Partitions, func(a, b model.PartitionError) int { return a.Compare(b.TopicPartition) })
	return out, nil
}

// responseBody checks the header of a response to r, and returns the rest of the frame.
func responseBody(r model.ControlRequest, correlationID int32, frame []byte) ([]byte, error) {
	if len(frame) < minResponseFrame {
		return nil, fmt.Errorf("answer to %s has %d bytes: not even a header", r.Kind(), len(frame))
	}
	if got := int32(binary.BigEndian.Uint32(frame)); got != correlationID {
		return nil, fmt.Errorf("answer has correlation id %d, but the request has %d", got, correlationID)
	}
	h, err := headerOf(r)
	if err != nil {
		return nil, err
	}

	frame = frame[correlationIDSize:]
	if h.Version >= controlAPIs[r.Kind()].firstFlexible {
		return skipTags(frame)
	}
	return frame, nil
}

// skipTags returns b without the tagged fields at its start, which end a flexible header. They
// consist of a count, and then a tag, a size and the data for each field. The numbers are varints.
func skipTags(b []byte) ([]byte, error) {
	count, b, err := cutUvarint(b)
	if err != nil {
		return nil, err
	}

	for range count {
		_, b, err = cutUvarint(b) // the tag
		if err != nil {
			return nil, err
		}
		var size uint64
		size, b, err = cutUvarint(b)
		if err != nil {
			return nil, err
		}
		if size > uint64(len(b)) {
			return nil, fmt.Errorf("tagged field of %d bytes in a header of which %d are left", size, len(b))
		}
		b = b[size:]
	}
	return b, nil
}

func cutUvarint(b []byte) (value uint64, rest []byte, err error) {
	value, n := binary.Uvarint(b)
	if n <= 0 {
		return 0, nil, errors.New("header ends within its tagged fields")
	}
	return value, b[n:], nil
}

func decodeLeaderAndIsr(r *model.LeaderAndIsrRequest, body []byte) (model.ControlResponse, error) {
	response := kmsg.NewLeaderAndISRResponse()
	response.Version = r.Version
	if err := response.ReadFrom(body); err != nil {
		return model.ControlResponse{}, err
	}

	out := model.ControlResponse{Error: model.KafkaError(response.ErrorCode)}
	add := func(topic string, p *kmsg.LeaderAndISRResponseTopicPartition) {
		if out.Partitions == nil {
			out.Partitions = make([]model.PartitionError, 0, len(r.Entries))
		}
		out.Partitions = append(out.Partitions, partitionError(topic, p.Partition, p.ErrorCode))
	}

	// Before version 5, the response has a flat list of partitions.
	for i := range response.Partitions {
		add(response.Partitions[i].Topic, &response.Partitions[i])
	}
	if len(response.Topics) == 0 {
		return out, nil
	}

	// Later versions group the partitions by topic ID.
	names := make(map[model.Uuid]string, len(response.Topics))
	for i := range r.Entries {
		e := &r.Entries[i]
		startsTopic := i == 0 || e.Topic != r.Entries[i-1].Topic
		if startsTopic && !e.TopicID.IsZero() {
			names[e.TopicID] = e.Topic
		}
	}
	for i := range response.Topics {
		t := &response.Topics[i]
		name, ok := names[t.TopicID]
		if !ok {
			continue
		}
		for j := range t.Partitions {
			add(name, &t.Partitions[j])
		}
	}
	return out, nil
}

func decodeUpdateMetadata(r *model.UpdateMetadataRequest, body []byte) (model.ControlResponse, error) {
	response := kmsg.NewUpdateMetadataResponse()
	response.Version = r.Version
	if err := response.ReadFrom(body); err != nil {
		return model.ControlResponse{}, err
	}
	return model.ControlResponse{Error: model.KafkaError(response.ErrorCode)}, nil
}

func decodeStopReplica(r *model.StopReplicaRequest, body []byte) (model.ControlResponse, error) {
	response := kmsg.NewStopReplicaResponse()
	response.Version = r.Version
	if err := response.ReadFrom(body); err != nil {
		return model.ControlResponse{}, err
	}

	out := model.ControlResponse{Error: model.KafkaError(response.ErrorCode)}
	for _, p := range response.Partitions {
		out.Partitions = append(out.Partitions, partitionError(p.Topic, p.Partition, p.ErrorCode))
	}
	return out, nil
}

func partitionError(topic string, partition int32, code int16) model.PartitionError {
	return model.PartitionError{TopicPartition: model.TP(topic, partition), Error: model.KafkaError(code)}
}
