package migrate

import (
	"slices"

	"kstate/model/znode"
)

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

// The rest of this file works out which phases a migration may be in. The znodes pass through
// these states:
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
// Where the znodes look alike, the nodes' responses must tell the phases apart.

// possiblePhases returns the phases that fit the znodes and the nodes' responses.
func (b *statusBuilder) possiblePhases() []Phase {
	switch b.status.nodes.finalization {
	case finalizationRecorded:
		return []Phase{Finalized}
	case finalizationUnverified:
		return []Phase{DualWrite, Finalized}
	case finalizationBlocked:
		return []Phase{DualWrite} // but stalled
	}

	switch {
	case b.znodesUnclear:
		return b.phasesWithUnclearZnodes()
	case b.kraftOwnsController():
		return b.phasesAfterTakeover()
	}
	return b.phasesWithoutTakeover()
}

func (b *statusBuilder) phasesWithoutTakeover() []Phase {
	switch {
	case b.migration == nil && b.Quorum.runs(): // the controllers have yet to create /migration
		return []Phase{Waiting}
	case b.migration == nil:
		return []Phase{NotBegun, RolledBack}
	case b.migration.KRaftMetadataOffset < 0:
		return []Phase{Waiting}
	}

	// An earlier migration has left its offset behind. New controllers may be waiting nevertheless.
	switch {
	case b.Quorum.Controllers.has(Controller.hasFlag):
		return []Phase{Waiting}
	case b.status.nodes.brokersQueried && !b.Quorum.runs():
		return []Phase{RolledBack}
	}
	return []Phase{RolledBack, Waiting}
}

// phasesAfterTakeover requires both znodes to be readable, so that b.migration isn't nil.
func (b *statusBuilder) phasesAfterTakeover() []Phase {
	hasOffset := b.migration.KRaftMetadataOffset >= 0
	switch {
	case b.migration.KRaftControllerEpoch < b.kraftOwner.KRaftEpoch:
		return []Phase{Claimed}
	case !hasOffset:
		return []Phase{Copying}
	case b.dualWriting:
		return []Phase{DualWrite}
	case b.leaderIsMigrating() && b.Quorum.majorityRuns(): // a leader without followers writes nothing
		return []Phase{WritingBack}
	case b.leaderIsMigrating(), b.zooKeeperIsUpToDate():
		return []Phase{WritingBack, DualWrite}
	}
	return []Phase{WritingBack, DualWrite, Finalized}
}

// phasesWithUnclearZnodes returns the phases that fit what little is known if one of the znodes is
// unreadable, or if they contradict each other.
func (b *statusBuilder) phasesWithUnclearZnodes() []Phase {
	phases := b.phasesByUnclearZnodes()

	// The controllers' responses may rule some of these out.
	if b.Quorum.runs() {
		return slices.DeleteFunc(phases, func(p Phase) bool {
			return p == RolledBack || (p == Finalized && b.leaderIsMigrating())
		})
	}
	return phases
}

// phasesByUnclearZnodes is phasesWithUnclearZnodes without the controllers' responses.
func (b *statusBuilder) phasesByUnclearZnodes() []Phase {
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
	return []Phase{RolledBack, Waiting, Copying, WritingBack, DualWrite, Finalized}
}

// leaderIsMigrating reports whether the active controller proves that the migration isn't finalized.
//
// Its migration flag is no proof, because Kafka ignores the flag once another controller has
// finalized. But from then on, a new leader no longer claims /controller.
// Kafka: KRaftMigrationDriver.WaitForControllerQuorumEvent.
func (b *statusBuilder) leaderIsMigrating() bool {
	leader := b.Quorum.Leader
	if leader == nil {
		return false
	}
	hasClaimedZnode := b.kraftOwnsController() && leader.Epoch == b.kraftOwner.KRaftEpoch
	return hasClaimedZnode || isFalse(leader.Finalized) || isFalse(leader.Copied)
}

// maxUnwrittenRecords is how many records of the metadata log may not have reached ZooKeeper when
// the last controller stopped. After finalizing, the log grows by more than that within a second.
const maxUnwrittenRecords = 2

// zooKeeperIsUpToDate reports whether there are brokers in KRaft mode, and none of them knows anything
// newer than what was written to ZooKeeper. That shows that the migration isn't finalized.
func (b *statusBuilder) zooKeeperIsUpToDate() bool {
	// A controller without the flag may have finalized just before the log stopped growing.
	if b.Quorum.Controllers.has(Controller.lacksFlag) {
		return false
	}

	hasKRaftBroker := false
	for _, n := range b.Nodes {
		if n.Mode != KRaftMode {
			continue
		}
		if n.Offset > b.migration.KRaftMetadataOffset+maxUnwrittenRecords {
			return false
		}
		hasKRaftBroker = true
	}
	return hasKRaftBroker
}
