package rules

import (
	"slices"

	"kstate/model"
)

// This file tells what a running partition reassignment is waiting for.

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
	var status reassignmentStatus
	for _, id := range p.Assignment.Adding {
		if !c.view.IsLive(id) {
			status.addingNotLive = append(status.addingNotLive, id)
		}
	}

	targets := p.Assignment.Target()
	for _, id := range model.Without(targets, p.ISR()) {
		if c.hasReplicaOnline(id, tp) {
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
		return problem == noLagObstacle || problem == ReplicationThrottled
	})
}

// whyFollowerIsBlocked returns a clause that says why one of the blockedFollowers isn't catching up.
func (c *knownCluster) whyFollowerIsBlocked(tp model.TopicPartition, p *model.Partition, id int32) string {
	return c.describeObstacle(c.obstacleOf(tp, p, id), tp, p)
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
