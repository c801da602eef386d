package migrate

import (
	"slices"

	"kstate/model/znode"
)

// This file works out which phases a migration may be in. It starts from two znodes: /controller names the
// cluster's controller, and /migration holds the offset up to which the KRaft metadata log has been
// written to ZooKeeper. They pass through these states:
//
//	phase         /controller   /migration
//	NotBegun      a broker      missing
//	Waiting       a broker      no offset
//	Claimed       KRaft         an older controller epoch than /controller
//	Copying       KRaft         no offset
//	WritingBack   KRaft         an offset
//	DualWrite     KRaft         an offset, which is kept up to date
//	Finalized     KRaft         an offset
//	RolledBack    a broker      missing, or with the offset that was left behind
//
// Where the znodes look alike, the responses of the brokers and KRaft controllers must tell the phases
// apart. One clue is a controller's "migration flag", the setting zookeeper.metadata.migration.enable.

// A Phase is a stage of a migration's progress.
type Phase string

const (
	NotBegun    Phase = "not-begun"
	Waiting     Phase = "waiting"      // the new controllers wait until all brokers are ready
	Claimed     Phase = "claimed"      // a KRaft controller has just taken over /controller
	Copying     Phase = "copying"      // from ZooKeeper to KRaft
	WritingBack Phase = "writing-back" // from KRaft to ZooKeeper, before the brokers hear from the new controller
	DualWrite   Phase = "dual-write"   // both are kept up to date
	Finalized   Phase = "finalized"
	RolledBack  Phase = "rolled-back"
)

// possiblePhases returns the phases that fit the znodes and the nodes' responses. The result is never empty.
func (b *statusBuilder) possiblePhases() []Phase {
	// A leader without the migration flag tries to finalize, and the metadata log shows the result.
	switch b.status.nodes.finalization {
	case finalizationRecorded:
		return []Phase{Finalized}
	case finalizationUnverified: // kstate couldn't read the log
		return []Phase{DualWrite, Finalized}
	case finalizationBlocked: // Kafka has declined, so the migration is stalled in its previous phase
		return []Phase{DualWrite}
	}

	switch {
	case b.znodesUnclear:
		return b.dropPhasesRuledOutByQuorum(b.phasesFromUnclearZnodes())
	case b.kraftOwnsController():
		return b.phasesAfterTakeover()
	}
	return b.phasesWithoutTakeover()
}

// phasesWithoutTakeover returns the possible phases if /controller belongs to a broker, or to nobody.
func (b *statusBuilder) phasesWithoutTakeover() []Phase {
	if b.migration == nil {
		if b.Quorum.anyIsRunning() {
			return []Phase{Waiting} // the controllers have yet to create /migration
		}
		return []Phase{NotBegun, RolledBack}
	}
	if hasOffset := b.migration.KRaftMetadataOffset >= 0; !hasOffset {
		return []Phase{Waiting}
	}

	// An earlier migration has left its offset behind. New controllers may be waiting nevertheless.
	switch {
	case b.Quorum.Controllers.has(Controller.hasMigrationFlag):
		return []Phase{Waiting}
	case b.status.nodes.brokersQueried && !b.Quorum.anyIsRunning():
		return []Phase{RolledBack}
	}
	return []Phase{RolledBack, Waiting}
}

// phasesAfterTakeover returns the possible phases if /controller belongs to a KRaft controller.
// b.migration must not be nil.
func (b *statusBuilder) phasesAfterTakeover() []Phase {
	hasOlderEpoch := b.migration.KRaftControllerEpoch < b.kraftOwner.KRaftEpoch
	hasOffset := b.migration.KRaftMetadataOffset >= 0
	switch {
	case hasOlderEpoch:
		return []Phase{Claimed}
	case !hasOffset:
		return []Phase{Copying}
	case b.dualWriting:
		return []Phase{DualWrite}
	}

	// The copy is complete, but ZooKeeper wasn't seen to be updated. That rules out dual-write only
	// if a majority is running, because a leader without followers writes nothing.
	unfinalized := b.leaderProvesUnfinalized()
	switch {
	case unfinalized && b.Quorum.majorityIsRunning():
		return []Phase{WritingBack}
	case unfinalized || b.brokersProveUnfinalized():
		return []Phase{WritingBack, DualWrite}
	}
	return []Phase{WritingBack, DualWrite, Finalized}
}

// phasesFromUnclearZnodes returns the phases that remain possible if one of the two znodes is unreadable,
// or if they contradict each other. It ignores the nodes' responses.
func (b *statusBuilder) phasesFromUnclearZnodes() []Phase {
	_, hasMigrationZnode := b.Cluster.Znode(znode.MigrationPath)
	switch {
	case !hasMigrationZnode && !b.kraftOwnsController():
		return []Phase{NotBegun, RolledBack}
	case !hasMigrationZnode:
		return []Phase{RolledBack, DualWrite, Finalized}
	case b.owner == ownedByKRaft:
		return []Phase{Copying, WritingBack, DualWrite, Finalized}
	case b.owner == ownedByBrokerOrNobody:
		return []Phase{RolledBack, Waiting}
	}
	return []Phase{RolledBack, Waiting, Copying, WritingBack, DualWrite, Finalized} // /controller is unreadable
}

// dropPhasesRuledOutByQuorum removes the phases that the controllers' responses rule out, and returns the rest.
func (b *statusBuilder) dropPhasesRuledOutByQuorum(phases []Phase) []Phase {
	if !b.Quorum.anyIsRunning() {
		return phases
	}
	return slices.DeleteFunc(phases, func(p Phase) bool {
		return p == RolledBack || (p == Finalized && b.leaderProvesUnfinalized())
	})
}

// leaderProvesUnfinalized reports whether the active controller proves that the migration isn't finalized.
//
// Either its metadata log says so, or it has claimed /controller in its current epoch, which a leader
// that is elected after finalizing never does. Its migration flag is no proof, because Kafka ignores
// the flag once another controller has finalized.
// Kafka: KRaftMigrationDriver.WaitForControllerQuorumEvent.
func (b *statusBuilder) leaderProvesUnfinalized() bool {
	leader := b.Quorum.Leader
	if leader == nil {
		return false
	}
	logSaysSo := isFalse(leader.Finalized) || isFalse(leader.Copied)
	hasClaimedZnode := b.kraftOwnsController() && leader.Epoch == b.kraftOwner.KRaftEpoch
	return logSaysSo || hasClaimedZnode
}

// maxUnwrittenRecords is how far the metadata log may be ahead of ZooKeeper merely because the last
// controller stopped. After finalizing, the log grows by more records than that within a second.
const maxUnwrittenRecords = 2

// brokersProveUnfinalized reports whether there are brokers in KRaft mode, and none of them has read the
// metadata log much beyond the offset in /migration. After finalizing, they would soon be far ahead of it.
func (b *statusBuilder) brokersProveUnfinalized() bool {
	// A controller without the flag may have finalized just before the log stopped growing.
	if b.Quorum.Controllers.has(Controller.lacksMigrationFlag) {
		return false
	}

	hasKRaftBroker := false
	for _, broker := range b.Nodes {
		if broker.Mode != KRaftMode {
			continue
		}
		if broker.Offset > b.migration.KRaftMetadataOffset+maxUnwrittenRecords {
			return false
		}
		hasKRaftBroker = true
	}
	return hasKRaftBroker
}
