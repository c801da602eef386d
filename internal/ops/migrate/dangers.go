package migrate

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model/znode"
)

// A Danger is a condition that will cause harm unless the operator acts.
type Danger string

const (
	// LeftBehind: /migration remains from an earlier migration. The next one would copy nothing, and
	// delete all topics.
	LeftBehind = Danger(rules.MigrationLeftBehind)
	// CopySkipped: this migration has copied nothing, and deletes all topics.
	CopySkipped = Danger(rules.CopySkipped)
	// EpochAbove: the next ZooKeeper-mode controller may not change some partitions (KAFKA-20488).
	EpochAbove = Danger(rules.StateEpochAbove)
	// CutOff: a ZooKeeper-mode broker gets no updates from the finalized cluster (KAFKA-20960).
	CutOff = Danger(rules.BrokerCutOff)
	// QuorumLost: no KRaft controller is active.
	QuorumLost = Danger(rules.KRaftQuorumLost)
	// FlagMissing: the next failover may finalize the migration, while brokers run in ZooKeeper mode.
	FlagMissing = Danger(rules.KRaftFlagMissing)
	// MetadataUndelivered: brokers get no updates, so a stopped broker's partitions get no new leader.
	MetadataUndelivered = Danger(rules.KRaftNotHeard)
	// Stalled: the controllers aren't making progress.
	Stalled = Danger(rules.MigrationStalled)
)

// Urgent reports whether d is causing harm now or could at any moment.
func (d Danger) Urgent() bool { return d != LeftBehind && d != EpochAbove }

// Lasts reports whether d is a danger that waiting won't resolve.
func (d Danger) Lasts() bool { return d == CopySkipped || d == Stalled || d == MetadataUndelivered }

// Problems returns the dangers that the operator must act on.
func (st *Status) Problems() []Danger {
	return slices.DeleteFunc(slices.Clone(st.Dangers), st.isInformational)
}

// isInformational reports whether d needs no action at present. That applies to EpochAbove while the
// KRaft controllers run, because the epoch matters only after a rollback.
func (st *Status) isInformational(d Danger) bool {
	kraftIsInCharge := st.Is(DualWrite) || (st.znodes.kraftOwnsController && st.Controllers.has(Controller.runs))
	return d == EpochAbove && kraftIsInCharge
}

// findDangers adds the dangers that a single observation proves. The others are only
// suspected at first (see suspicions.go).
func (b *statusBuilder) findDangers() {
	if b.migration != nil && rules.SkipsCopy(b.migration) {
		b.checkSkippedCopy()
	}
	if b.status.nodes.leaderless {
		b.addDanger(QuorumLost)
	}

	hasZooKeeperBrokers := len(b.status.zooKeeperBrokers()) > 0
	isMigrating := b.kraftOwnsController() && !b.mayBe(Finalized) && b.status.nodes.finalization == noFinalizationSeen
	if isMigrating && b.status.Controllers.has(Controller.lacksFlag) && hasZooKeeperBrokers {
		b.addDanger(FlagMissing)
	}
	if !b.status.seemsFinalized() && rules.EpochAboveController(b.Cluster) {
		b.addDanger(EpochAbove)
	}
	if b.status.seemsFinalized() && hasZooKeeperBrokers {
		b.addDanger(CutOff)
	}
}

func (b *statusBuilder) addDanger(d Danger) { b.status.Dangers = append(b.status.Dangers, d) }

// checkSkippedCopy is called if /migration says that the metadata has been copied. That is a danger
// unless the present quorum has made the copy itself.
func (b *statusBuilder) checkSkippedCopy() {
	if !b.kraftOwnsController() {
		b.addDanger(LeftBehind)
		return
	}

	leader := b.Quorum.Leader
	logLacksCopy := leader != nil && isFalse(leader.Copied)
	wasSkipped := logLacksCopy || b.LostTopics > 0
	if !wasSkipped || b.status.seemsFinalized() {
		return
	}
	b.addDanger(CopySkipped)
	if b.is(WritingBack) && leader != nil {
		b.status.DeletesInSeconds = new(secondsUntilDeletion(leader, b.migration))
	}
}

// secondsUntilDeletion returns the least time until a quorum that has skipped the copy deletes the
// topics. It does so once its log has passed the offset or the epoch that an earlier quorum left in
// /migration.
func secondsUntilDeletion(leader *Leader, stale *znode.MigrationState) int64 {
	if leader.Epoch > stale.KRaftMetadataEpoch {
		return 0
	}
	const recordsPerSecond = 2 // the growth of an idle metadata log
	return max(0, (stale.KRaftMetadataOffset-leader.Offset)/recordsPerSecond)
}
