package probe

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	// maxGrace limits the time that a follower gets to begin fetching, which is otherwise replica.lag.time.max.ms.
	maxGrace = time.Minute
	// maxLinkSamples is how many logs in sync are searched for a sign that a follower fetches from a leader.
	maxLinkSamples = 20
)

// A followerLag records how far an out-of-sync follower is behind its leader at one point in time. It
// holds both log end offsets and the leader's high watermark.
type followerLag struct{ end, leaderEnd, highWatermark int64 }

// isCaughtUp reports whether the follower has every record that the leader has committed.
func (d followerLag) isCaughtUp() bool {
	return d.end >= d.leaderEnd || d.highWatermark != state.Unknown && d.end >= d.highWatermark
}

// keepsUp reports whether a follower kept up with its leader across two observations. Being at the
// high watermark isn't enough, because the watermark can stall while the leader is alone in the
// ISR. A follower that doesn't advance while the leader has more records is not fetching.
// Kafka: Partition.maybeIncrementLeaderHW.
func keepsUp(first, second followerLag) bool {
	if first.end == second.end && second.end < first.leaderEnd {
		return false
	}
	return first.isCaughtUp() && second.isCaughtUp() && first.end <= second.leaderEnd
}

// measureFollowers records how far each out-of-sync follower is behind its leader. It runs after
// the leaders have responded, so that a follower that is keeping up never appears to lag.
func (r *round) measureFollowers(ctx context.Context, s *suspects) {
	questions := map[int32][]offsetQuery{}
	for _, tp := range sortedPartitions(s.catchingUp) {
		p := r.view.Partition(tp)
		position, leads := r.position(tp)
		for _, id := range model.Without(model.Distinct(p.Assignment.Replicas), p.ISR()) {
			if b := r.byID[id]; b != nil && leads && !p.IsObserver(id) {
				b.current.lags[tp] = followerLag{state.Unknown, position.End, position.HighWatermark}
				questions[id] = append(questions[id], offsetQuery{tp, latestOffset})
			}
		}
	}
	r.eachBroker(func(b *broker) {
		for tp, found := range b.findOffsets(ctx, questions[b.id]) {
			d := b.current.lags[tp]
			d.end = found.Offset
			b.current.lags[tp] = d
		}
	})
}

// lastFetchRestart returns the time, in Unix milliseconds, of the last znode change that would have made
// the follower restart fetching tp from the leader.
func (r *round) lastFetchRestart(tp model.TopicPartition, follower, leader *broker) int64 {
	return r.lastWritten(model.TopicPartitionStatePath(tp), model.BrokerIDPath(follower.id), model.BrokerIDPath(leader.id), model.ControllerPath)
}

// hasHadTimeToCatchUp reports whether the follower has had enough time to catch up since tp's last change.
func (r *round) hasHadTimeToCatchUp(tp model.TopicPartition, follower, leader *broker) bool {
	return time.Since(time.UnixMilli(r.lastFetchRestart(tp, follower, leader))) >= min(leader.maxLagTime, maxGrace)
}

// findStalledFollowers returns the followers that are failing to rejoin their ISRs, by comparing
// the two observations of each. It considers only partitions whose znodes are unchanged.
func (r *round) findStalledFollowers(ctx context.Context, unchanged map[model.TopicPartition]bool) []state.StalledFollower {
	return inParallel(r.brokers, func(b *broker) (list []state.StalledFollower) {
		byLeader := map[int32][]model.TopicPartition{}
		for _, tp := range sortedPartitions(b.current.lags) {
			leader := r.view.Partition(tp).Leader()
			byLeader[leader] = append(byLeader[leader], tp)
		}
		tooSlow := r.isTooSlow(b, sortedPartitions(b.current.lags)) // over all leaders, because they share its link and its disks
		for _, leader := range r.brokers {
			list = append(list, r.stalledFollowers(ctx, b, leader, byLeader[leader.id], tooSlow)...)
		}
		return slices.DeleteFunc(list, func(x state.StalledFollower) bool { return !unchanged[x.TopicPartition()] })
	})
}

// stalledFollowers returns the partitions on which follower b has stalled instead of rejoining the
// ISR, each with the kind of stall. It checks only the given partitions. tooSlow indicates that b
// is replicating more slowly than the logs are growing.
func (r *round) stalledFollowers(ctx context.Context, b, leader *broker, behind []model.TopicPartition, tooSlow bool) (list []state.StalledFollower) {
	var lagging, caughtUp []model.TopicPartition
	var busy, fetches bool
	var since int64
	for _, tp := range behind {
		first, measured := b.first.lags[tp]
		second := b.current.lags[tp]
		if !measured || first.end == state.Unknown || second.end == state.Unknown {
			continue
		}
		follows := keepsUp(first, second)
		busy = busy || !follows && first.end != second.end
		fetches = fetches || first.end != second.end
		switch {
		case !r.hasHadTimeToCatchUp(tp, b, leader):
		case follows:
			caughtUp = append(caughtUp, tp)
		default:
			lagging = append(lagging, tp)
			since = max(since, r.lastFetchRestart(tp, b, leader))
		}
	}
	add := func(kind state.StallKind, partitions []model.TopicPartition) {
		for _, tp := range partitions {
			list = append(list, state.StalledFollower{Observed: observed(tp, r.view.Partition(tp)), Follower: b.id, Kind: kind})
		}
	}
	switch {
	case tooSlow:
		add(state.FetchesNothing, lagging)
	case busy: // a fetcher with a backlog takes its partitions in turn
	case lagging == nil || fetches || r.hasFetchedSince(ctx, b, leader.id, since):
		add(state.FetchesOthers, lagging)
		add(state.CaughtUp, caughtUp)
	default:
		add(state.FetchesNothing, slices.Concat(lagging, caughtUp))
	}
	return list
}

// hasFetchedSince reports whether b has replicated a record from the given leader since the given
// time. It samples the largest logs for which b is in the ISR. ISR membership alone doesn't prove
// that b is fetching, because a follower stays in the ISR as long as nothing is written.
func (r *round) hasFetchedSince(ctx context.Context, b *broker, leader int32, since int64) bool {
	sizes := map[model.TopicPartition]int64{}
	for topic, logs := range b.Logs {
		for _, log := range logs {
			tp := model.TP(topic, log.Partition)
			if l := r.view.Leadership(tp); l != nil && l.Leader == leader && slices.Contains(l.ISR, b.id) {
				sizes[tp] = log.Bytes
			}
		}
	}
	var questions []offsetQuery
	for _, tp := range largest(sizes, maxLinkSamples) {
		questions = append(questions, offsetQuery{tp, max(since, r.lastWritten(model.TopicPartitionStatePath(tp)))})
	}
	return len(b.findOffsets(ctx, questions)) > 0
}
