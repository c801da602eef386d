package migrate

import (
	"slices"
	"time"

	"kstate/model/znode"
)

// A migration is stalled if the KRaft controllers run, but don't take their next step. Normally they
// create /migration, wait until every broker is ready, take over /controller, copy the metadata to
// KRaft, and from then on keep ZooKeeper up to date (dual-write).
//
// This file detects a stall, mostly from the age of those two znodes. stall_text.go explains each
// kind of stall to the operator.

// A stall classifies why a migration isn't making progress.
type stall int

const (
	noStall                 stall = iota
	stallForeignCluster           // the controllers have another cluster ID than ZooKeeper
	stallStaleLog                 // the controllers have the metadata log of an earlier migration
	stallCreatedWithoutFlag       // their log was begun without the migration flag
	stallOtherProtocol            // they were formatted for a protocol that no broker has
	stallBrokersDetached          // brokers with the migration flag don't copy the log
	stallNoMigrationZnode         // the controllers haven't created /migration
	stallNoTakeover               // all brokers are ready, but no controller takes over
	stallNoDualWrite              // no controller keeps ZooKeeper up to date
	stallInCopy                   // copying the metadata takes too long
	stallInFinalizing             // a leader without the migration flag has declined to finalize
)

// These limits say how long the controllers may work without writing to ZooKeeper.
const (
	// takeoverTimeout is the limit from the last broker's start to the beginning of the migration. The
	// waiting controllers poll at least once a minute. Kafka: KRaftMigrationDriver.PollTimeSupplier.
	takeoverTimeout = 80 * time.Second

	// attachTimeout is the limit from a broker's start until it fetches the metadata log.
	attachTimeout = 30 * time.Second

	// claimTimeout is the limit for a newly elected controller to claim /controller.
	claimTimeout = 20 * time.Second

	// The limit for copying the metadata grows with the size of the cluster.
	copyBaseTimeout      = 80 * time.Second
	copyTimePerPartition = 3 * time.Millisecond
)

// findStall classifies why the migration isn't making progress, or returns noStall.
func (b *statusBuilder) findStall() stall {
	st := b.status

	// The nodes' responses prove these two stalls, however little time has passed.
	hasOtherClusterID := b.Quorum.Controllers.has(Controller.isInOtherCluster)
	if hasOtherClusterID && !b.kraftOwnsController() {
		return stallForeignCluster
	}
	if st.nodes.finalization == finalizationBlocked {
		return stallInFinalizing
	}

	tooLittleIsKnown := !st.nodes.brokersQueried || b.znodesUnclear
	hasStaleMigrationZnode := b.copySkipped() || slices.Contains(st.Dangers, MigrationLeftBehind)
	switch {
	case tooLittleIsKnown:
		return noStall
	case st.nodes.leaderless, hasStaleMigrationZnode:
		return noStall // these are dangers of their own, and explain the lack of progress
	case b.is(Waiting):
		return b.findStallWhileWaiting()
	case b.kraftOwnsController():
		return b.findStallAfterTakeover()
	}
	return noStall
}

// findStallWhileWaiting looks for a stall of controllers that have yet to take over /controller.
func (b *statusBuilder) findStallWhileWaiting() stall {
	// This migration can't have copied anything yet, so a copy in the log is from an earlier one.
	if leader := b.Quorum.Leader; leader != nil && isTrue(leader.Copied) {
		return stallStaleLog
	}
	switch {
	case b.logWasCreatedWithoutFlag():
		return stallCreatedWithoutFlag
	case b.quorumFitsNoBroker():
		return stallOtherProtocol
	case b.migration == nil:
		return stallNoMigrationZnode
	case b.hasDetachedBroker():
		return stallBrokersDetached
	}
	if len(b.status.WaitsFor) > 0 {
		return noStall // some node isn't ready
	}

	// The controllers can't begin before they have written /migration and every broker has started.
	readyAt := b.modifiedAt(znode.MigrationPath)
	for _, id := range b.Cluster.View().Live() {
		readyAt = max(readyAt, b.Cluster.RegisteredAt(id))
	}
	if b.hasElapsedSince(takeoverTimeout, readyAt) {
		return stallNoTakeover
	}
	return noStall
}

// logWasCreatedWithoutFlag reports whether the controllers' first leader lacked the migration flag, which
// makes their log that of a new KRaft cluster. Kafka: ActivationRecordsGenerator.recordsForEmptyLog.
func (b *statusBuilder) logWasCreatedWithoutFlag() bool {
	if leader := b.Quorum.Leader; leader != nil && leader.CreatedWithoutFlag != nil {
		return *leader.CreatedWithoutFlag
	}
	// Any controller that had run with the flag would have created /migration.
	return b.migration == nil && b.Quorum.leaderLacksFlag()
}

// hasDetachedBroker reports whether a broker has had enough time to fetch the metadata log, and doesn't.
func (b *statusBuilder) hasDetachedBroker() bool {
	return slices.ContainsFunc(parseBrokerIDs(b.brokersNotReachingQuorum()), func(id int32) bool {
		return b.hasElapsedSince(attachTimeout, b.Cluster.RegisteredAt(id), b.modifiedAt(znode.MigrationPath))
	})
}

// findStallAfterTakeover looks for a stall of controllers that have taken over /controller.
func (b *statusBuilder) findStallAfterTakeover() stall {
	if b.dualWriting || b.status.seemsFinalized() || !b.Quorum.anyIsRunning() {
		return noStall // the controllers are writing, have finished, or aren't known to run
	}
	if b.mayBe(Finalized) && len(b.status.zooKeeperBrokers()) == 0 {
		return noStall // no broker needs ZooKeeper any more
	}
	lastWrite := max(b.modifiedAt(znode.ControllerPath), b.modifiedAt(znode.MigrationPath))

	// After a failover, the new leader must write its epoch to /controller.
	leader := b.Quorum.Leader
	znodeHasOldEpoch := leader != nil && b.kraftOwner.KRaftEpoch < leader.Epoch
	if znodeHasOldEpoch && b.hasElapsedSince(claimTimeout, lastWrite) {
		return stallNoDualWrite
	}

	// Otherwise the controller may be busy copying, which leaves no trace in ZooKeeper.
	partitions := b.Cluster.View().PartitionCount()
	copyTimeout := copyBaseTimeout + copyTimePerPartition*time.Duration(partitions)
	switch {
	case !b.hasElapsedSince(copyTimeout, lastWrite):
		return noStall
	case b.mayBe(DualWrite):
		return stallNoDualWrite
	}
	return stallInCopy
}
