package migrate

import (
	"fmt"
	"slices"
)

// This file decides whether a migration can be rolled back, for the line "Go back" of the status. A
// rollback restarts the KRaft brokers in ZooKeeper mode, stops the KRaft controllers, and then resets
// the znodes with `kstate migrate back`.

// rollbackVerdict says whether it is safe to roll the migration back. It adds a warning if a
// rollback by hand would leave the next controller with too low an epoch.
func (b *statusBuilder) rollbackVerdict() Verdict {
	v := b.baseRollbackVerdict()
	znodes := b.status.znodes
	epochSuffices := znodes.highestStateEpoch-1 <= znodes.controllerEpoch // the next controller adds 1
	nothingToRollBack := v.Safe == nil
	if nothingToRollBack || b.status.seemsFinalized() || epochSuffices {
		return v
	}

	v.Note = fmt.Sprintf(epochTooLowNote, znodes.controllerEpoch+1, znodes.highestStateEpoch)
	if *v.Safe && !b.copySkipped() {
		v.Safe = new(false)
		v.onlyWithKstate = true
	}
	return v
}

// baseRollbackVerdict is rollbackVerdict without the warning about the epoch.
func (b *statusBuilder) baseRollbackVerdict() Verdict {
	switch b.status.nodes.finalization {
	case finalizationRecorded:
		return unsafeVerdict("it is finalized: there is no way back")
	case finalizationUnverified:
		return b.unknownRollbackVerdict()
	case finalizationBlocked:
		return unsafeVerdict(blockedRollbackReason, b.status.restoreFlagsStep())
	}
	if !b.kraftOwnsController() && !b.mayBe(Waiting) {
		return Verdict{Reason: b.whyNothingToRollBack()}
	}

	// These obstacles remain even if the KRaft controllers are stopped.
	if b.status.stall == stallForeignCluster {
		return unsafeVerdict(foreignClusterReason)
	}
	if b.deniedPath != "" {
		return unsafeVerdict("permission denied on %s, which the rollback needs", b.deniedPath)
	}
	if why := b.rollbackObstacle(); why != "" {
		return unsafeVerdict("%s", why)
	}
	if len(b.topicsWithLostID()) > 0 {
		return unsafeVerdict(lostTopicIDsReason)
	}

	if b.copySkipped() {
		return safeVerdict(copySkippedReason)
	}
	if b.mayBe(Finalized) {
		return b.unknownRollbackVerdict()
	}

	// Brokers in KRaft mode must be restarted in ZooKeeper mode, where they depend on the KRaft
	// controller for their metadata.
	if len(b.brokers(KRaftMode)) > 0 {
		runsWithoutWriting := b.Quorum.runs() && !b.dualWriting
		if runsWithoutWriting && b.Quorum.Leader == nil {
			return unsafeVerdict(noActiveControllerReason)
		}
		if runsWithoutWriting || len(b.status.UnsyncedBrokers) > 0 {
			return unsafeVerdict(metadataUndeliveredReason)
		}
	}
	return b.safeRollbackVerdict()
}

// whyNothingToRollBack describes a cluster in which no migration is under way, including what is
// left to do after a rollback.
func (b *statusBuilder) whyNothingToRollBack() string {
	if slices.Contains(b.status.Dangers, EpochAbove) {
		return "you are back, but the controller's epoch is too low: run kstate migrate back"
	}
	if flagged := b.brokers(HybridMode); len(flagged) > 0 {
		return "you are back, but the migration flag is still on " + nameBrokers(flagged)
	}
	return "there is nothing to go back from"
}

// safeRollbackVerdict returns the verdict for a rollback that is possible, with its first step.
func (b *statusBuilder) safeRollbackVerdict() Verdict {
	inKRaftMode := b.brokers(KRaftMode)
	down := b.brokers(Down)

	switch {
	case b.kraftOwnsController() && b.status.Controllers.has(Controller.lacksFlag):
		return safeVerdict("but first %s: the next failover may finalize the migration", b.status.restoreFlagsStep())
	case len(inKRaftMode) > 0:
		return safeVerdict("%s%s", b.checkHiddenFlagsAdvice(), b.restartInZooKeeperMode(inKRaftMode))
	case slices.Equal(b.status.Dangers, []Danger{LeftBehind}):
		return safeVerdict("stop all KRaft controllers, then run kstate migrate back --clean")
	case b.dualWriting && len(down) > 0:
		return safeVerdict("but first start %s in ZooKeeper mode, with the migration flag", nameBrokers(down))
	case b.LacksLogin:
		return safeVerdict(lacksLoginReason)
	case !b.status.nodes.brokersQueried:
		return safeVerdict("stop the KRaft controllers, then run kstate migrate back with --bootstrap-server")
	}
	return safeVerdict("stop the KRaft controllers, then run kstate migrate back")
}

// checkHiddenFlagsAdvice returns the advice to check the migration flag of controllers that don't
// reveal it, as happens if they reject kstate's certificate. It returns "" if there are none.
func (b *statusBuilder) checkHiddenFlagsAdvice() string {
	hidesFlag := func(c Controller) bool { return c.refuses() && c.Flag == nil && !c.Active }
	hiding := b.status.Controllers.where(hidesFlag)
	if len(hiding) == 0 {
		return ""
	}
	return fmt.Sprintf("but first make sure that %s %s the migration flag, which kstate cannot see. Then ",
		hiding, hiding.inflect("has", "have"))
}

// restartInZooKeeperMode returns the first step of a rollback for brokers in KRaft mode.
func (b *statusBuilder) restartInZooKeeperMode(brokers []string) string {
	text := "restart " + nameBrokers(brokers) + " in ZooKeeper mode first, with the migration flag"
	if len(brokers) > 1 {
		text += ", one at a time"
	}
	if !b.dualWriting && !b.Quorum.runs() {
		text += ". Before that, see that the KRaft controllers run: a broker that is restarted waits for them"
	}
	return text
}

// unknownRollbackVerdict returns the verdict for a migration that may be finalized already, with
// advice on how to find out.
func (b *statusBuilder) unknownRollbackVerdict() Verdict {
	var advice string
	switch {
	case b.status.nodes.finalization == finalizationUnverified:
		advice = unverifiedRollbackAdvice
	case !b.status.nodes.brokersQueried:
		advice = "Pass --bootstrap-server to find out"
	case b.status.nodes.leaderless:
		advice = "That shows once a controller is active again"
	case b.status.Controllers.has(Controller.refuses):
		advice = b.status.loginAdvice()
	case b.Quorum.runs():
		advice = "Ask again once a majority of the controllers answers"
	case len(b.brokers(KRaftMode)) > 0:
		advice = "Start the KRaft controllers as they ran last, or ask from a host that reaches them"
	default:
		advice = "If you have stopped the KRaft controllers, and none ever ran without the migration flag, run kstate migrate back"
	}

	v := unsafeVerdict("the migration may be finalized already. %s", advice)
	v.Unknown = true
	return v
}

// The longer reasons for a verdict on a rollback.
const (
	epochTooLowNote = "do not delete the znodes by hand: " +
		"the next controller would have epoch %d, and could not change partitions of epoch %d (KAFKA-20488). " +
		"kstate migrate back raises the epoch first"
	foreignClusterReason = "stop no controller before you know which cluster it serves: " +
		"its cluster id is not that of ZooKeeper"
	lostTopicIDsReason = "the next controller would empty topics that have lost their id. " +
		"kstate migrate back says what to do"
	copySkippedReason = "stop the KRaft controllers at once, before they delete the topics from ZooKeeper. " +
		"Then run kstate migrate back"
	noActiveControllerReason = "not before a KRaft controller is seen to be active: " +
		"a broker that is restarted waits for one"
	metadataUndeliveredReason = "not while brokers in ZooKeeper mode get nothing from the KRaft controller: " +
		"a broker that you restart in that mode would know no partition"
	lacksLoginReason = "but only with the brokers' ZooKeeper login, which kstate lacks: " +
		"pass --jaas or their certificate, and ask again"
)
