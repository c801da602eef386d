package broker

import (
	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The special replica IDs in a ListOffsets request.
const (
	consumerReplica  = -1 // sees only the records below the high watermark
	debuggingReplica = -2 // may also query a follower
)

// The special timestamps in a ListOffsets request.
const (
	latestTimestamp   = -1 // asks for the end of the log
	earliestTimestamp = -2 // asks for its start
	maxTimestamp      = -3 // asks for the record with the highest timestamp
)

const noOffset = -1 // in a response

// listOffsets responds with the start or end offsets of logs, or with the offsets for timestamps.
//
// Kafka: KafkaApis.handleListOffsetRequest.
func (r *Replicas) listOffsets(req *kmsg.ListOffsetsRequest) *kmsg.ListOffsetsResponse {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, t := range req.Topics {
		topic := kmsg.NewListOffsetsResponseTopic()
		topic.Topic = t.Topic
		for _, query := range t.Partitions {
			topic.Partitions = append(topic.Partitions, r.listOffset(req, t.Topic, query))
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

// listOffset returns the result for one partition of req.
//
// Kafka: Partition.fetchOffsetForTimestamp, Partition.getLocalLog.
func (r *Replicas) listOffset(
	req *kmsg.ListOffsetsRequest, topic string, query kmsg.ListOffsetsRequestTopicPartition,
) kmsg.ListOffsetsResponseTopicPartition {
	tp := model.TP(topic, query.Partition)
	if code := r.checkOffsetQuery(req, tp, query.CurrentLeaderEpoch); code != codeNone {
		return noOffsetResponse(tp.Partition, code)
	}

	p := r.partitions[tp]
	records := p.log.records
	found := noRecord
	switch {
	case query.Timestamp == earliestTimestamp:
		found.offset = 0
		found.epoch = records.findByTimestamp(0).epoch
	case query.Timestamp == latestTimestamp:
		found.epoch = p.leaderEpoch
		found.offset = records.end().offset
		if req.ReplicaID == consumerReplica {
			found.offset = p.log.watermark
		}
	case query.Timestamp == maxTimestamp:
		found = records.findByTimestamp(records.end().lastMillis)
	case query.Timestamp >= 0:
		found = records.findByTimestamp(query.Timestamp)
	}

	result := noOffsetResponse(tp.Partition, codeNone)
	result.Offset = found.offset
	result.Timestamp = found.timestamp
	result.LeaderEpoch = found.epoch
	if req.Version == 0 && result.Offset != noOffset {
		result.OldStyleOffsets = []int64{result.Offset}
	}
	return result
}

// checkOffsetQuery returns codeNone if the broker can list the offsets of tp, or else the error
// code. The client believes leaderEpoch to be current.
func (r *Replicas) checkOffsetQuery(req *kmsg.ListOffsetsRequest, tp model.TopicPartition, leaderEpoch int32) int16 {
	const leaderEpochVersion = 4
	p := r.partitions[tp]
	hasEpoch := req.Version >= leaderEpochVersion && leaderEpoch >= 0
	switch {
	case p == nil && r.cache.find(tp.Topic).partition(tp.Partition) == nil:
		return codeUnknownTopicOrPartition
	case p == nil:
		return codeNotLeaderOrFollower
	case p.offline:
		return codeKafkaStorageError
	case hasEpoch && leaderEpoch < p.leaderEpoch:
		return codeFencedLeaderEpoch
	case hasEpoch && leaderEpoch > p.leaderEpoch:
		return codeUnknownLeaderEpoch
	case p.log == nil:
		return codeNotLeaderOrFollower
	case p.leader != r.id && req.ReplicaID != debuggingReplica:
		return codeNotLeaderOrFollower
	}
	return codeNone
}

func noOffsetResponse(partition int32, code int16) kmsg.ListOffsetsResponseTopicPartition {
	p := kmsg.NewListOffsetsResponseTopicPartition()
	p.Partition = partition
	p.ErrorCode = code
	p.Offset = noOffset
	return p
}
