package migrate

import (
	"fmt"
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
	case b.status.nodes.finalization == finalizationUnverified:
		return unsafeVerdict("it may be finalized already")
	case b.status.nodes.finalization == finalizationBlocked:
		return unsafeVerdict("the active controller has declined to finalize it")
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
