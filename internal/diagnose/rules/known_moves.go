package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file tells what a running partition reassignment (a "move") is waiting for.

// A moveStage identifies what a reassignment is waiting for.
type moveStage uint8

const (
	emptyTarget    moveStage = iota // the target assignment has no replicas
	withoutLeader                   // there is no leader to replicate from
	targetsOffline                  // the replicas in move.offline must come back
	targetsLagging                  // the replicas in move.lagging must catch up
	targetsInSync                   // all targets are in sync, and the controller has yet to notice
)

// A move describes the progress of a partition's reassignment.
type move struct {
	stage     moveStage
	offline   []int32 // target replicas that are out of sync and offline
	lagging   []int32 // target replicas that are out of sync but online
	addedDown []int32 // new replicas whose brokers are not live

	// blocked lists the lagging replicas that time alone won't bring in sync; see obstacleOf.
	blocked []int32
}

// moveOf returns the progress of p's reassignment.
func (c *knownCluster) moveOf(tp model.TopicPartition, p *model.Partition) (m move) {
	m.addedDown = slices.DeleteFunc(slices.Clone(p.Assignment.Adding), c.view.IsLive)
	for _, id := range model.Without(p.Assignment.Target(), p.ISR()) {
		if c.view.IsReplicaOnline(id, tp, false) {
			m.lagging = append(m.lagging, id)
		} else {
			m.offline = append(m.offline, id)
		}
	}

	switch {
	case len(p.Assignment.Target()) == 0:
		m.stage = emptyTarget
	case p.State != model.OnlinePartition || p.Leadership == nil:
		m.stage = withoutLeader
	case len(m.offline) > 0:
		m.stage = targetsOffline
	case len(m.lagging) > 0:
		m.stage = targetsLagging
		m.blocked = slices.DeleteFunc(slices.Clone(m.lagging), func(id int32) bool {
			cause := c.obstacleOf(tp, p, id).kind
			return cause == "" || cause == ReplicationThrottled
		})
	default:
		m.stage = targetsInSync
	}
	return m
}

// describeBlock returns a clause that says why a replica in move.blocked isn't catching up.
func (c *knownCluster) describeBlock(tp model.TopicPartition, p *model.Partition, id int32) string {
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

// mayEndThrottled reports whether a throttled reassignment is likely to finish with the throttle in
// place. It returns true if replication is making progress. On a live cluster, it also returns true
// if the reassignment is recent or its progress is unknown.
func (c *knownCluster) mayEndThrottled(tp model.TopicPartition, lagging []int32) bool {
	progress := c.Progress(tp, lagging)
	progressUnknown := progress == nil
	if !progressUnknown && (progress.SecondsLeft != nil || progress.BytesCopied == progress.BytesTotal) {
		return true
	}

	// Starting a reassignment rewrites the topic's znode, so use that znode's age as the reassignment's.
	if c.facts.Written == nil {
		return false
	}
	age, ageKnown := c.znodes.Age(c.facts.Written(znode.TopicPath(tp.Topic)))
	return ageKnown && (age < c.znodes.Timing().StuckAfter || progressUnknown)
}

// throttledTooHard reports whether a throttle is slowing the followers so much that waiting for them is poor
// advice. It returns true if catching up will take over a day, or over an hour with a throttle below 1 MB/s.
// The limits are generous because a large reassignment may be meant to take hours.
func (c *knownCluster) throttledTooHard(tp model.TopicPartition, p *model.Partition, followers ...int32) bool {
	const (
		secondsPerHour    = 3600
		secondsPerDay     = 24 * secondsPerHour
		lowBytesPerSecond = 1_000_000
	)

	progress := c.Progress(tp, followers)
	if progress == nil {
		return false
	}

	for _, limit := range c.rateLimits(tp, p.Leader(), followers...) {
		// A copy that doesn't gain on the producers has no estimate, but needs at least the time for what is missing.
		var seconds int64
		if progress.SecondsLeft != nil {
			seconds = *progress.SecondsLeft
		} else if !limit.mayBeIgnored {
			bytesPerFollower := (progress.BytesTotal - progress.BytesCopied) / int64(len(followers))
			seconds = bytesPerFollower / max(limit.rate, 1)
		}

		isLow := limit.rate < lowBytesPerSecond
		if seconds > secondsPerDay || (isLow && seconds > secondsPerHour) {
			return true
		}
	}
	return false
}

// onlyTargetOf returns the partitions that are being reassigned to a dead broker, provided that the
// broker has no other replicas. Otherwise it returns nil. A non-nil result suggests that the broker
// may never have been started.
func (c *knownCluster) onlyTargetOf(id int32) (moves []model.TopicPartition) {
	// Skip the scan if there are too few reassignments to account for all the broker's replicas.
	replicaCount := c.view.Hosts(id)
	if replicaCount > c.view.ReassigningCount() {
		return nil
	}

	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Reassigning && slices.Contains(p.Assignment.Adding, id) && !slices.Contains(p.ISR(), id) {
			moves = append(moves, tp)
		}
	}
	if len(moves) < replicaCount {
		return nil
	}
	return moves
}
