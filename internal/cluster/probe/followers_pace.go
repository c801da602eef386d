package probe

import (
	"context"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file decides whether a lagging follower is replicating records more slowly than they are
// being produced. Such a follower is fetching, but won't catch up.

// extraPauses is how many more pauses a follower is watched for, if the pause before the recheck
// doesn't show whether it is gaining on its leaders.
const extraPauses = 3

// A ReplicationProgress holds two record counts for the same interval.
type ReplicationProgress struct {
	copied  int64 // replicated by a follower
	written int64 // produced to its leaders
}

// add counts the records of one partition between two measurements, if both know the follower's log end.
func (p *ReplicationProgress) add(first, second followerLag) {
	if first.end != state.Unknown && second.end != state.Unknown {
		p.copied += second.end - first.end
		p.written += second.leaderEnd - first.leaderEnd
	}
}

// isInconclusive reports whether the follower isn't clearly catching up, which would take twice as
// many records as were written. Below that, a single burst of records could change the result.
func (p ReplicationProgress) isInconclusive() bool { return p.written > 0 && p.copied < 2*p.written }

// isFallingBehind reports whether the follower replicated some records, but fewer than were written.
func (p ReplicationProgress) isFallingBehind() bool { return p.copied > 0 && p.copied < p.written }

// isStillLagging reports whether the follower is lagging on tp even though it has had time to catch
// up. Partitions being reassigned are exempt, because they replicate at their own pace.
func (r *round) isStillLagging(tp model.TopicPartition, follower *broker, lag followerLag) bool {
	p := r.view.Partition(tp)
	leader := r.byID[p.Leader()]
	return leader != nil && !p.Reassigning && !lag.isCaughtUp() && r.hasHadTimeToCatchUp(tp, follower, leader)
}

// watchFollowers extends the pause before the recheck if it is unclear whether a lagging follower
// is catching up. A slow follower receives records in bursts that are seconds apart, so a short
// pause would give inconsistent results.
func (r *round) watchFollowers(ctx context.Context) {
	r.askMidwayEnds(ctx)
	for _, b := range r.brokers {
		if r.midwayProgress(b).isInconclusive() {
			r.Clock.Sleep(ctx, extraPauses*r.fullPause())
			return
		}
	}
}

// askMidwayEnds reads the log end offsets of the lagging followers and their leaders, between the
// first pass of queries and the recheck.
func (r *round) askMidwayEnds(ctx context.Context) {
	wanted := map[int32]map[model.TopicPartition]bool{}
	for _, b := range r.brokers {
		wanted[b.id] = map[model.TopicPartition]bool{}
	}
	for _, follower := range r.brokers {
		for tp, lag := range follower.current.lags {
			if r.isStillLagging(tp, follower, lag) {
				leader := r.view.Partition(tp).Leader()
				wanted[follower.id][tp] = true
				wanted[leader][tp] = true
			}
		}
	}

	r.eachBroker(func(b *broker) {
		queries := offsetQueriesAt(sortedPartitions(wanted[b.id]), latestOffset)
		b.current.midwayEnds = b.findOffsets(ctx, queries)
	})
}

// midwayProgress returns the follower's progress from the first pass until askMidwayEnds.
func (r *round) midwayProgress(follower *broker) ReplicationProgress {
	var progress ReplicationProgress
	for tp, followerEnd := range follower.current.midwayEnds {
		first, isFollower := follower.current.lags[tp]
		leader := r.byID[r.view.Partition(tp).Leader()]
		leaderEnd, known := leader.current.midwayEnds[tp]
		if isFollower && known {
			progress.add(first, followerLag{end: followerEnd.Offset, leaderEnd: leaderEnd.Offset})
		}
	}
	return progress
}

// isTooSlow reports whether the follower replicated the given partitions between the two passes, but
// more slowly than they grew.
func (r *round) isTooSlow(follower *broker, partitions []model.TopicPartition) bool {
	var progress ReplicationProgress
	for _, tp := range partitions {
		first, measured := follower.first.lags[tp]
		if measured && r.isStillLagging(tp, follower, first) {
			progress.add(first, follower.current.lags[tp])
		}
	}
	return progress.isFallingBehind()
}
