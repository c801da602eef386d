package probe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// firstMaxTimestampVersion is the first version of ListOffsets that finds the newest record.
const firstMaxTimestampVersion = 7

// findDivergences finds replicas of offline partitions whose logs have diverged. It looks for a
// record in one log that is newer than everything in another log. If the second log has a record at
// the same offset, the two records must differ. OffsetForLeaderEpoch would give an exact result,
// but only leaders serve that request.
func (r *round) findDivergences(ctx context.Context, s *suspects) []state.Divergence {
	rivals := map[int32][]model.TopicPartition{}
	for _, tp := range s.offline {
		ids := slices.DeleteFunc(model.Distinct(r.view.Assignment(tp).Replicas), func(id int32) bool { return r.logEnd(id, tp) <= 0 })
		if len(ids) < 2 {
			continue
		}
		for _, id := range ids {
			rivals[id] = append(rivals[id], tp)
		}
	}
	r.eachBroker(func(b *broker) {
		list := rivals[b.id]
		if len(list) > 0 && !b.supports(kmsg.ListOffsets, firstMaxTimestampVersion) {
			b.addGap(state.AboutHistory, "this requires Kafka 3.0")
			return
		}
		list = list[:r.limitCount(b, state.AboutHistory, len(list), "partitions")]
		b.newestRecords = b.findOffsets(ctx, offsetQueriesAt(list, maxTimestamp))
	})
	return inParallel(r.brokers, func(b *broker) (list []state.Divergence) {
		for _, other := range r.brokers {
			list = append(list, r.divergences(ctx, b, other)...)
		}
		return list
	})
}

func (r *round) divergences(ctx context.Context, newer, older *broker) (list []state.Divergence) {
	var questions []offsetQuery
	for _, tp := range sortedPartitions(newer.newestRecords) {
		if last, known := older.newestRecords[tp]; known && last.Timestamp >= 0 && last.LeaderEpoch < newer.newestRecords[tp].LeaderEpoch {
			questions = append(questions, offsetQuery{tp, last.Timestamp + 1})
		}
	}
	later := newer.findOffsets(ctx, questions)
	for _, tp := range sortedPartitions(later) {
		if offset := later[tp].Offset; offset < r.logEnd(older.id, tp) {
			list = append(list, state.Divergence{Observed: observed(tp, r.view.Partition(tp)), Newer: newer.id, Older: older.id, Offset: offset})
		}
	}
	return list
}

// logEnd returns the end offset of tp's log on broker id. The result is zero or negative if the log
// is empty or its end is unknown.
func (r *round) logEnd(id int32, tp model.TopicPartition) int64 {
	if r.byID[id] == nil {
		return state.Unknown
	}
	log, _ := r.byID[id].FindLog(tp)
	return log.End
}
