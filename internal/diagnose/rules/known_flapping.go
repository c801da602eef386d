package rules

import (
	"slices"

	"kstate/model"
)

// This file examines flapping. A replica flaps if it keeps dropping out of the ISR, and a broker flaps if it
// keeps re-registering in ZooKeeper. state.Flaps counts these events, but only for the replicas and brokers that
// flap, so any count above zero means flapping.

// flappingPartitions maps each follower to the sorted partitions whose ISR it keeps dropping out of.
type flappingPartitions = map[int32][]model.TopicPartition

// flappingReplicas returns the replicas that flap, except those on brokers that flap themselves.
func (c *knownCluster) flappingReplicas() flappingPartitions {
	flaps := c.znodes.Flaps()
	byFollower := flappingPartitions{}
	for replica := range flaps.ISRExits {
		follower := replica.Broker
		if flaps.Registrations[follower] != 0 {
			continue
		}
		tp := replica.TopicPartition
		if isStillAssigned := slices.Contains(c.view.Assignment(tp).Replicas, follower); isStillAssigned {
			byFollower[follower] = append(byFollower[follower], tp)
		}
	}

	for _, partitions := range byFollower {
		slices.SortFunc(partitions, model.TopicPartition.Compare)
	}
	return byFollower
}

// leaderThatDrops returns the broker that leads all of the follower's flapping partitions, or model.NoLeader
// if no single broker does. It also returns the other followers that flap only behind that leader.
func (c *knownCluster) leaderThatDrops(follower int32, flapping flappingPartitions) (leader int32, others []int32) {
	leader = c.sharedLeader(flapping[follower])
	hasBecomeLeader := leader == follower // since it last dropped out
	if leader == model.NoLeader || hasBecomeLeader {
		return model.NoLeader, nil
	}

	others = slices.DeleteFunc(sortedKeys(flapping), func(id int32) bool {
		return id == follower || id == leader || c.sharedLeader(flapping[id]) != leader
	})
	return leader, others
}

// sharedLeader returns the broker that leads all the given partitions, or model.NoLeader if their
// leaders differ. There must be at least one partition.
func (c *knownCluster) sharedLeader(partitions []model.TopicPartition) int32 {
	leader := c.view.Partition(partitions[0]).Leader()
	for _, tp := range partitions[1:] {
		if c.view.Partition(tp).Leader() != leader {
			return model.NoLeader
		}
	}
	return leader
}

// isInCrashLoop reports whether a broker flaps and is currently down. A broker that still runs without a
// registration doesn't count as down.
func (c *knownCluster) isInCrashLoop(id int32) bool {
	isDown := !c.view.IsLiveOrShuttingDown(id) && !c.runsUnregistered(id)
	return isDown && c.znodes.Flaps().Registrations[id] > 0
}

// flappingRootCause returns the ID of the root cause (see Finding.Because) if the broker or its replica of tp
// flaps, and "" otherwise.
func (c *knownCluster) flappingRootCause(tp model.TopicPartition, id int32) string {
	flaps := c.znodes.Flaps()
	switch {
	case flaps.Registrations[id] > 0:
		return brokerProblemCauseID(BrokerFlapping, id)
	case flaps.ISRExits[model.Replica{TopicPartition: tp, Broker: id}] > 0:
		return brokerProblemCauseID(ReplicaFlapping, id)
	}
	return ""
}
