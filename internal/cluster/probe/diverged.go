package probe

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// firstMaxTimestampVersion is the first version of ListOffsets that can find a log's newest record.
const firstMaxTimestampVersion = 7

// findDivergences finds replicas of offline partitions whose logs have diverged. It looks for a
// record in one log that is newer than everything in another log. If the second log has a record at
// the same offset, the two records must differ. OffsetForLeaderEpoch would give an exact result,
// but only leaders serve that request.
func (r *round) findDivergences(ctx context.Context, s *suspects) []state.Divergence {
	// Logs can diverge only if at least two of them have records.
	toCompare := map[int32][]model.TopicPartition{}
	for _, tp := range s.offline {
		ids := r.replicasWithRecords(tp)
		if len(ids) < 2 {
			continue
		}
		for _, id := range ids {
			toCompare[id] = append(toCompare[id], tp)
		}
	}
	r.eachBroker(func(b *broker) { r.askNewestRecords(ctx, b, toCompare[b.id]) })

	return inParallel(r.brokers, func(b *broker) (list []state.Divergence) {
		for _, other := range r.brokers {
			list = append(list, r.divergencesBetween(ctx, b, other)...)
		}
		return list
	})
}

// replicasWithRecords returns the brokers that have reported a log end offset above 0 for tp.
func (r *round) replicasWithRecords(tp model.TopicPartition) (ids []int32) {
	for _, id := range model.Distinct(r.view.Assignment(tp).Replicas) {
		if r.logEnd(id, tp) > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// askNewestRecords finds the record with the highest timestamp in each of b's given logs.
func (r *round) askNewestRecords(ctx context.Context, b *broker, partitions []model.TopicPartition) {
	if len(partitions) > 0 && !b.supports(kmsg.ListOffsets, firstMaxTimestampVersion) {
		b.addGap(state.AboutHistory, "this requires Kafka 3.0")
		return
	}

	limit := r.limitCount(b, state.AboutHistory, len(partitions), "partitions")
	b.newestRecords = b.findOffsets(ctx, offsetQueriesAt(partitions[:limit], maxTimestamp))
}

// divergencesBetween returns the partitions on which the two brokers' logs have diverged. It checks
// those for which newer's newest record has a later leader epoch than older's.
func (r *round) divergencesBetween(ctx context.Context, newer, older *broker) (list []state.Divergence) {
	// Search newer's logs for the first record that is newer than everything that older has.
	var queries []offsetQuery
	for _, tp := range sortedPartitions(newer.newestRecords) {
		last, known := older.newestRecords[tp]
		if known && last.Timestamp >= 0 && last.LeaderEpoch < newer.newestRecords[tp].LeaderEpoch {
			queries = append(queries, offsetQuery{tp, last.Timestamp + 1})
		}
	}
	laterRecords := newer.findOffsets(ctx, queries)

	for _, tp := range sortedPartitions(laterRecords) {
		offset := laterRecords[tp].Offset
		if offset < r.logEnd(older.id, tp) {
			list = append(list, state.Divergence{
				Observed: observed(tp, r.view.Partition(tp)),
				Newer:    newer.id,
				Older:    older.id,
				Offset:   offset,
			})
		}
	}
	return list
}

// logEnd returns the end offset of tp's log on broker id. The result is zero or negative if the log
// is empty or its end is unknown.
func (r *round) logEnd(id int32, tp model.TopicPartition) int64 {
	b := r.byID[id]
	if b == nil {
		return state.Unknown
	}
	log, _ := b.FindLog(tp)
	return log.End
}
