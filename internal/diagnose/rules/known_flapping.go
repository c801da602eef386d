package rules

import (
	"slices"

	"kstate/model"
)

// This file examines flapping. A replica flaps if it keeps dropping out of the ISR, and a registration
// flaps if its broker keeps registering anew.

// flappingReplicas maps each broker to the partitions whose ISR it keeps dropping out of. It omits
// brokers whose registration is itself flapping.
func (c *knownCluster) flappingReplicas() map[int32][]model.TopicPartition {
	flaps := c.znodes.Flaps()
	byBroker := map[int32][]model.TopicPartition{}
	for replica := range flaps.ISRExits {
		id, tp := replica.Broker, replica.TopicPartition
		if flaps.Registrations[id] == 0 && slices.Contains(c.view.Assignment(tp).Replicas, id) {
			byBroker[id] = append(byBroker[id], tp)
		}
	}

	for _, partitions := range byBroker {
		slices.SortFunc(partitions, model.TopicPartition.Compare)
	}
	return byBroker
}

// droppedBy checks whether the follower keeps dropping out of the ISRs of just one leader, given the
// result of flappingReplicas. It returns that leader, or model.NoLeader if there is none. It also
// returns any other followers that have the same problem with that leader alone.
func (c *knownCluster) droppedBy(
	follower int32, flapping map[int32][]model.TopicPartition,
) (leader int32, others []int32) {
	// The follower may have become the leader since it last dropped out.
	leader = c.sharedLeader(flapping[follower])
	if leader == model.NoLeader || leader == follower {
		return model.NoLeader, nil
	}

	others = slices.DeleteFunc(sortedKeys(flapping), func(id int32) bool {
		return id == follower || id == leader || c.sharedLeader(flapping[id]) != leader
	})
	return leader, others
}

// isInCrashLoop reports whether a broker is down once more after it has kept registering anew.
func (c *knownCluster) isInCrashLoop(id int32) bool {
	isDown := !c.view.IsLiveOrShuttingDown(id) && !c.runsUnregistered(id)
	return isDown && c.znodes.Flaps().Registrations[id] > 0
}

// flapRoot returns the Finding.Because value to use if the broker keeps re-registering or keeps
// leaving tp's ISR. It returns "" if neither is happening.
func (c *knownCluster) flapRoot(tp model.TopicPartition, id int32) string {
	flaps := c.znodes.Flaps()
	switch {
	case flaps.Registrations[id] > 0:
		return rootOf(BrokerFlapping, id)
	case flaps.ISRExits[model.Replica{TopicPartition: tp, Broker: id}] > 0:
		return rootOf(ReplicaFlapping, id)
	}
	return ""
}
