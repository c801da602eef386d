package rules

import (
	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file tells how replication throttles affect a running partition reassignment. A rateLimit is the
// throttle on one broker.

// throttleEvidence returns evidence that replication to a partition's new replicas is throttled, or nil if it isn't.
func (c *knownCluster) throttleEvidence(tp model.TopicPartition, p *model.Partition) []finding.Evidence {
	if p.Leadership == nil {
		return nil
	}
	limits := c.rateLimits(tp, p.Leader(), p.Assignment.Adding...)
	if len(limits) == 0 {
		return nil
	}
	return c.rateLimitEvidence(tp, limits)
}

// mayFinishDespiteThrottle reports whether a throttled reassignment is likely to finish with the throttle in place.
func (c *knownCluster) mayFinishDespiteThrottle(tp model.TopicPartition, lagging []int32) bool {
	progress := c.ReplicationProgress(tp, lagging)
	if progress != nil {
		isCatchingUp := progress.SecondsLeft != nil
		hasCaughtUp := progress.BytesCopied == progress.BytesTotal
		if isCatchingUp || hasCaughtUp {
			return true
		}
	}

	// Starting a reassignment rewrites the topic's znode.
	age, ageIsKnown := c.timeSinceZnodeWrite(znode.TopicPath(tp.Topic))
	if !ageIsKnown {
		return false
	}

	// The age is known on a live cluster. There, a reassignment gets the benefit of the doubt if it
	// wasn't measured or has only just begun.
	return progress == nil || age < c.znodes.Timing().StuckAfter
}

// isThrottleTooLow reports whether a throttle is slowing the followers so much that waiting for them is poor
// advice. It returns true if catching up will take over a day, or over an hour with a throttle below 1 MB/s.
// These thresholds are generous because a large reassignment may be meant to take hours.
func (c *knownCluster) isThrottleTooLow(tp model.TopicPartition, p *model.Partition, followers ...int32) bool {
	const (
		secondsPerHour    = 3600
		secondsPerDay     = 24 * secondsPerHour
		lowBytesPerSecond = 1_000_000
	)

	progress := c.ReplicationProgress(tp, followers)
	if progress == nil {
		return false
	}

	for _, limit := range c.rateLimits(tp, p.Leader(), followers...) {
		tolerableSeconds := int64(secondsPerDay)
		if limit.bytesPerSecond < lowBytesPerSecond {
			tolerableSeconds = secondsPerHour
		}
		seconds, known := limit.secondsToCatchUp(progress, len(followers))
		if known && seconds > tolerableSeconds {
			return true
		}
	}
	return false
}

// secondsToCatchUp estimates how long the followers that l throttles need to catch up.
func (l rateLimit) secondsToCatchUp(progress *finding.CopyProgress, followerCount int) (seconds int64, known bool) {
	if progress.SecondsLeft != nil {
		return *progress.SecondsLeft, true
	}
	if l.mayBeIgnored {
		return 0, false // the brokers may be too old to apply this throttle
	}

	// Followers that aren't gaining on the leader have no measured estimate. They need at least the time
	// that the missing bytes take at the throttled rate.
	missingPerFollower := (progress.BytesTotal - progress.BytesCopied) / int64(followerCount)
	return missingPerFollower / max(l.bytesPerSecond, 1), true
}

// measureGrowthOfMoves returns the total rate at which the partitions that are being reassigned are known
// to grow. growthRateOfMoves caches the result.
func (c *knownCluster) measureGrowthOfMoves() (rate throttle.Rate) {
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Reassigning && p.IsOnline() {
			log, _ := c.logWithKnownSize(p.Leader(), tp)
			rate += throttle.Rate(max(log.Growth, 0))
		}
	}
	return rate
}
