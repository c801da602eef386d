package migrate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// Before it copies anything, a KRaft controller reads /migration, waits until every broker has
// registered with it, and takes over /controller. This file checks the znodes that those steps need.

// checkTakeover checks /migration, /controller, /controller_epoch and /cluster/id. It can't use the
// findings of "kstate audit", which reports only the worst fault in /controller and /controller_epoch.
func (c *checker) checkTakeover() {
	c.checkMigrationZnode()
	c.checkControllerZnode()
	c.checkControllerEpochZnode()
	c.checkClusterIDZnode()
}

// checkMigrationZnode checks /migration, in which KRaft controllers record their progress.
func (c *checker) checkMigrationZnode() {
	z, exists := c.cluster.Znode(znode.MigrationPath)
	if !exists || z.Err != "" {
		return // addAuditFindings reports a failed read
	}

	migration, err := znode.DecodeMigration(z.Path, z.Data)
	switch {
	case z.Data == nil:
		c.add("migration-znode-empty", z.Path)

	case err != nil:
		c.add("migration-znode-unreadable", z.Path).because(decodeProblem(err))

	case rules.SkipsCopy(&migration):
		// New controllers would copy nothing, and then delete every topic from ZooKeeper.
		why := fmt.Sprintf("it says that metadata up to offset %d was copied", migration.KRaftMetadataOffset)
		f := c.add("stale-migration-znode", z.Path).because(why)
		if !c.hasTopicsToKeep() {
			f.atStage(harmless)
		}
	}
}

// hasTopicsToKeep reports whether there is a topic that isn't marked for deletion.
func (c *checker) hasTopicsToKeep() bool {
	for t := range c.cluster.Topics() {
		if t.Exists && !t.Deleting {
			return true
		}
	}
	return false
}

// checkControllerZnode checks that /controller can be parsed, and doesn't belong to a KRaft controller.
// A new quorum can't take over from one until its own epoch is higher.
func (c *checker) checkControllerZnode() {
	if parseErr, ok := c.znodeParseError(znode.ControllerPath); ok {
		c.add("controller-znode-unreadable", parseErr.Path).because(parseErr.Short())
	}
	if owner, ok := c.kraftControllerInZnode(); ok {
		why := fmt.Sprintf("id %d, epoch %d", owner.Broker, owner.KRaftEpoch)
		c.add("kraft-controller-epoch-too-high", znode.ControllerPath).because(why)
	}
}

// kraftControllerInZnode returns the KRaft controller that owns /controller, if that znode is valid
// and names one.
func (c *checker) kraftControllerInZnode() (owner znode.ControllerRegistration, ok bool) {
	if _, unparsable := c.znodeParseError(znode.ControllerPath); unparsable {
		return znode.ControllerRegistration{}, false
	}
	return c.cluster.KRaftController()
}

// checkControllerEpochZnode checks that /controller_epoch holds an epoch. Unless a KRaft controller
// has taken over, that must be at least the controller epoch in each partition's state.
func (c *checker) checkControllerEpochZnode() {
	if c.readFailed(znode.ControllerEpochPath) {
		return // kstate couldn't read it
	}

	_, unparsable := c.znodeParseError(znode.ControllerEpochPath)
	if unparsable || c.audit.EpochMissing() {
		c.add("controller-epoch-missing", znode.ControllerEpochPath)
		return
	}

	_, kraftHasTakenOver := c.kraftControllerInZnode()
	if !kraftHasTakenOver && rules.HasStateEpochAboveController(c.cluster) {
		// This follows "/controller_epoch is too low for some partitions".
		why := fmt.Sprintf("it is %d, and they have epoch %d", c.view.Epoch, rules.HighestStateEpoch(c.view))
		c.add("state-epoch-above-controller-epoch", znode.ControllerEpochPath).because(why)
	}
}

func (c *checker) checkClusterIDZnode() {
	if c.readFailed(znode.ClusterIDPath) {
		return // kstate couldn't read it
	}

	z, _ := c.cluster.Znode(znode.ClusterIDPath) // a missing znode has no data, and so fails to decode
	if _, err := znode.DecodeClusterID(znode.ClusterIDPath, z.Data); err != nil {
		c.add("cluster-id-missing", znode.ClusterIDPath)
	}
}

// znodeParseError returns the error of the znode at path, if it could be read but not parsed.
func (c *checker) znodeParseError(path string) (state.ZnodeError, bool) {
	znodeErr, ok := c.cluster.ZnodeError(path)
	return znodeErr, ok && !znodeErr.ReadFailed
}

// defaultReservedMaxID is the highest ID that a broker can have in its server.properties, unless
// reserved.broker.max.id is set. Kafka generates the higher IDs.
const defaultReservedMaxID = 1000

// checkRegistrations checks the znodes below /brokers/ids.
func (c *checker) checkRegistrations() {
	for _, z := range c.cluster.Children(znode.BrokerIDsPath) {
		id, ok := znode.ParseID(znode.ChildName(z.Path))
		if !ok {
			continue // addAuditFindings reports it
		}
		c.checkBrokerRegistration(id, &z)
	}

	if len(c.registered) == 0 && !c.readFailed(znode.BrokerIDsPath) {
		c.add("no-broker-registered", znode.BrokerIDsPath)
	}
}

// checkBrokerRegistration checks that a broker has a fixed ID, and listens on the inter-broker
// listener, on which a KRaft controller will connect to it.
func (c *checker) checkBrokerRegistration(id int32, z *model.Znode) {
	broker := strconv.Itoa(int(id))
	if id > defaultReservedMaxID {
		c.add("generated-broker-id", broker)
	}
	if z.Err != "" {
		return // addAuditFindings reports a failed read
	}

	listeners := registeredListeners(z)
	interBroker := strings.ToUpper(c.cluster.Config().Listener())
	switch {
	case len(listeners) == 0:
		c.add("broker-znode-unreadable", broker)
	case !slices.Contains(listeners, interBroker):
		why := fmt.Sprintf("it has %s, but not %s", strings.Join(listeners, ", "), interBroker)
		c.add("broker-lacks-inter-broker-listener", broker).because(why)
	}
}

// registeredListeners returns the names of the listeners in a broker's registration.
func registeredListeners(z *model.Znode) []string {
	var names []string
	if broker, err := znode.DecodeBroker(z.Path, z.Data); err == nil {
		for _, e := range broker.Endpoints {
			names = append(names, e.Listener)
		}
		return names
	}

	// Decode the endpoints alone. The migration itself doesn't read the registration, so faults in
	// its other fields don't matter.
	var partial struct{ Endpoints []string }
	if json.Unmarshal(z.Data, &partial) != nil {
		return nil
	}
	for _, e := range partial.Endpoints {
		if name, _, ok := strings.Cut(e, "://"); ok {
			names = append(names, strings.ToUpper(name))
		}
	}
	return names
}
