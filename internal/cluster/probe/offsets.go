package probe

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file checks that leaders are leading, and reads three offsets from each of them:
//
//	last stable offset <= high watermark <= log end offset
//
// The log end offset is read first. If the other two haven't reached it by the time they are read,
// a slow follower or an open transaction may be holding them back. The partition is rechecked if its
// high watermark is behind, or if the transaction looks too old (see transactions.go).

// An offsetPlan holds the offsets to request from each broker, by broker ID. Partitions must be added
// in sorted order. Brokers that aren't part of the round are ignored.
type offsetPlan map[int32]*wantedOffsets

// wantedOffsets lists the partitions whose offsets are needed from one broker.
type wantedOffsets struct {
	logEnds        []partitionQuery
	highWatermarks []partitionQuery
}

func (r *round) newOffsetPlan() offsetPlan {
	plan := offsetPlan{}
	for _, b := range r.brokers {
		led := r.view.Leads(b.id)
		plan[b.id] = &wantedOffsets{
			logEnds:        make([]partitionQuery, 0, led),
			highWatermarks: make([]partitionQuery, 0, led),
		}
	}
	return plan
}

// addLeader plans to request tp's log end offset and high watermark from its leader.
func (plan offsetPlan) addLeader(tp model.TopicPartition, leader, leaderEpoch int32) {
	if wanted := plan[leader]; wanted != nil {
		query := partitionQuery{tp, leaderEpoch}
		wanted.logEnds = append(wanted.logEnds, query)
		wanted.highWatermarks = append(wanted.highWatermarks, query)
	}
}

// addFollowers plans to request tp's log end offset from each replica except the leader.
func (plan offsetPlan) addFollowers(tp model.TopicPartition, replicas []int32, leader int32) {
	for _, id := range model.Distinct(replicas) {
		if wanted := plan[id]; wanted != nil && id != leader {
			wanted.logEnds = append(wanted.logEnds, partitionQuery{TopicPartition: tp})
		}
	}
}

// askOffsets requests the planned offsets from all brokers concurrently.
func (r *round) askOffsets(ctx context.Context, plan offsetPlan) {
	r.eachBroker(func(b *broker) {
		wanted := plan[b.id]
		b.current.highWatermarks = make(map[model.TopicPartition]int64, len(wanted.highWatermarks))
		b.askLogEnds(ctx, wanted.logEnds)
		b.current.endsKnownAt = r.Clock.Now()

		remaining := b.askStableOffsets(ctx, wanted.highWatermarks)
		b.askHighWatermarks(ctx, remaining)
		r.awaitCommits(ctx, b, remaining)
	})
}

// commitPolls is how often awaitCommits asks again. The waits double, and add up to an eighth of a pause.
const commitPolls = 4

// awaitCommits gives b's followers a moment to fetch the records that were uncommitted when b was queried.
// A partition with a producer usually has some, and would otherwise cost every command the whole pause.
func (r *round) awaitCommits(ctx context.Context, b *broker, partitions []partitionQuery) {
	isCommitted := func(p partitionQuery) bool {
		_, uncommitted := b.current.uncommittedEnds[p.TopicPartition]
		return !uncommitted
	}

	wait := r.fullPause() / (8 << commitPolls)
	for range commitPolls {
		partitions = slices.DeleteFunc(partitions, isCommitted)
		if len(partitions) == 0 || b.current.unanswered || !r.Clock.Sleep(ctx, wait) {
			return
		}
		b.askHighWatermarks(ctx, partitions)
		wait *= 2
	}
}

// askLogEnds queries and records b's log end offsets for the given partitions. It ignores their
// leader epochs.
func (b *broker) askLogEnds(ctx context.Context, partitions []partitionQuery) {
	queries := make([]offsetQuery, len(partitions))
	for i, p := range partitions {
		queries[i] = offsetQuery{p.TopicPartition, latestOffset}
	}

	b.searchLogs(ctx, state.AboutOffsets, queries, func(tp model.TopicPartition, found *offsetResult) {
		log := b.logEntry(tp)
		log.End = found.Offset
		log.Epoch = found.LeaderEpoch
	})
}

// readCommitted is the isolation level at which ListOffsets returns the last stable offset.
const readCommitted = 1

// askStableOffsets queries b for last stable offsets and must run after askLogEnds. If a last stable
// offset has reached the log end, so has the high watermark. It returns the remaining partitions,
// which still need askHighWatermarks.
func (b *broker) askStableOffsets(ctx context.Context, partitions []partitionQuery) (remaining []partitionQuery) {
	req := latestOffsetsRequest(partitions)
	req.IsolationLevel = readCommitted
	b.listOffsets(ctx, state.AboutOffsets, req, func(tp model.TopicPartition, result *offsetResult) {
		if result.ErrorCode != 0 {
			return
		}
		if result.Offset < b.logEntry(tp).End {
			b.current.stableOffsets[tp] = result.Offset
		} else {
			b.current.highWatermarks[tp] = result.Offset
		}
	})

	for _, p := range partitions {
		if _, known := b.current.highWatermarks[p.TopicPartition]; !known {
			remaining = append(remaining, p)
		}
	}
	return remaining
}

// askHighWatermarks queries b for high watermarks, as a consumer would. Call askLogEnds first, so
// that on a busy partition the high watermark will usually have passed the recorded log end offset.
func (b *broker) askHighWatermarks(ctx context.Context, partitions []partitionQuery) {
	b.listOffsets(ctx, state.AboutOffsets, latestOffsetsRequest(partitions), b.recordHighWatermark)
}

// notLeaderErrors are the errors with which a broker says that it doesn't lead a partition.
var notLeaderErrors = []model.KafkaError{
	model.ErrUnknownTopicOrPartition,
	model.ErrNotLeaderOrFollower,
	model.ErrKafkaStorageError,
	model.ErrFencedLeaderEpoch,
	model.ErrUnknownLeaderEpoch,
}

// errOffsetNotAvailable comes from a leader whose high watermark hasn't reached the start of its
// epoch. From Kafka 3.7 on, this lasts as long as too few replicas are in sync.
// Kafka: Partition.maybeIncrementLeaderHW.
const errOffsetNotAvailable model.KafkaError = 78

// recordHighWatermark records whether b leads tp and, if so, its high watermark.
func (b *broker) recordHighWatermark(tp model.TopicPartition, result *offsetResult) {
	code := model.KafkaError(result.ErrorCode)
	switch {
	case slices.Contains(notLeaderErrors, code):
		b.current.refusals[tp] = code
		delete(b.current.highWatermarks, tp) // from an earlier poll

	case code == errOffsetNotAvailable:
		b.current.highWatermarks[tp] = state.Unknown

	case code == model.ErrNone:
		highWatermark := result.Offset
		b.current.highWatermarks[tp] = highWatermark
		if end := b.logEntry(tp).End; highWatermark < end {
			b.current.uncommittedEnds[tp] = end
		} else {
			delete(b.current.uncommittedEnds, tp)
		}

		// A last stable offset that has reached the high watermark isn't held back by a transaction.
		if highWatermark <= b.current.stableOffsets[tp] {
			delete(b.current.stableOffsets, tp)
		}
	}
}

// position returns tp's high watermark and log end offset. They are known only if the leader named
// in ZooKeeper responded as the leader in the current observation.
func (r *round) position(tp model.TopicPartition) (p state.Position, known bool) {
	l := r.view.Leadership(tp)
	if l == nil || r.byID[l.Leader] == nil {
		return state.Position{}, false
	}
	return r.byID[l.Leader].position(tp)
}

// position returns tp's high watermark and log end offset, if b responded as its leader.
func (b *broker) position(tp model.TopicPartition) (p state.Position, known bool) {
	highWatermark, leads := b.current.highWatermarks[tp]
	log, _ := b.FindLog(tp)

	// The high watermark was read later, so it may be past the recorded log end offset.
	p = state.Position{TopicPartition: tp, HighWatermark: highWatermark, End: max(log.End, highWatermark)}
	return p, leads && log.End != state.Unknown
}

// recordPositions adds the known positions of the given partitions to b's results.
func (r *round) recordPositions(b *broker, partitions []partitionQuery) {
	b.Positions = slices.Grow(b.Positions, len(partitions))
	for _, p := range partitions {
		if position, known := b.position(p.TopicPartition); known {
			position.TopicCzxid = r.cluster.TopicCzxid(p.Topic)
			b.Positions = append(b.Positions, position)
		}
	}
}
