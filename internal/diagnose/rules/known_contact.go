package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file decides whether a registered broker is working and fit to lead, judging by the brokers'
// responses to kstate's queries. A broker that isn't working has a fault: it is stopping, doesn't respond,
// can't be reached or has stale metadata.

// brokerFault returns the kind of finding that reports why a registered broker isn't working, or
// "" if it has no known fault.
func (c *knownCluster) brokerFault(id int32) Kind {
	response := c.answer(id)
	if response == nil {
		return ""
	}

	condition := c.condition(id)
	mayBeShuttingDown := c.znodes.ShuttingDown(id) != state.No // a suspicion is enough
	switch {
	case condition == state.BrokerUnknown:
		return ""
	case mayBeShuttingDown:
		return BrokerStopping
	case condition == state.BrokerSilent:
		return faultOfUnresponsiveBroker(response)
	case condition == state.BrokerCutOffFromController && c.isStale(id):
		return BrokerMetadataStale
	}
	return ""
}

// faultOfUnresponsiveBroker returns the fault of a registered broker that didn't respond to kstate's query.
func faultOfUnresponsiveBroker(query *state.BrokerAnswer) Kind {
	if query.Contact == state.Silent { // kstate could connect, but its requests went unanswered
		return BrokerSilent
	}
	return ListenerUnreachable
}

// hungOrFirewalled reports whether connections to a registered broker time out. The two causes are
// indistinguishable, because a hung process looks like a firewall once its listen backlog is full.
func (c *knownCluster) hungOrFirewalled(id int32) bool {
	return c.condition(id) == state.BrokerSilent && c.answer(id).ConnectTimedOut()
}

// hearsFromController reports whether the broker's responses show that the controller's requests reach it.
func (c *knownCluster) hearsFromController(id int32) bool {
	return c.condition(id) == state.BrokerUp && c.answers().Knows(id, state.AboutLeaders)
}

// wasSeenToStop reports whether a broker was seen to stop but is still registered.
func (c *knownCluster) wasSeenToStop(id int32) bool { return slices.Contains(c.facts.Stopped, id) }

// fitnessToLead returns an assessment of whether the broker is healthy enough to lead partitions.
func (c *knownCluster) fitnessToLead(id int32) state.Fitness {
	return c.znodes.MayLead(id)
}

// whyUnfitToLead returns the reason that the broker must not become tp's leader, or "" if there is none.
func (c *knownCluster) whyUnfitToLead(tp model.TopicPartition, id int32) string {
	return c.znodes.ReplicaMayLead(tp, id).Objection()
}

// partitionsBlockingShutdown returns the partitions that would block a broker's controlled shutdown because it
// leads them and no other replica is in sync. Kafka: KafkaController.doControlledShutdown.
func (c *knownCluster) partitionsBlockingShutdown(id int32) (partitions []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(c.view) {
		if p.Leader() == id && len(p.Assignment.Replicas) > 1 && len(p.ISR()) == 1 {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}
