package migrate

import (
	"fmt"
	"slices"
	"strconv"
)

// A controller that becomes active without the migration flag finalizes the migration, even if the others
// have the flag. But since Kafka 3.9.3, it declines while any broker, even a dead one, is registered with
// the quorum in ZooKeeper mode (KAFKA-20960). So only the metadata log proves that a migration is finalized.
// Either way, that controller neither writes to ZooKeeper nor updates the brokers in ZooKeeper mode.
// Kafka: ActivationRecordsGenerator.recordsForNonEmptyLog.

// A finalization says what has come of an attempt to finalize the migration.
type finalization int

const (
	noFinalizationSeen     finalization = iota
	finalizationBlocked                 // the leader lacks the flag, and its log shows that it has not finalized
	finalizationUnverified              // the leader lacks the flag, and its log is unknown
	finalizationRecorded                // the log shows that the migration is finalized
)

// findFinalization says what the controllers' responses show of the migration's end.
func (b *statusBuilder) findFinalization() finalization {
	// There is nothing to finalize before the metadata has been copied.
	isCopied := b.kraftOwnsController() && b.migration != nil && b.migration.KRaftMetadataOffset >= 0
	mayBeCopied := b.znodesUnclear && slices.Contains(b.phasesByUnclearZnodes(), Finalized)
	leader := b.Quorum.Leader
	logLacksCopy := leader != nil && isFalse(leader.Copied)

	switch {
	case !isCopied && !mayBeCopied:
		return noFinalizationSeen
	case b.Quorum.isFinalized():
		return finalizationRecorded
	case !b.Quorum.leaderLacksFlag() || logLacksCopy:
		return noFinalizationSeen
	case leader != nil && isFalse(leader.Finalized):
		return finalizationBlocked
	}
	return finalizationUnverified
}

// seemsFinalized reports whether the migration is finalized, or is so unless Kafka has declined.
func (st *Status) seemsFinalized() bool {
	return st.nodes.finalization == finalizationRecorded || st.nodes.finalization == finalizationUnverified
}

// blockingBrokers returns the IDs of the brokers that keep the leader from finalizing. known is false
// if the metadata log doesn't show them.
func (st *Status) blockingBrokers() (ids []string, known bool) {
	if st.nodes.zooKeeperRegistrations == nil {
		return nil, false
	}
	for _, id := range *st.nodes.zooKeeperRegistrations {
		ids = append(ids, strconv.Itoa(int(id)))
	}
	return ids, true
}

// blockedFinalizationText says why a leader without the migration flag has not finalized.
func (st *Status) blockedFinalizationText() string {
	const effect = "The active controller has no migration flag, so it neither updates ZooKeeper " +
		"nor informs brokers in ZooKeeper mode. It has not finalized the migration either, because "

	brokers, known := st.blockingBrokers()
	switch {
	case !known:
		return effect + "a broker was registered with it in ZooKeeper mode. Its server.log names that broker"
	case len(brokers) == 0:
		return effect + "a broker was registered in ZooKeeper mode when it became active"
	case len(brokers) == 1:
		return effect + nameBrokers(brokers) + " is registered with it in ZooKeeper mode"
	}
	return effect + nameBrokers(brokers) + " are registered with it in ZooKeeper mode"
}

// blockedFinalizationStep returns the step for a leader that has declined to finalize.
func (st *Status) blockedFinalizationStep() string {
	const unblockFormat = "start %s in KRaft mode. For one that is gone for good, run kafka-cluster.sh unregister. " +
		"Then restart the active controller, because Kafka finalizes only when a controller becomes active"

	brokers, known := st.blockingBrokers()
	switch {
	case len(st.zooKeeperBrokers()) > 0: // they need the controller's updates before anything else
		return "stop no broker, and " + st.restoreFlagsStep()
	case len(st.controllersDown()) > 0:
		return completeQuorumStep(st.controllersDown())
	case !known:
		return fmt.Sprintf(unblockFormat, "each broker that the active controller's server.log names")
	case len(brokers) == 0:
		return "restart the active controller, because Kafka finalizes only when a controller becomes active"
	}
	return fmt.Sprintf(unblockFormat, nameBrokers(brokers))
}

// The texts for a leader without the migration flag.
const (
	blockedRollbackReason = "the active controller does not keep ZooKeeper up to date. First %s. " +
		"A failover to a controller without the flag may finalize the migration"

	unverifiedPhaseText = "the migration may be finalized: the active controller has no migration flag"

	unverifiedUnknown = "whether the migration is finalized: kstate could not read the metadata log, " +
		"which needs a login with ClusterAction, and records that no snapshot has replaced. " +
		"Since Kafka 3.9.3, a broker that is still registered in ZooKeeper mode prevents finalizing, even if it is down"

	unverifiedRollbackAdvice = "If so, there is no way back"

	// 3 stands for POST_MIGRATION; see stateFinalized.
	verifyFinalizedStep = "check that the active controller's metric ZkMigrationState is 3, which means finalized. " +
		"If it is not, its server.log says why. If it is, %s"
)
