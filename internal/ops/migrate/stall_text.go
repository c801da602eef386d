package migrate

import (
	"fmt"
	"slices"
)

// This file explains a stalled migration to the operator: what may have caused it, and what to do.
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

	case stallNoMigrationZnode:
		return "The KRaft controllers run, but have not created /migration. " +
			"They may lack the brokers' ZooKeeper login (NoAuth), a zookeeper.connect that works, or the migration flag"

	case stallNoTakeover:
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

// stallStep returns the operator's next step, which follows "Next: ". It returns "" if there is no stall.
//
// Each step that destroys a metadata log begins with a check, because kstate may have been given the
// addresses of a working cluster.
func (st *Status) stallStep() string {
	switch st.stall {
	case stallForeignCluster:
		foreign := st.Controllers.where(Controller.isInOtherCluster)
		return fmt.Sprintf("check whether you meant %s for this cluster: "+
			"see --zookeeper, and controller.quorum.voters in --properties and on the brokers. "+
			"Only if those controllers are new and serve no other cluster: "+
			"stop them, delete their log directories, format them with cluster id %s, and start them",
			foreign.withAddresses(), st.znodes.clusterID)

	case stallStaleLog:
		return fmt.Sprintf("check that kstate reads the live ZooKeeper in the zookeeper.connect of %s, "+
			"and that no broker runs in KRaft mode. "+
			"Only then stop %s, delete their log directories, format them again, and start them",
			st.Controllers.withAddresses(), st.controllersByClusterID())

	case stallNoMigrationZnode:
		return fmt.Sprintf("check that kstate reads the live ZooKeeper in the zookeeper.connect of %s. "+
			"Then find the cause in the server.log of a controller, and restart them once it is removed. "+
			"If one has started without the flag, and no broker has ever run in KRaft mode, format %s again",
			st.Controllers.withAddresses(), st.controllersByClusterID())

	case stallNoTakeover:
		return "find the cause in the server.log of the active controller (KRaftMigrationDriver), " +
			"and run kstate migrate check"

	case stallNoDualWrite:
		return "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver), " +
			"and restart it once that is removed"

	case stallInCopy:
		return "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver)"

	case stallInFinalizing:
		return st.blockedFinalizationStep()
	}
	return ""
}

// controllersByClusterID returns a phrase that identifies this cluster's controllers by what is on
// their disks, which stays true even if kstate was given a wrong address.
func (st *Status) controllersByClusterID() string {
	if st.znodes.clusterID == "" {
		return "the KRaft controllers whose meta.properties has the cluster.id of these brokers"
	}
	return "the KRaft controllers whose meta.properties has the cluster.id " + st.znodes.clusterID
}
