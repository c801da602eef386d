package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// This file checks the settings of a KRaft controller against the cluster that it is to take over. Its
// "migration flag" is zookeeper.metadata.migration.enable.

// checkFlagOfController checks that the KRaft controller p has the migration flag.
func (c *checker) checkFlagOfController(p *Process) {
	if p.hasMigrationFlag() {
		return
	}
	if c.migrationBegun { // removing the flag is how a running migration is finalized
		c.add("controller-finalizes", p.Name)
		return
	}
	c.addInvalidSetting(p, migrationFlagSetting, "missing: %s=true", migrationFlagSetting)
}

// writesSecuredZnodes reports whether p is a KRaft controller that writes znodes and gives them ACLs, for
// which it needs a ZooKeeper login.
func writesSecuredZnodes(p Process) bool {
	return p.isController() && p.hasMigrationFlag() && isOn(p.Settings, config.SetACL)
}

// checkIDOfController checks that the KRaft controller p doesn't have a broker's ID. It records a
// valid ID in c.takenIDs, so that the report doesn't suggest it as a free one.
func (c *checker) checkIDOfController(p *Process) {
	id := p.id()
	if c.isBroker(id) {
		c.addOnce("controller-id-taken", text.Itoa(id))
		return
	}
	c.takenIDs[id] = true
}

// checkIDsOfVoters reports each voter in p's controller.quorum.voters whose ID is taken by a broker, and
// records the voters' IDs in c.takenIDs.
func (c *checker) checkIDsOfVoters(p *Process) {
	for _, id := range p.voters() {
		// The ID of a broker that is down may still be free, if none of its topics will be copied.
		if c.takenIDs[id] && c.isBroker(id) {
			c.addOnce("controller-id-taken", text.Itoa(id))
		}
		c.takenIDs[id] = true
	}
}

// isBroker reports whether id belongs to a broker that is registered or has replicas.
func (c *checker) isBroker(id int32) bool { return c.registered[id] || c.view.Hosts(id) > 0 }

// checkInterBrokerListener checks that each broker has the listener on which the KRaft controller p
// wants to reach it. Kafka: ClusterControlManager.registerBroker. The finding reads:
//
//	<name> expects an inter-broker listener that brokers lack: PLAINTEXT. Set inter.broker.listener.name=INTERNAL
func (c *checker) checkInterBrokerListener(p *Process) {
	expected := p.interBrokerListener()
	usedByBrokers := strings.ToUpper(c.cluster.Config().Listener())
	if expected == usedByBrokers {
		return // checkRegistrations reports a broker without it
	}

	for _, registration := range c.cluster.Children(znode.BrokerIDsPath) {
		listeners := registeredListeners(&registration)
		if len(listeners) > 0 && !slices.Contains(listeners, expected) {
			detail := fmt.Sprintf("%s. Set %s=%s", expected, config.ListenerName, usedByBrokers)
			c.add("controller-expects-other-listener", p.Name).because(detail)
			return
		}
	}
}
