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

func (x *replicationProgress) add(first, second distance) {
	if first.end != state.Unknown && second.end != state.Unknown {
		x.copied += second.end - first.end
		x.written += second.leaderEnd - first.leaderEnd
	}
}

// isClose reports whether the counts are too close to tell if the follower is catching up. In that
// case a single burst of records could change the result.
func (x replicationProgress) isClose() bool { return x.written > 0 && x.copied < 2*x.written }

func (x replicationProgress) isLost() bool { return x.copied > 0 && x.copied < x.written }

// trails reports whether the follower is still lagging on tp even though it has had time to catch
// up. Partitions being reassigned are exempt, because they replicate at their own pace.
func (r *round) trails(tp model.TopicPartition, follower *broker, d distance) bool {
	p := r.view.Partition(tp)
	leader := r.byID[p.Leader()]
	return leader != nil && !p.Reassigning && !d.reaches() && r.hasHadTime(tp, follower, leader)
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
		for tp, d := range b.observation.distances {
			if r.trails(tp, b, d) {
				wanted[b.id][tp] = true
				wanted[r.view.Partition(tp).Leader()][tp] = true
			}
		}
	}
	r.each(func(b *broker) {
		var questions []offsetQuery
		for _, tp := range sorted(wanted[b.id]) {
			questions = append(questions, offsetQuery{tp, latestOffset})
		}
		b.observation.midway = b.findOffsets(ctx, questions)
	})
	for _, b := range r.brokers {
		var x replicationProgress
		for tp, own := range b.observation.midway {
			first, follows := b.observation.distances[tp]
			leaders, known := r.byID[r.view.Partition(tp).Leader()].observation.midway[tp]
			if follows && known {
				x.add(first, distance{end: own.Offset, leaderEnd: leaders.Offset})
			}
		}
		if x.isClose() {
			r.Clock.Sleep(ctx, longPauses*cmp.Or(r.Pause, defaultPause))
			return
		}
	}
}

// isTooSlow reports whether b is replicating the given logs but more slowly than they are growing.
func (r *round) isTooSlow(b *broker, logs []model.TopicPartition) bool {
	var x replicationProgress
	for _, tp := range logs {
		first, measured := b.first.distances[tp]
		if measured && r.trails(tp, b, first) {
			x.add(first, b.observation.distances[tp])
		}
	}
	return x.isLost()
}
