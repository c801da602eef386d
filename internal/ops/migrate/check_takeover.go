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

// checkTakeover checks /migration, /controller, /controller_epoch and /cluster/id.
func (c *checker) checkTakeover() {
	c.checkMigrationZnode()
	c.checkControllerZnodes()

	if c.isHidden(znode.ClusterIDPath) {
		return
	}
	z, _ := c.cluster.Znode(znode.ClusterIDPath)
	if _, err := znode.DecodeClusterID(znode.ClusterIDPath, z.Data); err != nil {
		c.add("cluster-id-missing", znode.ClusterIDPath)
	}
}

func (c *checker) checkMigrationZnode() {
	z, exists := c.cluster.Znode(znode.MigrationPath)
	if !exists || z.Err != "" {
		return
	}

	m, err := znode.DecodeMigration(z.Path, z.Data)
	switch {
	case z.Data == nil:
		c.add("migration-znode-empty", z.Path)
	case err != nil:
		c.add("migration-znode-unreadable", z.Path).because(decodeProblem(err))
	case rules.SkipsCopy(&m):
		why := fmt.Sprintf("it says that metadata up to offset %d was copied", m.KRaftMetadataOffset)
		f := c.add("stale-migration-znode", z.Path).because(why)
		if !c.hasTopicsToKeep() {
			f.atStage(harmless)
		}
	}
}

// hasTopicsToKeep reports whether any topic isn't marked for deletion.
func (c *checker) hasTopicsToKeep() bool {
	for t := range c.cluster.Topics() {
		if t.Exists && !t.Deleting {
			return true
		}
	}
	return false
}

// checkControllerZnodes checks /controller and /controller_epoch. It can't use audit's findings,
// because audit reports only the worst fault in these two znodes and a migration needs all of them.
func (c *checker) checkControllerZnodes() {
	kraftOwnsController := false
	if bad, ok := c.unparsable(znode.ControllerPath); ok {
		c.add("controller-znode-unreadable", bad.Path).because(bad.Short())
	} else if owner, ok := c.cluster.KRaftController(); ok {
		why := fmt.Sprintf("id %d, epoch %d", owner.Broker, owner.KRaftEpoch)
		c.add("kraft-controller-epoch-too-high", znode.ControllerPath).because(why)
		c.takenIDs[owner.Broker] = true
		kraftOwnsController = true
	}

	if c.isHidden(znode.ControllerEpochPath) {
		return
	}
	_, unparsable := c.unparsable(znode.ControllerEpochPath)
	switch {
	case unparsable || c.audit.EpochMissing():
		c.add("controller-epoch-missing", znode.ControllerEpochPath)
	case !kraftOwnsController && rules.EpochAboveController(c.cluster):
		why := fmt.Sprintf("it is %d, and they have epoch %d", c.view.Epoch, rules.HighestEpoch(c.view))
		c.add("state-epoch-above-controller-epoch", znode.ControllerEpochPath).because(why)
	}
}

// unparsable returns the error for a znode that could be read but not decoded, if path is one.
func (c *checker) unparsable(path string) (state.ZnodeError, bool) {
	bad, ok := c.cluster.ZnodeError(path)
	return bad, ok && !bad.ReadFailed
}

// maxStaticID is the highest ID that a broker can have in its server.properties, unless
// reserved.broker.max.id is set.
const maxStaticID = 1000

// checkRegistrations checks the znodes below /brokers/ids, and records their IDs in c.registered
// and c.takenIDs.
func (c *checker) checkRegistrations() {
	for _, z := range c.cluster.Children(znode.BrokerIDsPath) {
		id, ok := znode.ParseID(znode.ChildName(z.Path))
		if !ok {
			continue // addAuditFindings reports it
		}
		c.registered[id] = true
		c.takenIDs[id] = true

		subject := strconv.Itoa(int(id))
		if id > maxStaticID {
			c.add("generated-broker-id", subject)
		}
		if z.Err != "" {
			continue
		}

		listeners := registeredListeners(&z)
		interBroker := strings.ToUpper(c.cluster.Config().Listener())
		switch {
		case len(listeners) == 0:
			c.add("broker-znode-unreadable", subject)
		case !slices.Contains(listeners, interBroker):
			why := "it has " + strings.Join(listeners, ", ") + ", but not " + interBroker
			c.add("broker-lacks-inter-broker-listener", subject).because(why)
		}
	}

	if len(c.registered) == 0 && !c.isHidden(znode.BrokerIDsPath) {
		c.add("no-broker-registered", znode.BrokerIDsPath)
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

	// The migration itself doesn't read the registration, so faults in its other fields don't matter.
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
