package migrate

import (
	"fmt"
	"slices"
)

// A Verdict says whether a migration step is safe. Safe is nil if there is nothing to do.
type Verdict struct {
	Safe    *bool  `json:"safe"`
	Reason  string `json:"reason"`
	Unknown bool   `json:"unknown,omitempty"` // Safe is false only because kstate can't tell
	Note    string `json:"note,omitempty"`    // anything else to know before taking the step

	onlyWithKstate bool // Safe is false only because deleting the znodes by hand would do harm
}

func safeVerdict(format string, args ...any) Verdict {
	return Verdict{Safe: new(true), Reason: fmt.Sprintf(format, args...)}
}

func unsafeVerdict(format string, args ...any) Verdict {
	return Verdict{Safe: new(false), Reason: fmt.Sprintf(format, args...)}
}

// finalizeVerdict says whether it is safe to finalize the migration.
func (b *statusBuilder) finalizeVerdict() Verdict {
	inZooKeeperMode := b.status.zooKeeperBrokers()
	inUnknownMode := b.brokers(Down, unknownMode)

	switch {
	case b.is(Finalized):
		return unsafeVerdict("it is finalized already")
	case b.copySkipped():
		return unsafeVerdict("nothing was copied from ZooKeeper: KRaft knows no topics")
	case b.status.nodes.leaderless:
		return unsafeVerdict("no KRaft controller is active")
	case !b.is(DualWrite) && b.mayBe(DualWrite):
		return unsafeVerdict("it is not known whether the copy is complete: no KRaft controller was seen to write to ZooKeeper")
	case len(b.status.describePossiblePhases()) > 1:
		return unsafeVerdict("it is not known how far the migration is")
	case !b.is(DualWrite):
		return unsafeVerdict("%s", b.status.PhaseText())
	case len(inZooKeeperMode) > 0:
		return unsafeVerdict("%s, and would be cut off", runsIn(inZooKeeperMode, "ZooKeeper"))
	case len(inUnknownMode) > 0:
		return unsafeVerdict("kstate cannot determine the mode of %s", nameBrokers(inUnknownMode))
	}
	return safeVerdict("KRaft controllers are in charge, and every broker runs in KRaft mode")
}

// runsIn returns a clause such as "broker 1 still runs in KRaft mode".
func runsIn(ids []string, mode string) string {
	if len(ids) == 1 {
		return nameBrokers(ids) + " still runs in " + mode + " mode"
	}
	return nameBrokers(ids) + " still run in " + mode + " mode"
}

// rollbackVerdict says whether it is safe to roll the migration back. It adds a warning if a
// rollback by hand would leave the next controller with too low an epoch.
func (b *statusBuilder) rollbackVerdict() Verdict {
	v := b.baseRollbackVerdict()
	epochSuffices := b.status.znodes.highestStateEpoch-1 <= b.status.znodes.controllerEpoch // the next controller adds 1
	if v.Safe == nil || b.is(Finalized) || epochSuffices {
		return v
	}

	v.Note = fmt.Sprintf("do not delete the znodes by hand: the next controller would have epoch %d, and could not change partitions of epoch %d (KAFKA-20488). kstate migrate back raises the epoch first",
		b.status.znodes.controllerEpoch+1, b.status.znodes.highestStateEpoch)
	if *v.Safe && !b.copySkipped() {
		v.Safe = new(false)
		v.onlyWithKstate = true
	}
	return v
}

// baseRollbackVerdict is rollbackVerdict without the warning about the epoch.
func (b *statusBuilder) baseRollbackVerdict() Verdict {
	if b.is(Finalized) {
		return unsafeVerdict("it is finalized: there is no way back")
	}
	if !b.kraftOwnsController() && !b.mayBe(Waiting) {
		return Verdict{Reason: b.whyNothingToRollBack()}
	}

	// These obstacles remain even if the KRaft controllers are stopped.
	if b.status.stall == stallForeignCluster {
		return unsafeVerdict("stop no controller before you know which cluster it serves: its cluster id is not that of ZooKeeper")
	}
	if b.deniedPath != "" {
		return unsafeVerdict("permission denied on %s, which the rollback needs", b.deniedPath)
	}
	if why := b.rollbackObstacle(); why != "" {
		return unsafeVerdict("%s", why)
	}
	if len(b.topicsWithLostID()) > 0 {
		return unsafeVerdict("the next controller would empty topics that have lost their id. kstate migrate back says what to do")
	}

	if b.copySkipped() {
		return safeVerdict("stop the KRaft controllers at once, before they delete the topics from ZooKeeper. Then run kstate migrate back")
	}
	if b.mayBe(Finalized) {
		return b.unknownRollbackVerdict()
	}

	// Brokers in KRaft mode must be restarted in ZooKeeper mode, where they depend on the KRaft
	// controller for their metadata.
	if len(b.brokers(KRaftMode)) > 0 {
		runsWithoutWriting := b.Quorum.runs() && !b.dualWriting
		if runsWithoutWriting && b.Quorum.Leader == nil {
			return unsafeVerdict("not before a KRaft controller is seen to be active: a broker that is restarted waits for one")
		}
		if runsWithoutWriting || len(b.status.UnsyncedBrokers) > 0 {
			return unsafeVerdict("not while brokers in ZooKeeper mode get nothing from the KRaft controller: a broker that you restart in that mode would know no partition")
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
		return safeVerdict("but only with the brokers' ZooKeeper login, which kstate lacks: pass --jaas or their certificate, and ask again")
	}
	return safeVerdict("stop the KRaft controllers, then run kstate migrate back")
}

// checkHiddenFlagsAdvice returns the advice to check the migration flag of controllers that don't reveal it,
// as happens if they reject kstate's certificate. It returns "" if there are none.
func (b *statusBuilder) checkHiddenFlagsAdvice() string {
	hiding := b.status.Controllers.where(func(c Controller) bool { return c.refuses() && c.Flag == nil && !c.Active })
	if len(hiding) == 0 {
		return ""
	}
	return "but first make sure that " + hiding.String() + hiding.inflect(" has", " have") + " the migration flag, which kstate cannot see. Then "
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
