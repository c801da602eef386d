package rules

import (
	"slices"
	"time"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file tells what a running partition reassignment is waiting for, and how throttles affect it.

// A reassignmentStage identifies what a reassignment is waiting for.
type reassignmentStage uint8

const (
	emptyTarget    reassignmentStage = iota // the target assignment has no replicas
	withoutLeader                           // there is no leader to replicate from
	targetsOffline                          // the offline target replicas must come back
	targetsLagging                          // the lagging target replicas must catch up
	targetsInSync                           // all targets are in sync, and the controller has yet to notice
)

// A reassignmentStatus describes the progress of a partition's reassignment.
type reassignmentStatus struct {
	stage         reassignmentStage
	offline       []int32 // target replicas that are out of sync and offline
	lagging       []int32 // target replicas that are out of sync but online
	addingNotLive []int32 // new replicas whose brokers are not live

	// blocked lists the lagging replicas that won't catch up by waiting. It is set only in stage targetsLagging.
	blocked []int32
}

// reassignmentStatusOf returns the progress of p's reassignment.
func (c *knownCluster) reassignmentStatusOf(tp model.TopicPartition, p *model.Partition) reassignmentStatus {
	const includeShuttingDown = false
	targets := p.Assignment.Target()

	status := reassignmentStatus{addingNotLive: slices.DeleteFunc(slices.Clone(p.Assignment.Adding), c.view.IsLive)}
	for _, id := range model.Without(targets, p.ISR()) {
		if c.view.IsReplicaOnline(id, tp, includeShuttingDown) {
			status.lagging = append(status.lagging, id)
		} else {
			status.offline = append(status.offline, id)
		}
	}

	switch {
	case len(targets) == 0:
		status.stage = emptyTarget
	case !p.IsOnline():
		status.stage = withoutLeader
	case len(status.offline) > 0:
		status.stage = targetsOffline
	case len(status.lagging) > 0:
		status.stage = targetsLagging
		status.blocked = c.blockedFollowers(tp, p, status.lagging)
	default:
		status.stage = targetsInSync
	}
	return status
}

// blockedFollowers returns the lagging followers that a known problem keeps from catching up, such as a
// failed disk. A throttle doesn't count, because it only slows them down.
func (c *knownCluster) blockedFollowers(tp model.TopicPartition, p *model.Partition, lagging []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(lagging), func(id int32) bool {
		problem := c.obstacleOf(tp, p, id).kind
		return problem == "" || problem == ReplicationThrottled
	})
}

// whyFollowerIsBlocked returns a clause that says why one of the blockedFollowers isn't catching up.
func (c *knownCluster) whyFollowerIsBlocked(tp model.TopicPartition, p *model.Partition, id int32) string {
	return c.describeObstacle(c.obstacleOf(tp, p, id), tp, p)
}

// throttleEvidence returns evidence that replication to a partition's new replicas is throttled, or nil if it isn't.
func (c *knownCluster) throttleEvidence(tp model.TopicPartition, p *model.Partition) []finding.Evidence {
	limits := c.rateLimits(tp, p.Leader(), p.Assignment.Adding...)
	if p.Leadership == nil || len(limits) == 0 {
		return nil
	}
	return c.rateLimitEvidence(tp, limits)
}

// mayFinishDespiteThrottle reports whether a throttled reassignment is likely to finish with the throttle in place.
// That is the case if the lagging replicas are catching up or have caught up. If the reassignment's age is
// known, as on a live cluster, it is also assumed of one that is recent or whose progress is unknown.
func (c *knownCluster) mayFinishDespiteThrottle(tp model.TopicPartition, lagging []int32) bool {
	progress := c.ReplicationProgress(tp, lagging)
	if progress != nil {
		isCatchingUp := progress.SecondsLeft != nil
		if isCatchingUp || progress.BytesCopied == progress.BytesTotal {
			return true
		}
	}

	age, known := c.timeSinceReassignmentBegan(tp.Topic)
	if !known {
		return false
	}
	isRecent := age < c.znodes.Timing().StuckAfter
	return isRecent || progress == nil
}

// timeSinceReassignmentBegan returns the time since the topic's znode was last written, because starting a
// reassignment rewrites that znode.
func (c *knownCluster) timeSinceReassignmentBegan(topic string) (age time.Duration, known bool) {
	if c.facts.Written == nil {
		return 0, false
	}
	return c.znodes.Age(c.facts.Written(znode.TopicPath(topic)))
}

// isThrottleTooLow reports whether a throttle is slowing the followers so much that waiting for them is poor
// advice. It returns true if catching up will take over a day, or over an hour with a throttle below 1 MB/s.
// The limits are generous because a large reassignment may be meant to take hours.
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
		var secondsLeft int64
		switch {
		case progress.SecondsLeft != nil:
			secondsLeft = *progress.SecondsLeft
		case limit.mayBeIgnored:
			continue // the brokers may be too old to apply this throttle
		default:
			// Followers that aren't gaining on the leader have no estimate. They need at least the time
			// that the missing bytes take at the throttled rate.
			missingPerFollower := (progress.BytesTotal - progress.BytesCopied) / int64(len(followers))
			secondsLeft = missingPerFollower / max(limit.bytesPerSecond, 1)
		}

		isLowRate := limit.bytesPerSecond < lowBytesPerSecond
		if secondsLeft > secondsPerDay || (isLowRate && secondsLeft > secondsPerHour) {
			return true
		}
	}
	return false
}

// reassignmentsToUnusedBroker returns the partitions that are being reassigned to a dead broker, if the
// broker has no other replicas. That suggests that it may never have been started. Otherwise the result is nil.
func (c *knownCluster) reassignmentsToUnusedBroker(id int32) []model.TopicPartition {
	// Skip the scan if there are too few reassignments to account for all the broker's replicas.
	replicaCount := c.view.Hosts(id)
	if replicaCount > c.view.ReassigningCount() {
		return nil
	}

	var incoming []model.TopicPartition
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Reassigning && slices.Contains(p.Assignment.Adding, id) && !slices.Contains(p.ISR(), id) {
			incoming = append(incoming, tp)
		}
	}
	if len(incoming) < replicaCount {
		return nil
	}
	return incoming
}
