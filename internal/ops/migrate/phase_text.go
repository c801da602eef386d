package migrate

import (
	"slices"
	"strings"
)

// phaseDescriptions says what each phase means.
var phaseDescriptions = map[Phase]string{
	NotBegun:    "no migration is under way",
	Waiting:     "the new controllers wait until all brokers are ready",
	Claimed:     "a KRaft controller is taking over",
	Copying:     "the metadata is being copied to KRaft",
	WritingBack: "the copy is being written back to ZooKeeper",
	DualWrite:   "KRaft controllers are in charge, and keep ZooKeeper up to date",
	Finalized:   "the migration is finalized",
	RolledBack:  "no migration is under way",
}

// PhaseText describes the migration's current phase, or its possible phases, for the user.
func (st *Status) PhaseText() string {
	if st.nodes.leaderless {
		return "the KRaft controllers have lost their quorum: none is active"
	}

	texts := st.describePossiblePhases()
	switch {
	case st.nodes.finalization == finalizationUnverified:
		return unverifiedPhaseText
	case st.nodes.finalization == finalizationBlocked:
		return "the migration is not finalized, although the active controller has no migration flag"
	case slices.Contains(st.Dangers, Stalled):
		return "the migration does not advance"
	case st.nodes.noKRaftNodeResponds:
		return "no KRaft controller answers, and ZooKeeper is no longer updated"
	case len(st.UnsyncedBrokers) > 0:
		return texts[0] + ", but " + st.unsyncedBrokersText()
	case len(texts) > 1:
		return "either " + strings.Join(texts, "; or ")
	case st.Is(Waiting) && !st.Controllers.has(Controller.runs):
		return texts[0] + ", if they are still running"
	}
	return texts[0]
}

// describePossiblePhases returns the distinct descriptions of the possible phases. Two phases may
// share one.
func (st *Status) describePossiblePhases() (texts []string) {
	for _, p := range st.Phases {
		if !slices.Contains(texts, phaseDescriptions[p]) {
			texts = append(texts, phaseDescriptions[p])
		}
	}
	return texts
}
