package rules

import (
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/finding"
)

// This file estimates how far followers have got in copying a partition and how long the rest will take,
// from the log sizes that the brokers reported.

// ReplicationProgress is like measureProgress, but keeps the estimate of the time left only for a reassignment or
// throttled replication. In other cases, two closely spaced samples can't show whether a follower is catching
// up: slow followers receive records in bursts, and retention shrinks the leader's log.
func (c *knownCluster) ReplicationProgress(tp model.TopicPartition, followers []int32) *finding.CopyProgress {
	progress := c.measureProgress(tp, followers)
	if progress == nil {
		return nil
	}

	p := c.view.Partition(tp)
	estimateIsReliable := p.Reassigning || len(c.rateLimits(tp, p.Leader(), followers...)) > 0
	if !estimateIsReliable {
		progress.SecondsLeft = nil
		progress.Untimed = true
	}
	return progress
}

// measureProgress returns how much of tp the given followers have replicated, or nil unless the leader and
// every follower have reported their log sizes. The bytes are totals for all followers. The records behind
// and the time left are those of the worst one.
func (c *knownCluster) measureProgress(tp model.TopicPartition, followers []int32) *finding.CopyProgress {
	p := c.view.Partition(tp)
	if p == nil || !p.IsOnline() || len(followers) == 0 {
		return nil
	}
	leaderLog, known := c.logWithKnownSize(p.Leader(), tp)
	if !known {
		return nil
	}

	progress := &finding.CopyProgress{}
	var recordsBehind int64
	var secondsLeft float64
	for _, id := range followers {
		followerLog, known := c.logWithKnownSize(id, tp)
		if !known {
			return nil
		}

		progress.BytesTotal += leaderLog.Bytes
		progress.BytesCopied += copiedBytes(leaderLog, followerLog)
		if followerLog.End != state.Unknown {
			recordsBehind = max(recordsBehind, leaderLog.End-followerLog.End)
		}
		replica := model.Replica{TopicPartition: tp, Broker: id}
		secondsLeft = max(secondsLeft, c.secondsToCatchUp(replica, leaderLog, followerLog))
	}

	if recordsBehind > 0 {
		progress.RecordsBehind = new(recordsBehind)
	}
	allAreGaining := !math.IsInf(secondsLeft, 1)
	if secondsLeft > 0 && allAreGaining {
		progress.SecondsLeft = new(int64(math.Ceil(secondsLeft)))
	}
	return progress
}

// copiedBytes returns how many bytes of the leader's log the follower has replicated. If the
// follower's log is less compacted, it can be larger than the leader's and still be behind. In that
// case the result is estimated from the end offsets.
func copiedBytes(leader, follower state.Log) int64 {
	isBehind := follower.End != state.Unknown && follower.End < leader.End
	if isBehind && follower.Bytes >= leader.Bytes {
		return int64(float64(leader.Bytes) * float64(follower.End) / float64(leader.End))
	}
	return min(follower.Bytes, leader.Bytes)
}

// logWithKnownSize returns a broker's log for tp and reports whether its size is known. A new replica that
// has no log yet counts as empty.
func (c *knownCluster) logWithKnownSize(id int32, tp model.TopicPartition) (log state.Log, known bool) {
	if c.answerOf(id) == nil || !c.answers().Knows(id, state.AboutLogs) || c.view.OnOfflineDir(id, tp) {
		return state.Log{}, false
	}

	log, found := c.answers().Log(id, tp)
	if !found {
		log.End = state.Unknown // Bytes stays 0
	}
	return log, log.Bytes != state.Unknown && !log.Unserved
}

// secondsToCatchUp estimates how long follower r needs to catch up. It returns +Inf if r isn't gaining on
// the leader.
func (c *knownCluster) secondsToCatchUp(r model.Replica, leaderLog, followerLog state.Log) float64 {
	missingBytes := leaderLog.Bytes - copiedBytes(leaderLog, followerLog)
	if missingBytes <= 0 {
		return 0
	}

	// The rates are in bytes per second. A throttled log grows in bursts that are seconds apart, so its
	// measured growth is of no use.
	fetchRate, isThrottled := c.throttledFetchRate(r, missingBytes)
	if !isThrottled {
		fetchRate = float64(followerLog.Growth)
	}
	produceRate := float64(max(leaderLog.Growth, 0))

	catchUpRate := fetchRate - produceRate
	if catchUpRate <= 0 {
		return math.Inf(1)
	}
	return float64(missingBytes) / catchUpRate
}

// throttledFetchRate returns the bytes per second that the throttles leave to follower r while it fetches
// missingBytes. It returns false if no throttle applies, or if the brokers may be too old to apply the lowest one.
func (c *knownCluster) throttledFetchRate(r model.Replica, missingBytes int64) (rate float64, isThrottled bool) {
	leader := c.view.Partition(r.TopicPartition).Leader()
	limits := c.rateLimits(r.TopicPartition, leader, r.Broker) // lowest first
	if len(limits) == 0 || limits[0].mayBeIgnored {
		return 0, false
	}

	rate = math.Inf(1)
	for _, limit := range limits {
		rate = min(rate, float64(limit.bytesPerSecond)*c.shareOfThrottle(limit, missingBytes))
	}
	return rate, true
}

// A throttleID identifies a broker's leader or follower throttle.
type throttleID struct {
	side   throttle.Side
	broker int32
}

// shareOfThrottle returns the average fraction of a throttle's bandwidth that a replica will get
// while fetching the given number of bytes. It assumes that the bandwidth is divided equally among
// the replicas that are still catching up.
func (c *knownCluster) shareOfThrottle(limit rateLimit, missingBytes int64) float64 {
	// By the time this replica has finished, every other one has fetched as much or has finished too.
	var totalBytes int64
	for _, backlog := range c.throttleBacklogs()[throttleID{limit.side, limit.broker}] {
		totalBytes += min(backlog, missingBytes)
	}
	return float64(missingBytes) / float64(max(totalBytes, missingBytes))
}

// measureThrottleBacklogs returns, for each throttle, the number of bytes that each replica subject
// to it still has to fetch.
func (c *knownCluster) measureThrottleBacklogs() map[throttleID][]int64 {
	backlogs := map[throttleID][]int64{}
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		for _, id := range c.laggingReplicas(tp, p) {
			leaderLog, _ := c.logWithKnownSize(p.Leader(), tp)
			followerLog, _ := c.logWithKnownSize(id, tp)
			missingBytes := leaderLog.Bytes - copiedBytes(leaderLog, followerLog)

			for _, limit := range c.rateLimits(tp, p.Leader(), id) {
				key := throttleID{limit.side, limit.broker}
				backlogs[key] = append(backlogs[key], missingBytes)
			}
		}
	}
	return backlogs
}

// laggingReplicas returns the replicas of an online partition that are online but out of sync, excluding
// observers.
func (c *knownCluster) laggingReplicas(tp model.TopicPartition, p *model.Partition) []int32 {
	if !p.IsOnline() {
		return nil
	}

	outOfSync := model.Without(p.Assignment.Replicas, p.ISR())
	return slices.DeleteFunc(outOfSync, func(id int32) bool {
		return p.IsObserver(id) || !c.hasReplicaOnline(id, tp)
	})
}
