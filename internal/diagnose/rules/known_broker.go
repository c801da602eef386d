package rules

import (
	"fmt"
	"slices"
	"strconv"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file tells from the registrations under /brokers/ids which brokers are down, and names such a broker
// as the root cause of a finding.

// isOwnController reports whether id is kstate's own controller, which is the only controller that
// can be active without being a broker.
func (c *knownCluster) isOwnController(id int32) bool {
	controller := c.controllerStatus()
	return controller.Status == model.ControllerActive && controller.ID == id && !c.view.IsLiveOrShuttingDown(id)
}

// downBrokerRoot returns the Finding.Because value for findings caused by the broker being down. That
// field links a finding to its root cause, which is why its values are also called roots.
func downBrokerRoot(broker int32) string { return "broker:" + strconv.Itoa(int(broker)) }

// firstDownBrokerAsCause returns the Finding.Because value for the first broker in ids that is down, or "" if
// none is known to be down.
func (c *knownCluster) firstDownBrokerAsCause(ids []int32) string {
	if c.view.KRaft {
		return "" // brokers in KRaft mode don't register in ZooKeeper
	}

	for _, id := range ids {
		if id >= 0 && !c.view.IsLiveOrShuttingDown(id) {
			return downBrokerRoot(id)
		}
	}
	return ""
}

// firstOfflineRoot is like firstDownBrokerAsCause for tp's replicas on the given brokers. It also considers failed
// log directories and brokers that are registered but not working.
func (c *knownCluster) firstOfflineRoot(tp model.TopicPartition, ids []int32) string {
	if root := c.firstDownBrokerAsCause(ids); root != "" {
		return root
	}
	for _, id := range ids {
		if c.view.OnOfflineDir(id, tp) || c.mayBeOnFailedDir(id, tp) {
			return logDirRoot(id)
		}
	}
	return c.firstFaultRoot(ids...)
}

// Unregistered returns the IDs of brokers that have replicas but no znode under /brokers/ids. They
// aren't necessarily down, because brokers in KRaft mode don't register there.
func (c *knownCluster) Unregistered() []int32 {
	return slices.DeleteFunc(slices.Clone(c.view.Assigned()), func(id int32) bool {
		return c.znodes.IsRegistered(id) || c.hasUnparsableRegistration(id)
	})
}

// downBrokers returns the brokers that have replicas but aren't registered.
func (c *knownCluster) downBrokers() []int32 {
	return slices.DeleteFunc(c.Unregistered(), func(id int32) bool {
		return id < 0 || c.view.IsLiveOrShuttingDown(id)
	})
}

// idleBrokers returns the registered brokers that have no replicas. The result is empty if the
// cluster has no topics.
func (c *knownCluster) idleBrokers() []int32 {
	return slices.DeleteFunc(model.BrokerIDs(c.view.Brokers()), func(id int32) bool {
		return c.view.Hosts(id) > 0 || c.view.TopicCount == 0
	})
}

// wasKilled reports whether a simulated broker in kstate's lab has been killed but is still registered.
func (c *knownCluster) wasKilled(b *history.BrokerStatus) bool {
	return b.State == history.BrokerKilled && c.view.IsLive(b.ID)
}

// describeDown describes why the controller can't reach a broker that isn't live.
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

// correctRegistration returns the remedy for a broker with an unparsable registration.
func correctRegistration(id int32) Plan {
	return manualStartStep([]int32{id},
		"restart broker %d with a security protocol for every listener (listener.security.protocol.map); "+
			"until then, no newer controller can start", id)
}
