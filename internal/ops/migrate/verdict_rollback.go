package migrate

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file decides whether a migration can be rolled back. A rollback restarts the KRaft brokers in
// ZooKeeper mode, stops the KRaft controllers, and then resets the znodes with `kstate migrate back`.
// The "migration flag" is zookeeper.metadata.migration.enable. A controller that becomes active
// without it may finalize the migration, which can't be undone.
//
// Each reason is worded to follow the verdict's short answer, as in:
//
//	Go back:  yes, but first start broker 2 in ZooKeeper mode, with the migration flag
//	Go back:  no, it is finalized: there is no way back

// rollbackVerdict says whether it is safe to roll the migration back. It includes a warning if a
// rollback by hand would leave the next controller with too low an epoch.
func (b *statusBuilder) rollbackVerdict() Verdict {
	v := b.baseRollbackVerdict()
	nothingToRollBack := v.Safe == nil
	if nothingToRollBack || b.status.seemsFinalized() {
		return v
	}

	// The next controller adds 1 to /controller_epoch, and must reach the epoch of every partition state.
	controllerEpoch := b.status.znodes.controllerEpoch
	partitionEpoch := b.status.znodes.highestStateEpoch
	if controllerEpoch >= partitionEpoch-1 {
		return v
	}
	v.Note = fmt.Sprintf("do not delete the znodes by hand: "+
		"the next controller would have epoch %d, and could not change partitions of epoch %d (KAFKA-20488). "+
		"kstate migrate back raises the epoch first", controllerEpoch+1, partitionEpoch)

	// A "yes" becomes "only with kstate", unless the rollback is urgent.
	if *v.Safe && !b.copySkipped() {
		return Verdict{Safe: new(false), Reason: v.Reason, Note: v.Note, onlyWithKstate: true}
	}
	return v
}

// blockedRollbackReason says why a rollback is unsafe while a broker blocks the finalization. Its
// argument is the step that gives the controllers their migration flag back.
const blockedRollbackReason = "the active controller does not keep ZooKeeper up to date. First %s. A failover to a controller without the flag may finalize the migration"

// baseRollbackVerdict is rollbackVerdict without the warning about the epoch.
func (b *statusBuilder) baseRollbackVerdict() Verdict {
	switch b.status.nodes.finalization {
	case finalizationRecorded:
		return unsafeVerdict("it is finalized: there is no way back")
	case finalizationUnverified:
		return b.unknownRollbackVerdict()
	case finalizationBlocked: // the active controller lacks the flag, but has declined to finalize
		return unsafeVerdict(fmt.Sprintf(blockedRollbackReason, b.status.restoreFlagsStep()))
	}

	isUnderWay := b.kraftOwnsController() || b.mayBe(Waiting)
	if !isUnderWay {
		return Verdict{Safe: nil, Reason: b.whyNothingToRollBack()}
	}
	if why := b.lastingRollbackObstacle(); why != "" {
		return unsafeVerdict(why)
	}
	if b.copySkipped() {
		return safeVerdict("stop the KRaft controllers at once, before they delete the topics from ZooKeeper. " +
			"Then run kstate migrate back")
	}
	if b.mayBe(Finalized) {
		return b.unknownRollbackVerdict()
	}
	if why := b.whyBrokersCannotLeaveKRaft(); why != "" {
		return unsafeVerdict(why)
	}
	return safeVerdict(b.firstRollbackStep())
}

// whyNothingToRollBack describes a cluster in which no migration is under way, including what is
// left to do after a rollback.
func (b *statusBuilder) whyNothingToRollBack() string {
	if slices.Contains(b.status.Dangers, StateEpochAbove) {
		return "you are back, but the controller's epoch is too low: run kstate migrate back"
	}
	if flagged := b.brokers(HybridMode); len(flagged) > 0 {
		return "you are back, but the migration flag is still on " + model.NameBrokers(flagged)
	}
	return "there is nothing to go back from"
}

// lastingRollbackObstacle returns an obstacle that would remain even if the KRaft controllers were
// stopped, or "" if there is none.
func (b *statusBuilder) lastingRollbackObstacle() string {
	if b.status.stall == stallForeignCluster {
		return "stop no controller before you know which cluster it serves: its cluster id is not that of ZooKeeper"
	}
	if b.deniedPath != "" {
		return fmt.Sprintf("permission denied on %s, which the rollback needs", b.deniedPath)
	}
	if why := b.obstacleBesidesControllers(); why != "" { // topics are gone, or brokers may be in KRaft mode
		return why
	}
	if len(b.topicsWithLostID()) > 0 {
		return "the next controller would empty topics that have lost their id. kstate migrate back says what to do"
	}
	return ""
}

// whyBrokersCannotLeaveKRaft says why the brokers in KRaft mode can't be restarted in ZooKeeper mode, where
// they depend on the KRaft controller to send them metadata. It returns "" if they can, or if there are none.
func (b *statusBuilder) whyBrokersCannotLeaveKRaft() string {
	if len(b.brokers(KRaftMode)) == 0 {
		return ""
	}

	quorumRunsWithoutWriting := b.Quorum.anyIsRunning() && !b.dualWriting
	switch {
	case quorumRunsWithoutWriting && b.Quorum.Leader == nil:
		return "not before a KRaft controller is seen to be active: a broker that is restarted waits for one"
	case quorumRunsWithoutWriting, len(b.status.UnsyncedBrokers) > 0:
		return "not while brokers in ZooKeeper mode get nothing from the KRaft controller: " +
			"a broker that you restart in that mode would know no partition"
	}
	return ""
}

// firstRollbackStep says how to begin a rollback that is safe.
func (b *statusBuilder) firstRollbackStep() string {
	inKRaftMode := b.brokers(KRaftMode)
	down := b.brokers(Down)

	// The znode is /migration, from an earlier migration.
	onlyZnodeIsLeft := slices.Equal(b.status.Dangers, []Danger{MigrationLeftBehind})

	switch {
	case b.kraftOwnsController() && b.status.Controllers.has(Controller.lacksMigrationFlag):
		return fmt.Sprintf("but first %s: the next failover may finalize the migration", b.status.restoreFlagsStep())
	case len(inKRaftMode) > 0:
		return b.afterCheckingFlags(b.restartInZooKeeperMode(inKRaftMode))
	case onlyZnodeIsLeft:
		return "stop all KRaft controllers, then run kstate migrate back --clean"
	case b.dualWriting && len(down) > 0:
		return fmt.Sprintf("but first start %s in ZooKeeper mode, with the migration flag", model.NameBrokers(down))
	case b.LacksZooKeeperLogin:
		return "but only with the brokers' ZooKeeper login, which kstate lacks: " +
			"pass --jaas or their certificate, and ask again"
	case !b.status.nodes.brokersQueried:
		return "stop the KRaft controllers, then run kstate migrate back with --bootstrap-server"
	}
	return "stop the KRaft controllers, then run kstate migrate back"
}

// restartInZooKeeperMode returns the first step of a rollback for one or more brokers in KRaft mode.
func (b *statusBuilder) restartInZooKeeperMode(brokers []string) string {
	step := text.Pluralf(len(brokers),
		"restart %s in ZooKeeper mode first, with the migration flag",
		"restart %s in ZooKeeper mode first, with the migration flag, one at a time", model.NameBrokers(brokers))
	if b.dualWriting || b.Quorum.anyIsRunning() {
		return step
	}
	return step + ". Before that, see that the KRaft controllers run: a broker that is restarted waits for them"
}

// afterCheckingFlags prefixes step with the advice to check the migration flag of any controllers that
// don't reveal it, as happens if they reject kstate's certificate.
func (b *statusBuilder) afterCheckingFlags(step string) string {
	hidesFlag := func(c Controller) bool { return c.rejectsLogin() && c.Flag == nil && !c.Active }
	unchecked := b.status.Controllers.where(hidesFlag)
	if len(unchecked) == 0 {
		return step
	}
	return text.Pluralf(len(unchecked),
		"but first make sure that %s has the migration flag, which kstate cannot see. Then %s",
		"but first make sure that %s have the migration flag, which kstate cannot see. Then %s", unchecked, step)
}

// unknownRollbackVerdict returns the verdict for a migration that may be finalized already.
func (b *statusBuilder) unknownRollbackVerdict() Verdict {
	return Verdict{
		Safe:    new(false),
		Unknown: true,
		Reason:  "the migration may be finalized already. " + b.adviceIfMaybeFinalized(),
	}
}

// unverifiedRollbackAdvice follows the statement that the migration may be finalized.
const unverifiedRollbackAdvice = "If so, there is no way back"

// adviceIfMaybeFinalized returns a sentence on how to find out whether the migration is finalized.
func (b *statusBuilder) adviceIfMaybeFinalized() string {
	st := b.status
	switch {
	case st.nodes.finalization == finalizationUnverified:
		return unverifiedRollbackAdvice
	case !st.nodes.brokersQueried:
		return "Pass --bootstrap-server to find out"
	case st.nodes.leaderless:
		return "That shows once a controller is active again"
	case st.Controllers.has(Controller.rejectsLogin):
		return st.loginAdvice()
	case b.Quorum.anyIsRunning():
		return "Ask again once a majority of the controllers answers"
	case len(b.brokers(KRaftMode)) > 0:
		return "Start the KRaft controllers as they ran last, or ask from a host that reaches them"
	}
	return "If you have stopped the KRaft controllers, and none ever ran without the migration flag, run kstate migrate back"
}
