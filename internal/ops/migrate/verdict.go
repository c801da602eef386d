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

func verdict(safe bool, format string, args ...any) Verdict {
	return Verdict{Safe: &safe, Reason: fmt.Sprintf(format, args...)}
}

func (j *statusBuilder) finalizeVerdict() Verdict {
	switch old := j.brokers(ZooKeeperMode, HybridMode); {
	case j.is(Finalized):
		return verdict(false, "it is finalized already")
	case j.copySkipped():
		return verdict(false, "nothing was copied from ZooKeeper: KRaft knows no topics")
	case j.status.leaderless:
		return verdict(false, "no KRaft controller is active")
	case !j.is(DualWrite) && j.mayBe(DualWrite):
		return verdict(false, "it is not known whether the copy is complete: no KRaft controller was seen to write to ZooKeeper")
	case len(j.status.phaseTexts()) > 1:
		return verdict(false, "it is not known how far the migration is")
	case !j.is(DualWrite):
		return verdict(false, "%s", j.status.PhaseText())
	case len(old) > 0:
		return verdict(false, "%s, and would be cut off", runsIn(old, "ZooKeeper"))
	case len(j.brokers(Down, unknownMode)) > 0:
		return verdict(false, "kstate cannot determine the mode of %s", nameBrokers(j.brokers(Down, unknownMode)))
	}
	return verdict(true, "KRaft controllers are in charge, and every broker runs in KRaft mode")
}

// runsIn is "broker 1 still runs in KRaft mode".
func runsIn(ids []string, mode string) string {
	if len(ids) == 1 {
		return nameBrokers(ids) + " still runs in " + mode + " mode"
	}
	return nameBrokers(ids) + " still run in " + mode + " mode"
}

// rollbackVerdict is the verdict on the way back, with the note on the epochs.
func (j *statusBuilder) rollbackVerdict() Verdict {
	v := j.baseRollbackVerdict()
	if v.Safe == nil || j.is(Finalized) || j.status.highestStateEpoch-1 <= j.status.controllerEpoch {
		return v
	}
	v.Note = fmt.Sprintf("do not delete the znodes by hand: the next controller would have epoch %d, and could not change partitions of epoch %d (KAFKA-20488). kstate migrate back raises the epoch first",
		j.status.controllerEpoch+1, j.status.highestStateEpoch)
	if *v.Safe && !j.copySkipped() {
		v.Safe, v.onlyWithKstate = new(false), true
	}
	return v
}

func (j *statusBuilder) baseRollbackVerdict() Verdict {
	switch {
	case j.is(Finalized):
		return verdict(false, "it is finalized: there is no way back")
	case !j.byKRaft && !j.mayBe(Waiting) && slices.Contains(j.status.Dangers, EpochAbove):
		return Verdict{Reason: "you are back, but the controller's epoch is too low: run kstate migrate back"}
	case !j.byKRaft && !j.mayBe(Waiting) && len(j.brokers(HybridMode)) > 0:
		return Verdict{Reason: "you are back, but the migration flag is still on " + nameBrokers(j.brokers(HybridMode))}
	case !j.byKRaft && !j.mayBe(Waiting):
		return Verdict{Reason: "there is nothing to go back from"}
	case j.status.stall == otherCluster:
		return verdict(false, "stop no controller before you know which cluster it serves: its cluster id is not that of ZooKeeper")
	case j.deniedPath != "":
		return verdict(false, "permission denied on %s, which the rollback needs", j.deniedPath)
	}
	if why := j.rollbackObstacle(); why != "" {
		return verdict(false, "%s", why)
	}
	if lost := j.topicsWithLostID(); len(lost) > 0 {
		return verdict(false, "the next controller would empty topics that have lost their id. kstate migrate back says what to do")
	}
	switch kraft := j.brokers(KRaftMode); {
	case j.copySkipped():
		return verdict(true, "stop the KRaft controllers at once, before they delete the topics from ZooKeeper. Then run kstate migrate back")
	case j.mayBe(Finalized):
		return j.unknownRollbackVerdict()
	case len(kraft) > 0 && j.Quorum.runs() && j.Quorum.Leader == nil && !j.dualWriting:
		return verdict(false, "not before a KRaft controller is seen to be active: a broker that is restarted waits for one")
	case len(kraft) > 0 && (j.Quorum.runs() && !j.dualWriting || len(j.status.NotTold) > 0):
		return verdict(false, "not while brokers in ZooKeeper mode get nothing from the KRaft controller: a broker that you restart in that mode would know no partition")
	case j.byKRaft && j.status.Controllers.has(Controller.lacksFlag):
		return verdict(true, "but first %s: the next failover may finalize the migration", j.status.restoreFlagsStep())
	case len(kraft) > 0:
		return verdict(true, "%s%s", j.hiddenFlags(), j.restartInZooKeeperMode(kraft))
	case slices.Equal(j.status.Dangers, []Danger{LeftBehind}):
		return verdict(true, "stop all KRaft controllers, then run kstate migrate back --clean")
	}
	if down := j.brokers(Down); j.byKRaft && j.dualWriting && len(down) > 0 {
		return verdict(true, "but first start %s in ZooKeeper mode, with the migration flag", nameBrokers(down))
	}
	if j.LacksLogin {
		return verdict(true, "but only with the brokers' ZooKeeper login, which kstate lacks: pass --jaas or their certificate, and ask again")
	}
	return verdict(true, "stop the KRaft controllers, then run kstate migrate back")
}

// hiddenFlags is the first step back for controllers that do not even tell their flag, as with a certificate that they
// refuse; or empty.
func (j *statusBuilder) hiddenFlags() string {
	hiding := j.status.Controllers.where(func(c Controller) bool { return c.refuses() && c.Flag == nil && !c.Active })
	if len(hiding) == 0 {
		return ""
	}
	return "but first make sure that " + hiding.String() + hiding.inflect(" has", " have") + " the migration flag, which kstate cannot see. Then "
}

// restartInZooKeeperMode is the first step back for brokers in KRaft mode.
func (j *statusBuilder) restartInZooKeeperMode(brokers []string) string {
	text := "restart " + nameBrokers(brokers) + " in ZooKeeper mode first, with the migration flag"
	if len(brokers) > 1 {
		text += ", one at a time"
	}
	if !j.dualWriting && !j.Quorum.runs() {
		text += ". Before that, see that the KRaft controllers run: a broker that is restarted waits for them"
	}
	return text
}

// unknownRollbackVerdict is the verdict while nothing proves that the migration is not finalized.
func (j *statusBuilder) unknownRollbackVerdict() Verdict {
	var advice string
	switch {
	case j.Nodes == nil:
		advice = "Pass --bootstrap-server to find out"
	case j.status.leaderless:
		advice = "That shows once a controller is active again"
	case j.status.Controllers.has(Controller.refuses):
		advice = j.status.loginAdvice()
	case j.Quorum.runs():
		advice = "Ask again once a majority of the controllers answers"
	case len(j.brokers(KRaftMode)) > 0:
		advice = "Start the KRaft controllers as they ran last, or ask from a host that reaches them"
	default:
		advice = "If you have stopped the KRaft controllers, and none ever ran without the migration flag, run kstate migrate back"
	}
	v := verdict(false, "the migration may be finalized already. %s", advice)
	v.Unknown = true
	return v
}
