package rules

import (
	"cmp"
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
	if condition == state.BrokerUnknown {
		return ""
	}

	// A shutdown counts even if it is only suspected.
	if c.znodes.ShuttingDown(id) != state.No {
		return BrokerStopping
	}

	switch condition {
	case state.BrokerSilent: // it gave no response, for whatever reason
		acceptsConnections := response.Contact == state.Silent
		if acceptsConnections {
			return BrokerSilent
		}
		return ListenerUnreachable
	case state.BrokerCutOffFromController:
		if c.isStale(id) {
			return BrokerMetadataStale
		}
	}
	return ""
}

// firstFaultRootCause returns the ID of the root cause (see Finding.Because) for the first of the given
// brokers that has a fault, or "" if none has.
func (c *knownCluster) firstFaultRootCause(ids ...int32) string {
	for _, id := range ids {
		fault := c.brokerFault(id)
		if fault == BrokerMetadataStale {
			// Blame the controller if it has missed the broker's restart. Otherwise blame the finding
			// about the stale metadata, which may cover several brokers.
			return cmp.Or(c.missedRestartRootCause(id), brokerProblemCauseID(fault, c.brokerOfStaleFinding(id)))
		}
		if fault != "" {
			return brokerProblemCauseID(fault, id)
		}
	}
	return ""
}

// condition returns what is known about the broker: whether it is registered, responds to kstate and
// hears from the controller.
func (c *knownCluster) condition(id int32) state.Condition { return c.znodes.Condition(id) }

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
