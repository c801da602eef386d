package probe

import (
	"cmp"
	"context"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// longPauses is for how many more pauses a follower is watched if one does not show whether it gains on its leaders.
const longPauses = 3

// A replicationProgress holds two record counts for the same interval: how many records a follower
// copied, and how many were written to its leaders.
type replicationProgress struct{ copied, written int64 }

func (x *replicationProgress) add(first, second followerLag) {
	if first.end != state.Unknown && second.end != state.Unknown {
		x.copied += second.end - first.end
		x.written += second.leaderEnd - first.leaderEnd
	}
}

// isInconclusive reports whether the counts are too close to tell if the follower is catching up. In that
// case a single burst of records could change the result.
func (x replicationProgress) isInconclusive() bool { return x.written > 0 && x.copied < 2*x.written }

func (x replicationProgress) isFallingBehind() bool { return x.copied > 0 && x.copied < x.written }

// isStillLagging reports whether the follower is still lagging on tp even though it has had time to catch
// up. Partitions being reassigned are exempt, because they replicate at their own pace.
func (r *round) isStillLagging(tp model.TopicPartition, follower *broker, d followerLag) bool {
	p := r.view.Partition(tp)
	leader := r.byID[p.Leader()]
	return leader != nil && !p.Reassigning && !d.isCaughtUp() && r.hasHadTimeToCatchUp(tp, follower, leader)
}

// watchFollowers extends the pause before the recheck if it is unclear whether a lagging follower
// is catching up. A slow follower receives records in bursts that are seconds apart, so a short
// pause would give inconsistent results.
func (r *round) watchFollowers(ctx context.Context) {
	wanted := map[int32]map[model.TopicPartition]bool{}
	for _, b := range r.brokers {
		wanted[b.id] = map[model.TopicPartition]bool{}
	}
	for _, b := range r.brokers {
		for tp, d := range b.current.lags {
			if r.isStillLagging(tp, b, d) {
				wanted[b.id][tp] = true
				wanted[r.view.Partition(tp).Leader()][tp] = true
			}
		}
	}
	r.eachBroker(func(b *broker) {
		var questions []offsetQuery
		for _, tp := range sortedPartitions(wanted[b.id]) {
			questions = append(questions, offsetQuery{tp, latestOffset})
		}
		b.current.midwayEnds = b.findOffsets(ctx, questions)
	})
	for _, b := range r.brokers {
		var x replicationProgress
		for tp, own := range b.current.midwayEnds {
			first, follows := b.current.lags[tp]
			leaders, known := r.byID[r.view.Partition(tp).Leader()].current.midwayEnds[tp]
			if follows && known {
				x.add(first, followerLag{end: own.Offset, leaderEnd: leaders.Offset})
			}
		}
		if x.isInconclusive() {
			r.Clock.Sleep(ctx, longPauses*cmp.Or(r.Pause, defaultPause))
			return
		}
	}
}

// isTooSlow reports whether b is replicating the given logs but more slowly than they are growing.
func (r *round) isTooSlow(b *broker, logs []model.TopicPartition) bool {
	var x replicationProgress
	for _, tp := range logs {
		first, measured := b.first.lags[tp]
		if measured && r.isStillLagging(tp, b, first) {
			x.add(first, b.current.lags[tp])
		}
	}
	return x.isFallingBehind()
}
