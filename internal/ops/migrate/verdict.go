package migrate

import (
	"kstate/internal/util/text"
	"kstate/model"
)

// A Verdict says whether it is safe to finalize a migration, or to roll it back. The status prints it
// as a short answer, followed by the reason:
//
//	Finalize: no, broker 2 still runs in ZooKeeper mode, and would be cut off
type Verdict struct {
	Safe    *bool  `json:"safe"` // nil if there is nothing to do
	Reason  string `json:"reason"`
	Unknown bool   `json:"unknown,omitempty"` // Safe is false only because kstate can't tell
	Note    string `json:"note,omitempty"`    // anything else to know before taking the step

	Steps Steps `json:"steps,omitempty"` // how a rollback goes on; if there are none, Status.Next comes first

	// onlyWithKstate means that Safe is false only because a rollback by hand, which deletes the znodes,
	// would do harm. `kstate migrate back` is safe.
	onlyWithKstate bool
}

func safeVerdict(reason string) Verdict { return Verdict{Safe: new(true), Reason: reason} }

func unsafeVerdict(reason string) Verdict { return Verdict{Safe: new(false), Reason: reason} }

func unknownVerdict(reason string) Verdict {
	return Verdict{Safe: new(false), Unknown: true, Reason: reason}
}

func onlyWithKstateVerdict(reason string) Verdict {
	return Verdict{Safe: new(false), onlyWithKstate: true, Reason: reason}
}

func nothingToDoVerdict(reason string) Verdict { return Verdict{Reason: reason} }

func (v Verdict) withNote(note string) Verdict {
	v.Note = note
	return v
}

func (v Verdict) withSteps(steps Steps) Verdict {
	v.Steps = steps
	return v
}

// finalizeVerdict says whether it is safe to finalize the migration. That requires it to be in dual-write
// mode, with every broker in KRaft mode.
func (b *statusBuilder) finalizeVerdict() Verdict {
	if why := b.whyNotInDualWrite(); why != "" {
		return unsafeVerdict(why)
	}
	if brokers := b.status.zooKeeperBrokers(); len(brokers) > 0 {
		return unsafeVerdict(text.Pluralf(len(brokers),
			"%s still runs in ZooKeeper mode, and would be cut off",
			"%s still run in ZooKeeper mode, and would be cut off", model.NameBrokers(brokers)))
	}
	if brokers := b.brokers(Down, unknownMode); len(brokers) > 0 {
		return unsafeVerdict("kstate cannot determine the mode of " + model.NameBrokers(brokers))
	}
	return safeVerdict("KRaft controllers are in charge, and every broker runs in KRaft mode")
}

// whyNotInDualWrite says why the migration isn't known to be in a working dual-write mode, in which the
// KRaft controllers have all the metadata and keep ZooKeeper up to date. It returns "" if it is.
func (b *statusBuilder) whyNotInDualWrite() string {
	st := b.status
	switch {
	// The migration may be past that phase.
	case b.is(Finalized):
		return "it is finalized already"
	case st.nodes.finalization == finalizationUnverified:
		return "it may be finalized already"

	// Something has gone wrong.
	case st.nodes.finalization == finalizationBlocked:
		return "the active controller has declined to finalize it"
	case b.copySkipped():
		return "nothing was copied from ZooKeeper: KRaft knows no topics"
	case st.nodes.leaderless:
		return "no KRaft controller is active"

	// Otherwise it depends on the phase.
	case b.is(DualWrite):
		return ""
	case b.mayBe(DualWrite):
		return "it is not known whether the copy is complete: no KRaft controller was seen to write to ZooKeeper"
	case !st.phaseIsClear():
		return "it is not known how far the migration is"
	}
	return st.PhaseText() // such as "the metadata is being copied to KRaft"
}
