package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file tells from the registrations under /brokers/ids which brokers are down or unused.

// Unregistered returns the IDs of brokers that have replicas but no znode under /brokers/ids. They
// aren't necessarily down, because brokers in KRaft mode don't register there.
func (c *knownCluster) Unregistered() []int32 {
	withReplicas := slices.Clone(c.view.Assigned())
	return slices.DeleteFunc(withReplicas, func(id int32) bool {
		return c.znodes.IsRegistered(id) || c.hasUnparsableRegistration(id)
	})
}

// downBrokers returns the brokers in Unregistered that c.view doesn't show as running either. It omits
// negative IDs, which a replica list may contain but no broker has.
func (c *knownCluster) downBrokers() []int32 {
	return slices.DeleteFunc(c.Unregistered(), func(id int32) bool {
		return id < 0 || c.view.IsLiveOrShuttingDown(id)
	})
}

// idleBrokers returns the registered brokers that have no replicas. The result is empty if the
// cluster has no topics.
func (c *knownCluster) idleBrokers() []int32 {
	registered := model.BrokerIDs(c.view.Brokers())
	return slices.DeleteFunc(registered, func(id int32) bool {
		hasReplicas := c.view.Hosts(id) > 0
		return hasReplicas || c.view.TopicCount == 0
	})
}

// isOwnController reports whether id is kstate's own controller, which is the only controller that
// can be active without being a broker.
func (c *knownCluster) isOwnController(id int32) bool {
	controller := c.controllerStatus()
	return controller.Status == model.ControllerActive && controller.ID == id && !c.view.IsLiveOrShuttingDown(id)
}

// wasKilled reports whether a simulated broker in kstate's lab has been killed but is still registered.
func (c *knownCluster) wasKilled(b *history.BrokerStatus) bool {
	return b.State == history.BrokerKilled && c.view.IsLive(b.ID)
}

// describeDown returns a clause that says why the controller can't reach a broker that isn't live, such as
// "broker 2 is down" or "broker 2 is not registered".
func (c *knownCluster) describeDown(id int32) string {
	if c.hasUnparsableRegistration(id) {
		return fmt.Sprintf("broker %d's registration cannot be read", id)
	}
	return fmt.Sprintf("broker %d is %s", id, c.describeAbsence(id))
}

// hasUnparsableRegistration reports whether a broker's registration znode exists but can't be
// parsed by kstate or a current Kafka controller. Older controllers may still be able to parse it.
func (c *knownCluster) hasUnparsableRegistration(id int32) bool {
	return c.isUnparsableZnode(znode.BrokerIDPath(id))
}

// brokerProblemCauseID returns the Finding.Because value for findings caused by a problem of the given kind on a
// live broker.
func brokerProblemCauseID(kind Kind, broker int32) string { return fmt.Sprintf("%s:%d", kind, broker) }

// brokerProblemAsRootCause is the Rule.RootCauseID for findings about a problem on a live broker.
func brokerProblemAsRootCause(f *finding.Finding) string {
	return brokerProblemCauseID(f.Kind, *f.Broker)
}
