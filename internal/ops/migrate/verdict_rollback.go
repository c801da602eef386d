package migrate

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file decides whether a migration can be rolled back. A rollback restarts the KRaft brokers in
// ZooKeeper mode, stops the KRaft controllers, and then resets the znodes with `kstate migrate back`.
// The "migration flag" is zookeeper.metadata.migration.enable. A controller that becomes active
// without it may finalize the migration, which can't be undone.
//
// The status prints a verdict's reason after its short answer:
//
//	Go back:  no, it is finalized: there is no way back

// rollbackVerdict says whether it is safe to roll the migration back.
func (b *statusBuilder) rollbackVerdict() Verdict {
	if b.status.nodes.finalization != noFinalizationSeen {
		return b.rollbackVerdictAfterFinalizing()
	}
	if hasBegun := b.kraftOwnsController() || b.mayBe(Waiting); !hasBegun {
		return nothingToDoVerdict(b.whyNothingToRollBack())
	}
	return b.rollbackVerdictDuringMigration().withNote(b.status.lowEpochWarning())
}

// rollbackVerdictAfterFinalizing is the verdict once a controller has become active without
// the migration flag, and so has tried to finalize the migration.
func (b *statusBuilder) rollbackVerdictAfterFinalizing() Verdict {
	st := b.status
	switch st.nodes.finalization {
	case finalizationRecorded:
		return unsafeVerdict("it is finalized: there is no way back")
	case finalizationUnverified:
		return unknownVerdict("the migration may be finalized already. If so, there is no way back")
	default: // Kafka has declined to finalize
		steps := planner{b}.rollBack()
		reason := "the active controller does not keep ZooKeeper up to date. " + capitalize(steps.String())
		return unsafeVerdict(reason).withSteps(steps).withNote(st.lowEpochWarning())
	}
}

// rollbackVerdictDuringMigration is the verdict if a migration has begun, and no controller was seen to
// finalize it.
func (b *statusBuilder) rollbackVerdictDuringMigration() Verdict {
	if obstacle := b.lastingRollbackObstacle(); obstacle != "" {
		return unsafeVerdict(obstacle)
	}

	// The topics are about to be deleted, which outweighs the doubts below.
	if b.copySkipped() {
		verdict := safeVerdict("and you must, before the topics are deleted from ZooKeeper")
		return verdict.withSteps(planner{b}.rollBack())
	}

	// It may have been finalized by controllers that kstate can't see.
	if b.mayBe(Finalized) {
		return unknownVerdict("the migration may be finalized already. " + b.howToTellIfFinalized())
	}
	if obstacle := b.obstacleToLeavingKRaftMode(); obstacle != "" {
		return unsafeVerdict(obstacle)
	}

	steps := planner{b}.rollBack()
	if b.status.nextEpochIsTooLow() {
		return onlyWithKstateVerdict(steps.String()).withSteps(steps)
	}
	return safeVerdict(steps.String()).withSteps(steps)
}

// nextEpochIsTooLow reports whether, after a rollback by hand, the next controller would have a lower
// epoch than some partition state. That controller adds 1 to /controller_epoch.
func (st *Status) nextEpochIsTooLow() bool {
	return st.znodes.controllerEpoch < st.znodes.highestStateEpoch-1
}

// lowEpochWarning returns the verdict's note if the next controller's epoch would be too low, or else "".
func (st *Status) lowEpochWarning() string {
	if !st.nextEpochIsTooLow() {
		return ""
	}
	return fmt.Sprintf("do not delete the znodes by hand: "+
		"the next controller would have epoch %d, and could not change partitions of epoch %d (KAFKA-20488). "+
		"kstate migrate back raises the epoch first", st.znodes.controllerEpoch+1, st.znodes.highestStateEpoch)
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
	if obstacle := b.obstacleBesidesControllers(); obstacle != "" { // topics are gone, or brokers may be in KRaft mode
		return obstacle
	}
	if len(b.topicsWithLostID()) > 0 {
		return "the next controller would empty topics that have lost their id. kstate migrate back says what to do"
	}
	return ""
}

// obstacleToLeavingKRaftMode returns what keeps the brokers in KRaft mode from being restarted in ZooKeeper
// mode, where they depend on the KRaft controller to send them metadata. It returns "" if nothing does.
func (b *statusBuilder) obstacleToLeavingKRaftMode() string {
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

// howToTellIfFinalized returns a sentence on how to find out whether the migration is finalized. An
// active controller can show that, so it names the first thing that keeps kstate from reaching one.
func (b *statusBuilder) howToTellIfFinalized() string {
	st := b.status
	switch {
	case !st.nodes.brokersQueried:
		return "Pass --bootstrap-server to find out"
	case st.nodes.leaderless:
		return "That shows once a controller is active again"
	case st.Controllers.has(Controller.rejectsLogin):
		return st.loginAdvice()
	case b.Quorum.anyIsRunning():
		return "Ask again once a majority of the controllers answers"
	case len(b.brokers(KRaftMode)) > 0:
		return "That shows once the KRaft controllers answer"
	}
	return "It is not if no KRaft controller ever ran without the migration flag"
}

// whyNothingToRollBack describes a cluster in which no migration is under way, including what is
// left to do after a rollback.
func (b *statusBuilder) whyNothingToRollBack() string {
	if slices.Contains(b.status.Dangers, StateEpochAbove) {
		return "a broker is the controller, but its epoch is too low"
	}
	if flagged := b.brokers(HybridMode); len(flagged) > 0 {
		return "a broker is the controller, but the migration flag is on " + model.NameBrokers(flagged)
	}
	return "there is nothing to go back from"
}
