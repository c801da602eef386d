package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Who asks for an offset. A consumer gets the high watermark, and only from the leader. The debugger gets the
// end of the log, from any replica. Kafka: ListOffsetsRequest.
const (
	asConsumer int32 = -1
	asDebugger int32 = -2
)

// What ListOffsets finds in place of the first record from a time on.
const (
	latestOffset   = -1
	earliestOffset = -2
	maxTimestamp   = -3
)

const readCommitted = 1 // an isolation level

// A partitionQuery is a partition that a broker is expected to lead, with the expected leader epoch.
type partitionQuery struct {
	model.TopicPartition
	leaderEpoch int32
}

// notLeaderErrors are the errors with which a broker says that it does not lead a partition.
var notLeaderErrors = []model.KafkaError{model.ErrUnknownTopicOrPartition, model.ErrNotLeaderOrFollower, model.ErrKafkaStorageError,
	model.ErrFencedLeaderEpoch, model.ErrUnknownLeaderEpoch}

// errOffsetNotAvailable is from a leader whose high watermark has not reached the start of its epoch. From Kafka 3.7 on,
// that lasts as long as too few replicas are in sync. Kafka: Partition.maybeIncrementLeaderHW.
const errOffsetNotAvailable model.KafkaError = 78

// An offsetsRequest builds a ListOffsets request. Partitions must be added in sorted order.
type offsetsRequest struct{ *kmsg.ListOffsetsRequest }

func newOffsetsRequest(as int32) offsetsRequest {
	q := kmsg.NewPtrListOffsetsRequest()
	q.ReplicaID = as
	return offsetsRequest{q}
}

func (q offsetsRequest) add(l partitionQuery, timestamp int64) {
	if n := len(q.Topics); n == 0 || q.Topics[n-1].Topic != l.Topic {
		q.Topics = append(q.Topics, kmsg.ListOffsetsRequestTopic{Topic: l.Topic})
	}
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = l.Partition, timestamp
	if q.ReplicaID == asConsumer {
		p.CurrentLeaderEpoch = l.leaderEpoch
	}
	t := &q.Topics[len(q.Topics)-1]
	t.Partitions = append(t.Partitions, p)
}

func latestOffsets(list []partitionQuery) offsetsRequest {
	q := newOffsetsRequest(asConsumer)
	for _, l := range list {
		q.add(l, latestOffset)
	}
	return q
}

// listOffsets sends q and passes each partition in the response to the callback.
func (b *broker) listOffsets(ctx context.Context, about state.Question, q offsetsRequest, each func(model.TopicPartition, *kmsg.ListOffsetsResponseTopicPartition)) {
	if len(q.Topics) == 0 {
		return
	}
	b.ask(ctx, about, func(ctx context.Context) error {
		a, err := q.RequestWith(ctx, b.node)
		if err != nil {
			return err
		}
		for _, t := range a.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				if code := model.KafkaError(p.ErrorCode); code == model.ErrTopicAuthorizationFailed {
					b.addGap(state.AboutOffsets, describeCode(kmsg.ListOffsets, code))
				}
				each(model.TP(t.Topic, p.Partition), p)
			}
		}
		return nil
	})
}

// askLogEnds queries and records b's log end offsets for the listed partitions.
func (b *broker) askLogEnds(ctx context.Context, list []partitionQuery) {
	var queries []offsetQuery
	for _, l := range list {
		queries = append(queries, offsetQuery{l.TopicPartition, latestOffset})
	}
	for tp, found := range b.searchLogs(ctx, state.AboutOffsets, queries) {
		log := b.logEntry(tp)
		log.End = found.Offset
		log.Epoch = found.LeaderEpoch
	}
}

// askHighWatermarks queries b for high watermarks, as a consumer would. Call askLogEnds first, so that on a
// busy partition the high watermark will usually have passed the recorded log end offset.
func (b *broker) askHighWatermarks(ctx context.Context, list []partitionQuery) {
	b.listOffsets(ctx, state.AboutOffsets, latestOffsets(list), b.recordHighWatermark)
}

func (b *broker) recordHighWatermark(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
	switch code := model.KafkaError(p.ErrorCode); {
	case slices.Contains(notLeaderErrors, code):
		b.current.refusals[tp] = code
	case code == errOffsetNotAvailable:
		b.current.highWatermarks[tp] = state.Unknown
	case code == model.ErrNone:
		b.current.highWatermarks[tp] = p.Offset
		if p.Offset < b.logEntry(tp).End {
			b.current.uncommittedEnds[tp] = b.logEntry(tp).End
		}
		if p.Offset <= b.current.stableOffsets[tp] {
			delete(b.current.stableOffsets, tp)
		}
	}
}

// askStableOffsets queries b for last stable offsets and must run after askLogEnds. If a last stable offset
// has reached the log end, so has the high watermark. It returns the remaining partitions, which
// still need askHighWatermarks.
func (b *broker) askStableOffsets(ctx context.Context, list []partitionQuery) (open []partitionQuery) {
	q := latestOffsets(list)
	q.IsolationLevel = readCommitted
	b.listOffsets(ctx, state.AboutOffsets, q, func(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
		switch {
		case p.ErrorCode != 0:
		case p.Offset < b.logEntry(tp).End:
			b.current.stableOffsets[tp] = p.Offset
		default:
			b.current.highWatermarks[tp] = p.Offset
		}
	})
	for _, l := range list {
		if _, settled := b.current.highWatermarks[l.TopicPartition]; !settled {
			open = append(open, l)
		}
	}
	return open
}

// position returns tp's high watermark and log end offset. They are known only if the leader named
// in ZooKeeper responded as the leader in the current observation.
func (r *round) position(tp model.TopicPartition) (p state.Position, known bool) {
	l := r.view.Leadership(tp)
	if l == nil || r.byID[l.Leader] == nil {
		return p, false
	}
	return r.byID[l.Leader].position(tp)
}

func (b *broker) position(tp model.TopicPartition) (p state.Position, known bool) {
	watermark, leads := b.current.highWatermarks[tp]
	log, _ := b.FindLog(tp)
	return state.Position{TopicPartition: tp, HighWatermark: watermark, End: max(log.End, watermark)}, leads && log.End != state.Unknown
}

func (r *round) recordPositions(b *broker, leads []partitionQuery) {
	b.Positions = slices.Grow(b.Positions, len(leads))
	for _, l := range leads {
		if p, known := b.position(l.TopicPartition); known {
			p.TopicCzxid = r.cluster.TopicCzxid(l.Topic)
			b.Positions = append(b.Positions, p)
		}
	}
}

// An offsetQuery requests the offset of a partition's first record at or after a timestamp. The
// timestamp may also be a special value such as latestOffset.
type offsetQuery struct {
	model.TopicPartition
	timestamp int64
}

func offsetQueriesAt(list []model.TopicPartition, timestamp int64) (queries []offsetQuery) {
	for _, tp := range list {
		queries = append(queries, offsetQuery{tp, timestamp})
	}
	return queries
}

type foundOffsets map[model.TopicPartition]kmsg.ListOffsetsResponseTopicPartition

// findOffsets looks up offsets in b's local logs, whether or not b is the leader. The queries must be sorted.
func (b *broker) findOffsets(ctx context.Context, queries []offsetQuery) foundOffsets {
	return b.searchLogs(ctx, state.AboutHistory, queries)
}

// searchLogs runs queries against b's local logs and returns the offsets found. It is the only
// function that sends ListOffsets with the debugging replica ID.
func (b *broker) searchLogs(ctx context.Context, about state.Question, queries []offsetQuery) foundOffsets {
	q := newOffsetsRequest(asDebugger)
	found := foundOffsets{}
	for _, query := range b.withoutAbsentLogs(ctx, queries) {
		q.add(partitionQuery{TopicPartition: query.TopicPartition}, query.timestamp)
	}
	b.listOffsets(ctx, about, q, func(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
		if p.ErrorCode == 0 && p.Offset >= 0 {
			found[tp] = *p
		}
	})
	return found
}

// withoutAbsentLogs filters out queries for logs that b isn't currently serving. Before Kafka 2.6,
// such a query makes the broker log an error when sent with the debugging replica ID, with or
// without a leader epoch. If b's logs can't be listed, all queries are kept.
// Kafka: ReplicaManager.getPartitionOrError, Partition.getLocalLog.
func (b *broker) withoutAbsentLogs(ctx context.Context, queries []offsetQuery) []offsetQuery {
	if b.Newest < model.IBP_1_0_IV0 {
		return b.withoutUnknownPartitions(ctx, queries)
	}
	listingFailed := slices.ContainsFunc(b.Gaps, func(g state.Gap) bool { return g.About == state.AboutLogs })
	if len(queries) == 0 || b.Oldest >= model.IBP_2_6_IV0 || listingFailed {
		return queries
	}
	var partitions []model.TopicPartition
	for _, query := range queries {
		partitions = append(partitions, query.TopicPartition)
	}
	a := b.describeLogDirs(ctx, partitions)
	if a == nil {
		return queries
	}
	served := map[model.TopicPartition]bool{}
	for topic, log := range logsOf(a) {
		served[model.TP(topic, log.Partition)] = !log.Unserved
	}
	return slices.DeleteFunc(slices.Clone(queries), func(query offsetQuery) bool { return !served[query.TopicPartition] })
}

// withoutUnknownPartitions is the fallback for withoutAbsentLogs on Kafka 0.11, which can't list
// its logs. It sends ListOffsets as a consumer would. The response then distinguishes a missing
// partition from one that the broker doesn't lead, and the broker logs no error.
// Kafka 0.11: ReplicaManager.getLeaderReplicaIfLocal.
func (b *broker) withoutUnknownPartitions(ctx context.Context, queries []offsetQuery) []offsetQuery {
	q := newOffsetsRequest(asConsumer)
	for _, query := range queries {
		q.add(partitionQuery{query.TopicPartition, state.Unknown}, latestOffset)
	}
	unknown := map[model.TopicPartition]bool{}
	b.listOffsets(ctx, state.AboutOffsets, q, func(tp model.TopicPartition, p *kmsg.ListOffsetsResponseTopicPartition) {
		code := model.KafkaError(p.ErrorCode)
		// At a start, it creates all partitions before their replicas. A lost connection may have been a restart.
		mayLackReplica := (b.startedRecently || b.hasFailedRequest) && code != model.ErrNone
		unknown[tp] = code == model.ErrUnknownTopicOrPartition || mayLackReplica
	})
	return slices.DeleteFunc(slices.Clone(queries), func(query offsetQuery) bool { return unknown[query.TopicPartition] })
}
