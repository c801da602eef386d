package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The replica IDs with which kstate sends ListOffsets. Kafka: ListOffsetsRequest.
const (
	asConsumer int32 = -1 // only the leader responds, and the latest offset is the high watermark
	asDebugger int32 = -2 // any replica responds, and the latest offset is the end of its log
)

// The special timestamps that ListOffsets accepts in place of a time.
const (
	latestOffset   = -1
	earliestOffset = -2
	maxTimestamp   = -3 // finds the record with the highest timestamp
)

// A partitionQuery names a partition in a ListOffsets request.
type partitionQuery struct {
	model.TopicPartition
	leaderEpoch int32 // the epoch that the leader should have; sent only with asConsumer
}

// An offsetResult is the part of a ListOffsets response that is about one partition.
type offsetResult = kmsg.ListOffsetsResponseTopicPartition

// An offsetsRequest builds a ListOffsets request. Partitions must be added in sorted order.
type offsetsRequest struct{ *kmsg.ListOffsetsRequest }

func newOffsetsRequest(replicaID int32) offsetsRequest {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = replicaID
	return offsetsRequest{req}
}

func (req offsetsRequest) add(query partitionQuery, timestamp int64) {
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition = query.Partition
	p.Timestamp = timestamp
	if req.ReplicaID == asConsumer {
		p.CurrentLeaderEpoch = query.leaderEpoch
	}

	if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != query.Topic {
		req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: query.Topic})
	}
	topic := &req.Topics[len(req.Topics)-1]
	topic.Partitions = append(topic.Partitions, p)
}

// latestOffsetsRequest returns a consumer's request for the latest offsets of the given partitions.
func latestOffsetsRequest(partitions []partitionQuery) offsetsRequest {
	req := newOffsetsRequest(asConsumer)
	for _, p := range partitions {
		req.add(p, latestOffset)
	}
	return req
}

// listOffsets sends req, unless it is empty, and passes each partition in the response to handle.
func (b *broker) listOffsets(
	ctx context.Context, about state.Question, req offsetsRequest, handle func(model.TopicPartition, *offsetResult),
) {
	req.Topics = slices.DeleteFunc(req.Topics, func(t kmsg.ListOffsetsRequestTopic) bool {
		return b.skipsTopic(state.AboutOffsets, t.Topic)
	})
	if len(req.Topics) == 0 {
		return
	}

	b.ask(ctx, about, func(ctx context.Context) error {
		resp, err := req.RequestWith(ctx, b.node)
		if err != nil {
			return err
		}
		for _, t := range resp.Topics {
			for i := range t.Partitions {
				result := &t.Partitions[i]
				if code := model.KafkaError(result.ErrorCode); code == model.ErrTopicAuthorizationFailed {
					b.addDeniedTopic(state.AboutOffsets, t.Topic)
				}
				handle(model.TP(t.Topic, result.Partition), result)
			}
		}
		return nil
	})
}

// An offsetQuery requests the offset of a partition's first record at or after a timestamp. The
// timestamp may also be a special value such as latestOffset.
type offsetQuery struct {
	model.TopicPartition
	timestamp int64
}

// offsetQueriesAt returns a query with the same timestamp for each partition.
func offsetQueriesAt(partitions []model.TopicPartition, timestamp int64) (queries []offsetQuery) {
	for _, tp := range partitions {
		queries = append(queries, offsetQuery{tp, timestamp})
	}
	return queries
}

// foundOffsets holds the results of the offset queries that found an offset.
type foundOffsets map[model.TopicPartition]offsetResult

// findOffsets looks up offsets in b's local logs, whether or not b is the leader. The queries must be sorted.
func (b *broker) findOffsets(ctx context.Context, queries []offsetQuery) foundOffsets {
	found := foundOffsets{}
	b.searchLogs(ctx, state.AboutHistory, queries, func(tp model.TopicPartition, result *offsetResult) {
		found[tp] = *result
	})
	return found
}

// searchLogs passes each offset that the queries find to handle, and records a failure as a gap in the given
// question. It is the only function that sends ListOffsets with the debugging replica ID.
func (b *broker) searchLogs(
	ctx context.Context, about state.Question, queries []offsetQuery, handle func(model.TopicPartition, *offsetResult),
) {
	req := newOffsetsRequest(asDebugger)
	for _, query := range b.withoutAbsentLogs(ctx, queries) {
		req.add(partitionQuery{TopicPartition: query.TopicPartition}, query.timestamp)
	}

	b.listOffsets(ctx, about, req, func(tp model.TopicPartition, result *offsetResult) {
		if result.ErrorCode == 0 && result.Offset >= 0 {
			handle(tp, result)
		}
	})
}

// withoutAbsentLogs filters out queries for logs that b isn't currently serving. Before Kafka 2.6,
// such a query makes the broker log an error when sent with the debugging replica ID, with or
// without a leader epoch. If b's logs can't be listed, all queries are kept.
// Kafka: ReplicaManager.getPartitionOrError, Partition.getLocalLog.
func (b *broker) withoutAbsentLogs(ctx context.Context, queries []offsetQuery) []offsetQuery {
	if b.Newest < model.IBP_1_0_IV0 {
		return b.withoutUnknownPartitions(ctx, queries)
	}
	if len(queries) == 0 || b.Oldest >= model.IBP_2_6_IV0 || b.hasGap(state.AboutLogs) {
		return queries
	}

	var partitions []model.TopicPartition
	for _, query := range queries {
		partitions = append(partitions, query.TopicPartition)
	}
	resp := b.describeLogDirs(ctx, partitions)
	if resp == nil {
		return queries
	}

	served := map[model.TopicPartition]bool{}
	for topic, log := range logsOf(resp) {
		served[model.TP(topic, log.Partition)] = !log.Unserved
	}
	return slices.DeleteFunc(slices.Clone(queries), func(q offsetQuery) bool { return !served[q.TopicPartition] })
}

// withoutUnknownPartitions is the fallback for withoutAbsentLogs on Kafka 0.11, which can't list
// its logs. It sends ListOffsets as a consumer would. The response then distinguishes a missing
// partition from one that the broker doesn't lead, and the broker logs no error.
// Kafka 0.11: ReplicaManager.getLeaderReplicaIfLocal.
func (b *broker) withoutUnknownPartitions(ctx context.Context, queries []offsetQuery) []offsetQuery {
	req := newOffsetsRequest(asConsumer)
	for _, query := range queries {
		req.add(partitionQuery{query.TopicPartition, state.Unknown}, latestOffset)
	}

	absent := map[model.TopicPartition]bool{}
	b.listOffsets(ctx, state.AboutOffsets, req, func(tp model.TopicPartition, result *offsetResult) {
		// A starting broker creates all its partitions before their replicas, so any error may then
		// mean that the log is absent. A lost connection may have been a restart.
		mayBeStarting := b.startedRecently || b.hasFailedRequest
		code := model.KafkaError(result.ErrorCode)
		absent[tp] = code == model.ErrUnknownTopicOrPartition || (mayBeStarting && code != model.ErrNone)
	})
	return slices.DeleteFunc(slices.Clone(queries), func(q offsetQuery) bool { return absent[q.TopicPartition] })
}
