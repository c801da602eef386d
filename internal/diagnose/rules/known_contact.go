package rules

import (
	"slices"

	"kstate/internal/cluster/state"
)

// This file decides whether a registered broker is working and fit to lead, judging by the brokers'
// responses to kstate's queries. A broker that isn't working has a fault: it is stopping, doesn't respond,
// can't be reached or has stale metadata.

// brokerFault returns the kind of finding that reports why a registered broker isn't working, or
// "" if it has no known fault.
func (c *knownCluster) brokerFault(id int32) Kind {
	response := c.answerOf(id)
	if response == nil {
		return ""
	}

	condition := c.brokerCondition(id)
	mayBeShuttingDown := c.znodes.ShuttingDown(id) != state.No // a suspicion is enough
	switch {
	case condition == state.BrokerUnknown:
		return ""
	case mayBeShuttingDown:
		return BrokerStopping
	case condition == state.BrokerSilent:
		return faultOfUnresponsiveBroker(response)
	case condition == state.BrokerCutOffFromController && c.hasMissedUpdates(id):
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
	return c.brokerCondition(id) == state.BrokerSilent && c.answerOf(id).ConnectTimedOut()
}

// hearsFromController reports whether the broker's responses show that the controller's requests reach it.
func (c *knownCluster) hearsFromController(id int32) bool {
	return c.brokerCondition(id) == state.BrokerUp && c.answers().Knows(id, state.AboutLeaders)
}

// wasSeenToStop reports whether a broker was seen to stop but is still registered.
func (c *knownCluster) wasSeenToStop(id int32) bool { return slices.Contains(c.facts.Stopped, id) }

// fitnessToLead returns an assessment of whether the broker is healthy enough to lead partitions.
func (c *knownCluster) fitnessToLead(id int32) state.Fitness {
	return c.znodes.MayLead(id)
}
