package migrate

import (
	"slices"
	"time"

	"kstate/model/znode"
)

// A migration is stalled if the KRaft controllers run, but don't take their next step. This file
// detects that, mostly from the age of /controller and /migration, which the controllers write as
// they go. stall_text.go explains each kind of stall to the operator.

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
	stallInFinalizing           // a leader without the migration flag has declined to finalize
)

// These limits say how long the controllers may work without writing to ZooKeeper.
const (
	// takeoverTimeout is the limit from the last broker's start to the beginning of the migration. The
	// waiting controllers poll at least once a minute. Kafka: KRaftMigrationDriver.PollTimeSupplier.
	takeoverTimeout = 80 * time.Second

	// claimTimeout is the limit for a newly elected controller to claim /controller.
	claimTimeout = 20 * time.Second

	// The limit for copying the metadata grows with the size of the cluster.
	copyBaseTimeout      = 80 * time.Second
	copyTimePerPartition = 3 * time.Millisecond
)

// findStall classifies why the migration isn't making progress, or returns noStall.
func (b *statusBuilder) findStall() stall {
	if !b.kraftOwnsController() && b.Quorum.Controllers.has(Controller.isForeign) {
		return stallForeignCluster
	}
	if b.status.nodes.finalization == finalizationBlocked {
		return stallInFinalizing
	}

	st := b.status
	tooLittleIsKnown := !st.nodes.brokersQueried || b.znodesUnclear
	otherDangerExplainsIt := st.nodes.leaderless || b.copySkipped() || slices.Contains(st.Dangers, LeftBehind)
	switch {
	case tooLittleIsKnown || otherDangerExplainsIt:
		return noStall
	case b.is(Waiting):
		return b.findStallWhileWaiting()
	case b.kraftOwnsController():
		return b.findStallAfterTakeover()
	}
	return noStall
}

// findStallWhileWaiting looks for a stall of controllers that have yet to take over /controller.
func (b *statusBuilder) findStallWhileWaiting() stall {
	if leader := b.Quorum.Leader; leader != nil && isTrue(leader.Copied) {
		return stallStaleLog // this migration can't have copied anything yet
	}
	if b.migration == nil {
		return stallNoMigrationZnode
	}

	// The controllers can't begin before they have written /migration and every broker has started.
	readyTimes := []int64{b.modifiedAt(znode.MigrationPath)}
	for _, id := range b.Cluster.View().Live() {
		readyTimes = append(readyTimes, b.Cluster.RegisteredAt(id))
	}
	allNodesAreReady := len(b.status.WaitsFor) == 0
	if allNodesAreReady && b.hasElapsedSince(takeoverTimeout, readyTimes...) {
		return stallNoTakeover
	}
	return noStall
}

// findStallAfterTakeover looks for a stall of controllers that have taken over /controller.
func (b *statusBuilder) findStallAfterTakeover() stall {
	if b.dualWriting || b.status.seemsFinalized() || !b.Quorum.runs() {
		return noStall
	}
	if b.mayBe(Finalized) && len(b.status.zooKeeperBrokers()) == 0 {
		return noStall // nobody needs ZooKeeper
	}
	lastWrite := max(b.modifiedAt(znode.ControllerPath), b.modifiedAt(znode.MigrationPath))

	// After a failover, the new leader must write its epoch to /controller.
	leader := b.Quorum.Leader
	leaderHasNotClaimed := leader != nil && leader.Epoch > b.kraftOwner.KRaftEpoch
	if leaderHasNotClaimed && b.hasElapsedSince(claimTimeout, lastWrite) {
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
