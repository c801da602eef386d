package rules

import (
	"slices"

	"kstate/model"
)

// This file answers questions about partition reassignments ("moves") and about the requests for
// reassignments and elections under /admin.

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
	default:
		m.stage = targetsInSync
	}
	return m
}

// throttleEvidence returns evidence that replication to a partition's new replicas is throttled, or nil if it isn't.
func (c *knownCluster) throttleEvidence(tp model.TopicPartition, p *model.Partition) []model.Evidence {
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
	age, ageKnown := c.znodes.Age(c.facts.Written(model.TopicPath(tp.Topic)))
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
	if progress == nil || progress.SecondsLeft == nil || *progress.SecondsLeft <= secondsPerHour {
		return false
	}

	takesOverADay := *progress.SecondsLeft > secondsPerDay
	for _, limit := range c.rateLimits(tp, p.Leader(), followers...) {
		if takesOverADay || limit.rate < lowBytesPerSecond {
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

// isObsoleteEntry reports whether the entry for tp in /admin/reassign_partitions refers to a
// partition that no longer exists or has since been recreated.
func (c *knownCluster) isObsoleteEntry(tp model.TopicPartition) bool {
	return c.view.Partition(tp) == nil || c.znodes.OutlivedByMoveRequest(tp)
}

// requestedElection returns the partitions listed in /admin/preferred_replica_election and reports
// whether the znode could be read. It returns an error if the znode's data is invalid.
func (c *knownCluster) requestedElection() (partitions []model.TopicPartition, found bool, err error) {
	z, found := c.readZnode(model.PreferredReplicaElectionPath)
	if !found {
		return nil, false, nil
	}

	partitions, err = model.DecodePreferredReplicaElection(z.Path, z.Data)
	if err == nil {
		// Like Kafka, the decoder treats data that isn't JSON as an empty request.
		err = model.WhyNotJSON(z.Path, z.Data)
	}
	return partitions, true, err
}

// findElecting returns the set of partitions with a pending preferred leader election request.
func (c *knownCluster) findElecting() map[model.TopicPartition]bool {
	partitions, _, _ := c.requestedElection()
	electing := make(map[model.TopicPartition]bool, len(partitions))
	for _, tp := range partitions {
		electing[tp] = true
	}
	return electing
}

// requestedMoves returns the reassignments listed in /admin/reassign_partitions and reports whether
// the znode could be read. It returns an error if the znode's data is invalid.
func (c *knownCluster) requestedMoves() (moves []model.PartitionReassignment, found bool, err error) {
	z, found := c.readZnode(model.ReassignPartitionsPath)
	if !found {
		return nil, false, nil
	}
	moves, err = model.DecodeReassignPartitions(z.Path, z.Data)
	return moves, true, err
}

// findMovesRequested returns the set of partitions listed in /admin/reassign_partitions.
func (c *knownCluster) findMovesRequested() map[model.TopicPartition]bool {
	moves, _, _ := c.requestedMoves()
	requested := make(map[model.TopicPartition]bool, len(moves))
	for _, m := range moves {
		requested[m.TopicPartition] = true
	}
	return requested
}

// isMoving reports whether tp is being reassigned or has a pending reassignment request, which the
// next controller would start.
func (c *knownCluster) isMoving(tp model.TopicPartition) bool {
	return c.view.Assignment(tp).IsBeingReassigned() || c.movesRequested()[tp]
}
