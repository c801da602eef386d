package migrate

import (
	"fmt"
	"slices"
)

// This file explains a stalled migration to the operator: what may have caused it.
// stall.go defines the kinds of stall.

// stallText describes the stall and its possible causes. It returns "" if there is no stall.
func (st *Status) stallText() string {
	switch st.stall {
	case stallForeignCluster:
		// "KRaft controller 3000 at host:9093 has another cluster id (A) than ZooKeeper (B)"
		mismatch := st.Controllers.clusterIDMismatchText(st.znodes.clusterID)
		return mismatch + ". Either a flag or a copied file points to another cluster, " +
			"or the controllers were formatted with the wrong id, and will never begin"

	case stallStaleLog:
		return "The KRaft controllers have the metadata log of an earlier migration, so they will never begin"

	case stallCreatedWithoutFlag:
		return "The KRaft controllers first ran without the migration flag. " +
			"Their metadata log can never take part in a migration, and with the flag they would exit"

	case stallOtherProtocol:
		return fmt.Sprintf("The KRaft controllers were formatted for %s, which is no broker's "+
			"inter.broker.protocol.version, so they reject every broker", st.nodes.quorumProtocol)

	case stallBrokersDetached:
		return "Some brokers with the migration flag do not copy the controllers' metadata log. " +
			"Either they can't reach the controllers, or they still have the log from before a format. " +
			"In that case, the next election among the controllers may shut them down"

	case stallNoMigrationZnode:
		return "The KRaft controllers run, but have not created /migration. " +
			"They may lack the brokers' ZooKeeper login (NoAuth), a zookeeper.connect that works, or the migration flag"

	case stallNoTakeover:
		if len(st.Controllers) > 0 && !st.Controllers.has(Controller.isRunning) {
			return "Every broker is ready, but no KRaft controller answers, and the migration does not begin"
		}
		return "Every broker is ready, and the migration does not begin. " +
			"The KRaft controllers may lack the brokers' ZooKeeper login (NoAuth), " +
			"have no leader, have the log of an earlier migration, or fail to read a znode"

	case stallNoDualWrite:
		const text = "No KRaft controller keeps ZooKeeper up to date, or informs the brokers in ZooKeeper mode. " +
			"The active one may lack the brokers' ZooKeeper login (NoAuth), or a route to ZooKeeper"

		// Finalized remains a possible phase as long as no active controller has ruled it out.
		if slices.Contains(st.Phases, Finalized) {
			return text + ". Or none is active, or the migration was finalized"
		}
		return text

	case stallInCopy:
		return "The copy has not advanced for longer than it takes, and the brokers have no controller meanwhile. " +
			"The active KRaft controller may lack a permission in ZooKeeper (NoAuth), or fail at a znode"

	case stallInFinalizing:
		return st.blockedFinalizationText()
	}
	return ""
}
