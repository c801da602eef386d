package migrate

import "slices"

// This file works out whether a migration has been finalized, which ends it for good.
//
// A controller that becomes active without the migration flag (zookeeper.metadata.migration.enable)
// finalizes the migration, even if the others have the flag. But since Kafka 3.9.3, it declines while
// any broker, even a dead one, is registered with the quorum in ZooKeeper mode (KAFKA-20960). Either
// way, that controller neither writes to ZooKeeper nor updates the brokers in ZooKeeper mode. So only
// the metadata log proves that a migration is finalized.
// Kafka: ActivationRecordsGenerator.recordsForNonEmptyLog.

// A finalization says what has come of an attempt to finalize the migration.
type finalization int

const (
	noFinalizationSeen     finalization = iota
	finalizationBlocked                 // the leader lacks the flag, and its log shows that it has not finalized
	finalizationUnverified              // the leader lacks the flag, and its log is unknown
	finalizationRecorded                // the log shows that the migration is finalized
)

// findFinalization returns what the quorum's leader and its metadata log show of a finalization.
func (b *statusBuilder) findFinalization() finalization {
	if !b.znodesAllowFinalization() {
		return noFinalizationSeen
	}
	if b.Quorum.isFinalized() {
		return finalizationRecorded
	}
	if !b.Quorum.leaderLacksFlag() {
		return noFinalizationSeen
	}

	// The leader lacks the flag. Copied and Finalized are nil if kstate couldn't read its log.
	leader := b.Quorum.Leader
	switch {
	case leader == nil:
		return finalizationUnverified
	case isFalse(leader.Copied):
		return noFinalizationSeen // this quorum has copied nothing, so it has nothing to finalize
	case isFalse(leader.Finalized):
		return finalizationBlocked
	}
	return finalizationUnverified
}

// znodesAllowFinalization reports whether, going by /controller and /migration, the metadata may have
// been copied to KRaft. Before that, there is nothing to finalize.
func (b *statusBuilder) znodesAllowFinalization() bool {
	isCopied := b.kraftOwnsController() && b.migration != nil && b.migration.KRaftMetadataOffset >= 0
	if isCopied {
		return true
	}

	// If the two znodes are unreadable or contradict each other, they fit several phases.
	return b.znodesUnclear && slices.Contains(b.phasesFromUnclearZnodes(), Finalized)
}

// seemsFinalized reports whether the migration is certainly or probably finalized.
func (st *Status) seemsFinalized() bool {
	return st.nodes.finalization == finalizationRecorded || st.nodes.finalization == finalizationUnverified
}
