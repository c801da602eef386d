package probe

import (
	"context"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file finds the followers that are out of sync and not on their way back into the ISR. Both
// passes of queries measure how far each out-of-sync follower is behind its leader. Comparing the two
// measurements shows whether it is fetching at all, and whether it has caught up without rejoining.

const (
	// maxGrace caps the time that a follower gets to begin fetching, which is otherwise the leader's
	// replica.lag.time.max.ms.
	maxGrace = time.Minute
	// maxLinkSamples is how many in-sync logs are searched for a sign that a follower is fetching
	// from a leader.
	maxLinkSamples = 20
)

// A followerLag records how far an out-of-sync follower is behind its leader at one point in time.
type followerLag struct {
	end           int64 // the follower's log end offset, or state.Unknown
	leaderEnd     int64
	highWatermark int64 // state.Unknown if the leader withheld it
}

// isCaughtUp reports whether the follower has every record that the leader has committed.
func (lag followerLag) isCaughtUp() bool {
	return lag.end >= lag.leaderEnd || (lag.highWatermark != state.Unknown && lag.end >= lag.highWatermark)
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
	queries := map[int32][]offsetQuery{}
	for _, tp := range sortedPartitions(s.catchingUp) {
		leader, known := r.position(tp)
		if !known {
			continue
		}
		lag := followerLag{end: state.Unknown, leaderEnd: leader.End, highWatermark: leader.HighWatermark}

		p := r.view.Partition(tp)
		for _, id := range model.Without(model.Distinct(p.Assignment.Replicas), p.ISR()) {
			if follower := r.byID[id]; follower != nil && !p.IsObserver(id) {
				follower.current.lags[tp] = lag
				queries[id] = append(queries[id], offsetQuery{tp, latestOffset})
			}
		}
	}

	r.eachBroker(func(b *broker) {
		for tp, found := range b.findOffsets(ctx, queries[b.id]) {
			lag := b.current.lags[tp]
			lag.end = found.Offset
			b.current.lags[tp] = lag
		}
	})
}

// lastFetchRestart returns the time, in Unix milliseconds, of the last znode change that would have
// made the follower restart fetching tp from the leader.
func (r *round) lastFetchRestart(tp model.TopicPartition, follower, leader *broker) int64 {
	return r.lastWritten(
		znode.TopicPartitionStatePath(tp),
		znode.BrokerIDPath(follower.id),
		znode.BrokerIDPath(leader.id),
		znode.ControllerPath,
	)
}

// hasHadTimeToCatchUp reports whether the follower's grace period since tp's last change is over.
func (r *round) hasHadTimeToCatchUp(tp model.TopicPartition, follower, leader *broker) bool {
	restartedAt := time.UnixMilli(r.lastFetchRestart(tp, follower, leader))
	return time.Since(restartedAt) >= min(leader.maxLagTime, maxGrace)
}

// findStalledFollowers returns the followers that are failing to rejoin their ISRs, by comparing
// the two observations of each. It reports only partitions whose znodes are unchanged.
func (r *round) findStalledFollowers(
	ctx context.Context, unchanged map[model.TopicPartition]bool,
) []state.StalledFollower {
	hasChanged := func(stall state.StalledFollower) bool { return !unchanged[stall.TopicPartition()] }
	return inParallel(r.brokers, func(follower *broker) []state.StalledFollower {
		return slices.DeleteFunc(r.stallsOf(ctx, follower), hasChanged)
	})
}

// stallsOf returns the partitions on which the follower has stalled, each with the kind of stall.
func (r *round) stallsOf(ctx context.Context, follower *broker) (stalls []state.StalledFollower) {
	add := func(kind state.StallKind, partitions []model.TopicPartition) {
		for _, tp := range partitions {
			stalls = append(stalls, state.StalledFollower{
				Observed: observed(tp, r.view.Partition(tp)),
				Follower: follower.id,
				Kind:     kind,
			})
		}
	}

	// Speed is measured over all leaders together, because they share the follower's network and disks.
	outOfSync := sortedPartitions(follower.current.lags)
	tooSlow := r.isTooSlow(follower, outOfSync)

	// The rest is checked for each leader, because a follower fetches from each one separately.
	byLeader := map[int32][]model.TopicPartition{}
	for _, tp := range outOfSync {
		leader := r.view.Partition(tp).Leader()
		byLeader[leader] = append(byLeader[leader], tp)
	}
	for _, leader := range r.brokers {
		fetcher := r.summarizeFetcher(follower, leader, byLeader[leader.id])
		switch {
		case tooSlow:
			add(state.FetchesNothing, fetcher.lagging)
		case fetcher.hasBacklog:
			// A fetcher with a backlog takes its partitions in turn, so some may stand still for a while.
		case fetcher.lagging == nil || fetcher.advanced ||
			r.hasFetchedSince(ctx, follower, leader.id, fetcher.restartedAt):
			// The fetcher appears to work, so the trouble lies with the individual partitions.
			add(state.FetchesOthers, fetcher.lagging)
			add(state.CaughtUp, fetcher.caughtUp)
		default:
			add(state.FetchesNothing, slices.Concat(fetcher.lagging, fetcher.caughtUp))
		}
	}
	return stalls
}

// A fetcherSummary describes what a follower fetched from one leader between the two passes, on the
// partitions where it is out of sync.
type fetcherSummary struct {
	advanced   bool // the end of some log moved
	hasBacklog bool // the end of some log moved, but that log isn't keeping up

	// The partitions on which the follower has had time to rejoin the ISR.
	caughtUp    []model.TopicPartition
	lagging     []model.TopicPartition
	restartedAt int64 // the latest lastFetchRestart of the lagging partitions, in Unix milliseconds
}

// summarizeFetcher compares the follower's two measurements of each of the leader's given partitions.
func (r *round) summarizeFetcher(follower, leader *broker, partitions []model.TopicPartition) fetcherSummary {
	var summary fetcherSummary
	for _, tp := range partitions {
		first, measured := follower.first.lags[tp]
		second := follower.current.lags[tp]
		if !measured || first.end == state.Unknown || second.end == state.Unknown {
			continue
		}

		keptUp := keepsUp(first, second)
		if first.end != second.end {
			summary.advanced = true
			if !keptUp {
				summary.hasBacklog = true
			}
		}

		if !r.hasHadTimeToCatchUp(tp, follower, leader) {
			continue
		}
		if keptUp {
			summary.caughtUp = append(summary.caughtUp, tp)
		} else {
			summary.lagging = append(summary.lagging, tp)
			summary.restartedAt = max(summary.restartedAt, r.lastFetchRestart(tp, follower, leader))
		}
	}
	return summary
}

// hasFetchedSince reports whether the follower has replicated a record from the given leader since
// the given time. It samples the largest logs for which the follower is in the ISR. ISR membership
// alone doesn't prove that it is fetching, because a follower stays in the ISR as long as nothing is
// written.
func (r *round) hasFetchedSince(ctx context.Context, follower *broker, leader int32, sinceMillis int64) bool {
	inSyncSizes := map[model.TopicPartition]int64{}
	for topic, logs := range follower.Logs {
		for _, log := range logs {
			tp := model.TP(topic, log.Partition)
			if l := r.view.Leadership(tp); l != nil && l.Leader == leader && slices.Contains(l.ISR, follower.id) {
				inSyncSizes[tp] = log.Bytes
			}
		}
	}

	// Records from before a partition's last state change may have come from another leader.
	var queries []offsetQuery
	for _, tp := range largest(inSyncSizes, maxLinkSamples) {
		stateChangedAt := r.lastWritten(znode.TopicPartitionStatePath(tp))
		queries = append(queries, offsetQuery{tp, max(sinceMillis, stateChangedAt)})
	}
	return len(follower.findOffsets(ctx, queries)) > 0
}
