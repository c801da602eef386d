package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
)

// This file gives access to the brokers' answers, which are their responses to kstate's own queries. They
// are stored with the znodes, in c.znodes.
//
// The answers show whether a broker that isn't registered is really down. It may instead be running as:
//
//   - a zombie, which responds but is cut off from ZooKeeper;
//   - a hung process, which accepts connections but doesn't respond;
//   - a member of another cluster.

// answers returns the brokers' responses. They are empty when checking a controller's in-memory state.
func (c *knownCluster) answers() state.BrokerAnswers {
	return c.znodes.BrokerAnswers()
}

// answerOf returns the broker's response, or nil if the broker wasn't queried or has stopped or
// restarted since.
func (c *knownCluster) answerOf(id int32) *state.BrokerAnswer {
	return c.znodes.Answer(id)
}

// brokerCondition returns what is known about the broker: whether it is registered, responds to kstate and
// hears from the controller.
func (c *knownCluster) brokerCondition(id int32) state.Condition { return c.znodes.Condition(id) }

// firstResponder returns the first broker that responded or, if none did, the first one queried. At least
// one broker must have been queried.
func (c *knownCluster) firstResponder() int32 {
	answers := c.answers()
	ids := answers.IDs()
	for _, id := range ids {
		if answers.Brokers[id].Contact == state.Answered {
			return id
		}
	}
	return ids[0]
}

// runsUnregistered reports whether a broker is running although it isn't registered in this cluster.
func (c *knownCluster) runsUnregistered(id int32) bool { return c.znodes.View().RunsUnregistered(id) }

// isZombie reports whether a broker responded although it isn't registered.
func (c *knownCluster) isZombie(id int32) bool {
	return c.anyRunsUnregistered() && c.brokerCondition(id) == state.BrokerCutOffFromZooKeeper
}

// isHung reports whether a broker that isn't registered accepts connections, but doesn't respond.
func (c *knownCluster) isHung(id int32) bool {
	return c.anyRunsUnregistered() && c.brokerCondition(id) == state.BrokerHung
}

// anyRunsUnregistered reports whether any broker is running without being registered. It is cheap and
// nearly always false, so it keeps isZombie and isHung fast enough to call for each replica in a large outage.
func (c *knownCluster) anyRunsUnregistered() bool { return c.answers().Symptoms.AnyRunsUnregistered() }

// describeHung returns a message if an unregistered broker seems to hang, and "" otherwise.
func (c *knownCluster) describeHung(id int32) string {
	if !c.isHung(id) {
		return ""
	}
	return fmt.Sprintf("broker %d is not registered and may be hung: %s accepts connections but is not responding",
		id, c.znodes.Hung(id).Address)
}

// describeForeign returns a message if an unregistered broker responded as a member of another
// cluster, and "" otherwise.
func (c *knownCluster) describeForeign(id int32) string {
	for _, foreign := range c.answers().Symptoms.ForeignBrokers {
		if foreign.Broker == id && !c.view.IsLiveOrShuttingDown(id) {
			return fmt.Sprintf("broker %d is running at %s but has joined another cluster (%s): "+
				"its zookeeper.connect points to different servers or a different chroot",
				id, foreign.Address, foreign.ClusterID)
		}
	}
	return ""
}

// describeAbsence completes the sentence "the brokers are ..." for brokers that have no usable registration.
// The result is normally "down", or "not registered" if one of them is known to be running.
func (c *knownCluster) describeAbsence(ids ...int32) string {
	if slices.ContainsFunc(ids, c.hasUnparsableRegistration) {
		return "registered in a form that cannot be read"
	}
	return c.znodes.View().Absence(ids...)
}
