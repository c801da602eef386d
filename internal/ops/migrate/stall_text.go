package migrate

import (
	"cmp"
	"fmt"
	"slices"
)

// This file explains a stalled migration to the operator: what may have caused it, and what to do.

// stallText describes the stall and its possible causes.
func (st *Status) stallText() string {
	switch st.stall {
	case stallForeignCluster:
		return st.Controllers.mismatch(st.znodes.clusterID) + ". " + foreignClusterCauses
	case stallStaleLog:
		return staleLogCauses
	case stallNoMigrationZnode:
		return noMigrationZnodeCauses
	case stallNoTakeover:
		return noTakeoverCauses
	case stallNoDualWrite:
		// There are more possible causes as long as no controller has said which one is active.
		if slices.Contains(st.Phases, Finalized) {
			return noDualWriteCauses + ". Or none is active, or the migration was finalized"
		}
		return noDualWriteCauses
	case stallInCopy:
		return stuckCopyCauses
	case stallInFinalizing:
		return st.blockedFinalizationText()
	}
	return ""
}

const (
	foreignClusterCauses = "Either a flag or a copied file points to another cluster, " +
		"or the controllers were formatted with the wrong id, and will never begin"

	staleLogCauses = "The KRaft controllers have the metadata log of an earlier migration, so they will never begin"

	noMigrationZnodeCauses = "The KRaft controllers run, but have not created /migration. " +
		"They may lack the brokers' ZooKeeper login (NoAuth), a zookeeper.connect that works, or the migration flag"

	noTakeoverCauses = "Every broker is ready, and the migration does not begin. " +
		"The KRaft controllers may lack the brokers' ZooKeeper login (NoAuth), " +
		"have no leader, have the log of an earlier migration, or fail to read a znode"

	noDualWriteCauses = "No KRaft controller keeps ZooKeeper up to date, or informs the brokers in ZooKeeper mode. " +
		"The active one may lack the brokers' ZooKeeper login (NoAuth), or a route to ZooKeeper"

	stuckCopyCauses = "The copy has not advanced for longer than it takes, and the brokers have no controller meanwhile. " +
		"The active KRaft controller may lack a permission in ZooKeeper (NoAuth), or fail at a znode"
)

// stallStep returns the operator's next step for the stall.
func (st *Status) stallStep() string {
	switch st.stall {
	case stallForeignCluster:
		foreign := st.Controllers.where(Controller.isForeign)
		return fmt.Sprintf(foreignClusterStep, foreign.withAddresses(), st.znodes.clusterID)
	case stallStaleLog:
		return fmt.Sprintf(staleLogStep, st.Controllers.withAddresses(), st.controllersByClusterID())
	case stallNoMigrationZnode:
		return fmt.Sprintf(noMigrationZnodeStep, st.Controllers.withAddresses(), st.controllersByClusterID())
	case stallNoTakeover:
		return noTakeoverStep
	case stallNoDualWrite:
		return noDualWriteStep
	case stallInCopy:
		return stuckCopyStep
	case stallInFinalizing:
		return st.blockedFinalizationStep()
	}
	return ""
}

// Each step that destroys a metadata log begins with a check, because kstate may have been given the
// addresses of a working cluster.
const (
	foreignClusterStep = "check whether you meant %s for this cluster: " +
		"see --zookeeper, and controller.quorum.voters in --properties and on the brokers. " +
		"Only if those controllers are new and serve no other cluster: " +
		"stop them, delete their log directories, format them with cluster id %s, and start them"

	staleLogStep = "check that kstate reads the live ZooKeeper in the zookeeper.connect of %s, " +
		"and that no broker runs in KRaft mode. " +
		"Only then stop %s, delete their log directories, format them again, and start them"

	noMigrationZnodeStep = "check that kstate reads the live ZooKeeper in the zookeeper.connect of %s. " +
		"Then find the cause in the server.log of a controller, and restart them once it is removed. " +
		"If one has started without the flag, and no broker has ever run in KRaft mode, format %s again"

	noTakeoverStep = "find the cause in the server.log of the active controller (KRaftMigrationDriver), " +
		"and run kstate migrate check"

	noDualWriteStep = "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver), " +
		"and restart it once that is removed"

	stuckCopyStep = "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver)"
)

// controllersByClusterID returns a phrase that identifies this cluster's controllers by what is on
// their disks, which stays true even if kstate was given a wrong address.
func (st *Status) controllersByClusterID() string {
	id := cmp.Or(st.znodes.clusterID, "of these brokers")
	return "the KRaft controllers whose meta.properties has the cluster.id " + id
}
