package migrate

import (
	"cmp"
	"slices"
	"time"

	"kstate/model"
)

// These limits say how long the controllers may work without leaving a trace in ZooKeeper. Beyond
// them, the migration counts as stalled.
const (
	// takeoverTimeout is the limit from the last broker's start to the beginning of the migration. The
	// waiting controllers poll at least once a minute. Kafka: KRaftMigrationDriver.PollTimeSupplier.
	takeoverTimeout = 80 * time.Second
	// copyTimePerPartition is added to takeoverTimeout for each partition while the metadata is copied.
	copyTimePerPartition = 3 * time.Millisecond
	// claimTimeout is the limit for a newly elected controller to claim /controller.
	claimTimeout = 20 * time.Second
)

// A stall classifies why a migration isn't making progress.
type stall int

const (
	noStall               stall = iota
	stallForeignCluster         // the controllers have another cluster ID than ZooKeeper
	stallStaleLog               // the controllers have the metadata log of an earlier migration
	stallNoMigrationZnode       // the controllers haven't created /migration
	stallNoTakeover             // all brokers are ready, but no controller takes over
	stallNoDualWrite            // no controller keeps ZooKeeper up to date
	stallInCopy                 // the copy doesn't advance
)

// stallTexts lists the possible causes of each stall, and stallSteps says how to tell them apart.
// The methods stallText and stallStep supply the texts that depend on the cluster.
var (
	stallTexts = map[stall]string{
		stallStaleLog: "The KRaft controllers have the metadata log of an earlier migration, so they will never begin",
		stallNoMigrationZnode: "The KRaft controllers run, but have not created /migration. They may lack the brokers' ZooKeeper login (NoAuth), " +
			"a zookeeper.connect that works, or the migration flag",
		stallNoTakeover: "Every broker is ready, and the migration does not begin. The KRaft controllers may lack the brokers' ZooKeeper login (NoAuth), " +
			"have no leader, have the log of an earlier migration, or fail to read a znode",
		stallNoDualWrite: "No KRaft controller keeps ZooKeeper up to date, or informs the brokers in ZooKeeper mode. " +
			"The active one may lack the brokers' ZooKeeper login (NoAuth), or a route to ZooKeeper",
		stallInCopy: "The copy has not advanced for longer than it takes, and the brokers have no controller meanwhile. " +
			"The active KRaft controller may lack a permission in ZooKeeper (NoAuth), or fail at a znode",
	}
	stallSteps = map[stall]string{
		stallNoTakeover:  "find the cause in the server.log of the active controller (KRaftMigrationDriver), and run kstate migrate check",
		stallNoDualWrite: "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver), and restart it once that is removed",
		stallInCopy:      "stop no broker. Find the cause in the server.log of the active controller (KRaftMigrationDriver)",
	}
)

// modifiedAt returns a znode's mtime, or 0 if it doesn't exist.
func (b *statusBuilder) modifiedAt(path string) int64 {
	z, _ := b.Cluster.Znode(path)
	return z.Stat.Mtime
}

// hasElapsedSince reports whether the latest of the given znode timestamps is known to be at least d ago.
func (b *statusBuilder) hasElapsedSince(d time.Duration, times ...int64) bool {
	age, known := b.Cluster.Age(slices.Max(times))
	return known && age >= d
}

// findStall classifies why the migration isn't making progress. It returns noStall if the brokers
// weren't queried, or if another danger explains it.
func (b *statusBuilder) findStall() stall {
	hasOtherExplanation := b.status.nodes.leaderless || b.copySkipped() || slices.Contains(b.status.Dangers, LeftBehind)
	switch {
	case !b.kraftOwnsController() && b.Quorum.Controllers.has(Controller.isForeign):
		return stallForeignCluster
	case !b.status.nodes.brokersQueried || b.znodesUnclear || hasOtherExplanation:
		return noStall
	case b.is(Waiting):
		return b.stallWhileWaiting()
	case b.kraftOwnsController():
		return b.stallAfterTakeover()
	}
	return noStall
}

func (b *statusBuilder) stallAfterTakeover() stall {
	if b.dualWriting || b.is(Finalized) || !b.Quorum.runs() {
		return noStall
	}
	if b.mayBe(Finalized) && len(b.status.zooKeeperBrokers()) == 0 {
		return noStall // nobody needs ZooKeeper
	}

	lastWrite := max(b.modifiedAt(model.ControllerPath), b.modifiedAt(model.MigrationPath))
	leader := b.Quorum.Leader
	hasNewLeader := leader != nil && leader.Epoch > b.kraftOwner.KRaftEpoch
	if hasNewLeader && b.hasElapsedSince(claimTimeout, lastWrite) {
		return stallNoDualWrite
	}

	copyLimit := takeoverTimeout + copyTimePerPartition*time.Duration(b.Cluster.View().PartitionCount())
	switch {
	case !b.hasElapsedSince(copyLimit, lastWrite):
		return noStall
	case b.mayBe(DualWrite):
		return stallNoDualWrite
	}
	return stallInCopy
}

func (b *statusBuilder) stallWhileWaiting() stall {
	if leader := b.Quorum.Leader; leader != nil && isTrue(leader.Copied) {
		return stallStaleLog
	}
	if b.migration == nil {
		return stallNoMigrationZnode
	}

	// The controllers can't begin before they have written /migration and every broker has started.
	readyTimes := []int64{b.modifiedAt(model.MigrationPath)}
	for _, id := range b.Cluster.View().Live() {
		readyTimes = append(readyTimes, b.Cluster.RegisteredAt(id))
	}
	if len(b.status.WaitsFor) == 0 && b.hasElapsedSince(takeoverTimeout, readyTimes...) {
		return stallNoTakeover
	}
	return noStall
}

// stallText describes the stall and its possible causes. There are more of those as long as no
// controller has said which one is active.
func (st *Status) stallText() string {
	if st.stall == stallForeignCluster {
		return st.Controllers.mismatch(st.znodes.clusterID) + ". Either a flag or a copied file points to another cluster, " +
			"or the controllers were formatted with the wrong id, and will never begin"
	}
	if st.stall == stallNoDualWrite && slices.Contains(st.Phases, Finalized) {
		return stallTexts[stallNoDualWrite] + ". Or none is active, or the migration was finalized"
	}
	return stallTexts[st.stall]
}

// stallStep returns the operator's next step for the stall. It puts a check before each step that
// destroys a metadata log, because the addresses may be those of a working cluster.
func (st *Status) stallStep() string {
	switch st.stall {
	case stallForeignCluster:
		return "check whether you meant " + st.Controllers.where(Controller.isForeign).withAddresses() + " for this cluster: see --zookeeper, and " +
			votersSetting + " in --properties and on the brokers. Only if those controllers are new and serve no other cluster: " +
			"stop them, delete their log directories, format them with cluster id " + st.znodes.clusterID + ", and start them"
	case stallStaleLog:
		return "check that kstate reads the live ZooKeeper in the zookeeper.connect of " + st.Controllers.withAddresses() + ", and that no broker runs in KRaft mode. " +
			"Only then stop " + st.controllersByClusterID() + ", delete their log directories, format them again, and start them"
	case stallNoMigrationZnode:
		return "check that kstate reads the live ZooKeeper in the zookeeper.connect of " + st.Controllers.withAddresses() + ". " +
			"Then find the cause in the server.log of a controller, and restart them once it is removed. " +
			"If one has started without the flag, and no broker has ever run in KRaft mode, format " + st.controllersByClusterID() + " again"
	}
	return stallSteps[st.stall]
}

// controllersByClusterID returns a phrase that identifies this cluster's controllers by what is on their
// disks, which stays true even if kstate was given a wrong address.
func (st *Status) controllersByClusterID() string {
	return "the KRaft controllers whose meta.properties has the cluster.id " + cmp.Or(st.znodes.clusterID, "of these brokers")
}
