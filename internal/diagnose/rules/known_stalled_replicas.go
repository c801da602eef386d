package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file finds the replicas that stay out of the ISR for no evident reason. kstate measures the logs of
// out-of-sync followers twice, and records a state.StalledFollower for each that makes no progress toward the
// ISR. Those that nothing else explains get one of these kinds:
//
//   - FollowerNotFetching: the follower gets too few records, or none, from the leader.
//   - LogNotReplicating: the follower fetches other partitions from the leader, but not this one.
//   - ISRNotExpanding: the follower has caught up, but the leader doesn't add it to the ISR.

// A stalledReplica is a follower's replica that makes no progress toward the ISR.
type stalledReplica struct {
	tp       model.TopicPartition
	follower int32
	leader   int32

	kind         Kind // FollowerNotFetching, LogNotReplicating or ISRNotExpanding
	logIsGrowing bool // the follower's log grew between the two measurements
}

// findStalledReplicas returns the replicas whose lack of progress has no other explanation.
func (c *knownCluster) findStalledReplicas() (replicas []stalledReplica) {
	for _, observation := range c.answers().Symptoms.StalledFollowers {
		if !c.isUnexplainedStall(observation) {
			continue
		}

		tp := observation.TopicPartition()
		log, _ := c.answers().Log(observation.Follower, tp)
		replicas = append(replicas, stalledReplica{
			tp:           tp,
			follower:     observation.Follower,
			leader:       c.view.Partition(tp).Leader(),
			kind:         stallKindOf(observation),
			logIsGrowing: log.Growth > 0,
		})
	}
	return replicas
}

func stallKindOf(observation state.StalledFollower) Kind {
	switch observation.Kind {
	case state.CaughtUp:
		return ISRNotExpanding
	case state.FetchesOthers:
		return LogNotReplicating
	default:
		return FollowerNotFetching
	}
}

// isUnexplainedStall reports whether the observation is still valid, and nothing else may account for it.
func (c *knownCluster) isUnexplainedStall(observation state.StalledFollower) bool {
	tp := observation.TopicPartition()
	switch {
	case !c.znodes.IsCurrent(observation.Observed):
		return false // the partition has changed since
	case c.znodes.IsDisputed(tp):
		return false // all brokers disagree with its state znode
	case c.mayLagForOtherReason(tp, c.view.Partition(tp), observation.Follower):
		return false
	case observation.Kind == state.CaughtUp && c.controllerMayDelayISRUpdates():
		return false
	}
	return true
}

// mayLagForOtherReason reports whether the follower's lag has a known cause, or may have one that
// kstate lacks the information to rule out.
func (c *knownCluster) mayLagForOtherReason(tp model.TopicPartition, p *model.Partition, follower int32) bool {
	leader := p.Leader()
	if c.obstacleOf(tp, p, follower).kind != noLagObstacle {
		return true // for example a faulty broker, a failed disk or a throttle
	}
	if c.answerOf(follower) == nil || c.answerOf(leader) == nil {
		return true // one of them wasn't queried, or has stopped or restarted since
	}
	return c.brokerFault(leader) != "" || c.awaitsFirstLeaderAndIsr(follower, tp) || c.mayHaveUnseenThrottle(tp.Topic)
}

// controllerMayDelayISRUpdates reports whether the controller is in trouble, or is busy with work
// behind which a leader's request would have to wait.
func (c *knownCluster) controllerMayDelayISRUpdates() bool {
	if c.controllerProblem() != "" || c.brokerFault(c.controllerStatus().ID) != "" {
		return true
	}
	occupiesController := func(task state.Task) bool { return !task.AwaitsBrokers }
	return slices.ContainsFunc(c.tasksWithStatus(state.InProgress), occupiesController)
}
