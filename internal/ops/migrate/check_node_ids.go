package migrate

import (
	"maps"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
)

// Brokers and KRaft controllers share one range of node IDs. This file finds the IDs that the znodes
// mention, which a new controller must not take.

// registeredBrokerIDs returns the set of IDs below /brokers/ids, even those of unreadable registrations.
func registeredBrokerIDs(cluster *state.Cluster) map[int32]bool {
	ids := map[int32]bool{}
	for _, z := range cluster.Children(znode.BrokerIDsPath) {
		if id, ok := znode.ParseID(znode.ChildName(z.Path)); ok {
			ids[id] = true
		}
	}
	return ids
}

// nodeIDsInZnodes returns the IDs of the brokers that are registered, have replicas that the migration
// copies, or have a dynamic config. It includes the ID of a KRaft controller that owns /controller.
func (c *checker) nodeIDsInZnodes() map[int32]bool {
	ids := c.brokersOfCopiedTopics()
	maps.Copy(ids, c.registered)

	for z := range c.snapshot.Below(znode.ConfigBrokersPath) {
		ref := znode.ParsePath(z.Path)
		if ref.Kind != znode.ConfigEntityKind {
			continue
		}
		if id, ok := znode.ParseID(ref.Name); ok {
			ids[id] = true
		}
	}

	if owner, ok := c.kraftControllerInZnode(); ok {
		ids[owner.Broker] = true
	}
	return ids
}
