package migrate

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model/znode"
)

// A Danger is a condition of a migration that will cause harm unless the operator acts. Its value is
// the kind of the finding that reports it.
type Danger string

const (
	// MigrationLeftBehind means that /migration remains from an earlier migration. The next one would copy
	// nothing, and delete all topics.
	MigrationLeftBehind = Danger(rules.MigrationLeftBehind)

	// CopySkipped means that this migration has copied nothing to KRaft, and deletes all topics.
	CopySkipped = Danger(rules.CopySkipped)

	// StateEpochAbove means that some partition states have a higher controller epoch than the present or
	// next controller in ZooKeeper mode, which therefore can't change them (KAFKA-20488).
	StateEpochAbove = Danger(rules.StateEpochAbove)

	// BrokerCutOff means that a broker in ZooKeeper mode gets no updates from the finalized cluster
	// (KAFKA-20960).
	BrokerCutOff = Danger(rules.BrokerCutOff)

	// QuorumLost means that no KRaft controller is active.
	QuorumLost = Danger(rules.KRaftQuorumLost)

	// FlagMissing means that a controller lacks zookeeper.metadata.migration.enable. A failover to it
	// may finalize the migration while brokers still run in ZooKeeper mode.
	FlagMissing = Danger(rules.KRaftFlagMissing)

	// MetadataUndelivered means that brokers get no updates, so a stopped broker's partitions get no
	// new leader.
	MetadataUndelivered = Danger(rules.KRaftNotHeard)

	// Stalled means that the controllers aren't making progress.
	Stalled = Danger(rules.MigrationStalled)
)

// Urgent reports whether d is causing harm now or could at any moment.
func (d Danger) Urgent() bool { return d != MigrationLeftBehind && d != StateEpochAbove }

// Persistent reports whether d is a danger that waiting won't resolve.
func (d Danger) Persistent() bool {
	return d == CopySkipped || d == Stalled || d == MetadataUndelivered
}

// Problems returns the dangers that the operator must act on.
func (st *Status) Problems() []Danger {
	return slices.DeleteFunc(slices.Clone(st.Dangers), st.isInformational)
}

// isInformational reports whether d needs no action at present. That applies only to StateEpochAbove while
// the KRaft controllers run, because the epoch matters only after a rollback.
func (st *Status) isInformational(d Danger) bool {
	if d != StateEpochAbove {
		return false
	}
	hasTakenOver := st.znodes.kraftOwnsController
	return st.Is(DualWrite) || (hasTakenOver && st.Controllers.has(Controller.isRunning))
}

// findProvenDangers returns the dangers that a single observation proves. The others, such as Stalled,
// count only once a second observation confirms them (see suspicions.go).
func (b *statusBuilder) findProvenDangers() []Danger {
	st := b.status
	seemsFinalized := st.seemsFinalized()
	hasZooKeeperBrokers := len(st.zooKeeperBrokers()) > 0

	// If /migration says that the metadata has been copied, new KRaft controllers skip the copy.
	znodeClaimsCopy := b.migration != nil && rules.SkipsCopy(b.migration)

	dangers := []Danger{} // [] in JSON, not null
	if znodeClaimsCopy && !b.kraftOwnsController() {
		dangers = append(dangers, MigrationLeftBehind)
	}
	if znodeClaimsCopy && b.kraftOwnsController() && b.quorumLacksCopy() && !seemsFinalized {
		dangers = append(dangers, CopySkipped)
	}
	if st.nodes.leaderless {
		dangers = append(dangers, QuorumLost)
	}
	if hasZooKeeperBrokers && b.failoverMayFinalize() {
		dangers = append(dangers, FlagMissing)
	}
	if !seemsFinalized && rules.HasStateEpochAboveController(b.Cluster) {
		dangers = append(dangers, StateEpochAbove)
	}
	if seemsFinalized && hasZooKeeperBrokers {
		dangers = append(dangers, BrokerCutOff)
	}
	return dangers
}

// failoverMayFinalize reports whether a migration is under way, and a controller without the
// migration flag would try to finalize it on becoming active.
func (b *statusBuilder) failoverMayFinalize() bool {
	mayHaveEnded := b.mayBe(Finalized) || b.status.nodes.finalization != noFinalizationSeen
	isUnderWay := b.kraftOwnsController() && !mayHaveEnded
	return isUnderWay && b.status.Controllers.has(Controller.lacksMigrationFlag)
}

// quorumLacksCopy reports whether the present quorum is known not to have copied the metadata.
func (b *statusBuilder) quorumLacksCopy() bool {
	leader := b.Quorum.Leader

	// On the dashboard, the znodes may be newer than the leader's response.
	logLacksCopy := leader != nil && isFalse(leader.Copied) && !leader.readBeforeCopy
	topicsAreGone := b.LostTopics > 0 // the brokers have topics, but ZooKeeper has none

	// No leader can have written records of a later epoch than its own.
	claimedWithOtherLog := b.migration.KRaftControllerEpoch < b.migration.KRaftMetadataEpoch

	// Controllers that have stopped or lost their leader still have that log.
	disproved := leader != nil && isTrue(leader.Copied)
	remembered := b.copySkippedEarlier && !disproved

	return logLacksCopy || topicsAreGone || claimedWithOtherLog || remembered
}

// findSecondsUntilDeletion returns the least time until a quorum that has skipped the copy deletes the
// topics, or nil if that is unknown or doesn't apply. It deletes them once its log has passed the offset
// or the epoch that an earlier quorum left in /migration.
func (b *statusBuilder) findSecondsUntilDeletion() *int64 {
	leader := b.Quorum.Leader
	if !b.copySkipped() || !b.is(WritingBack) || leader == nil {
		return nil
	}
	return new(secondsUntilLogPasses(leader, b.migration))
}

func secondsUntilLogPasses(leader *Leader, stale *znode.MigrationState) int64 {
	if leader.Epoch > stale.KRaftMetadataEpoch {
		return 0
	}
	const recordsPerSecond = 2 // the growth of an idle metadata log
	return max(0, (stale.KRaftMetadataOffset-leader.Offset)/recordsPerSecond)
}
