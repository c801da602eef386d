package migrate

import (
	"fmt"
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

// unverifiedPhaseText describes the phase if kstate can't verify that the migration is finalized.
const unverifiedPhaseText = "the migration may be finalized: the active controller has no migration flag"

// PhaseText describes the migration's current phase for the user. If several phases are possible, it
// lists them:
//
//	either the metadata is being copied to KRaft; or the migration is finalized
func (st *Status) PhaseText() string {
	if abnormal := st.abnormalStateText(); abnormal != "" {
		return abnormal
	}

	descriptions := st.describePossiblePhases()
	switch {
	case len(st.UnsyncedBrokers) > 0:
		// For example, "..., but broker 2 does not hear from the KRaft controller".
		return fmt.Sprintf("%s, but %s", descriptions[0], st.unsyncedBrokersText())
	case len(descriptions) > 1:
		return "either " + strings.Join(descriptions, "; or ")
	case st.Is(Waiting) && !st.Controllers.has(Controller.isRunning):
		return "the new controllers wait until all brokers are ready, if they are still running"
	}
	return descriptions[0]
}

// abnormalStateText describes a state in which the phase's usual description would mislead. It returns
// "" if the migration is in no such state.
func (st *Status) abnormalStateText() string {
	if st.nodes.leaderless {
		return "the KRaft controllers have lost their quorum: none is active"
	}

	// A controller that becomes active without the migration flag (zookeeper.metadata.migration.enable)
	// tries to finalize the migration. Only the metadata log shows whether it succeeded.
	switch st.nodes.finalization {
	case finalizationUnverified:
		return unverifiedPhaseText
	case finalizationBlocked:
		return "the migration is not finalized, although the active controller has no migration flag"
	}

	if slices.Contains(st.Dangers, Stalled) {
		return "the migration does not advance"
	}
	if st.nodes.noKRaftNodeResponds {
		return "no KRaft controller answers, and ZooKeeper is no longer updated"
	}
	return ""
}

// describePossiblePhases returns the descriptions of the possible phases without duplicates, since
// NotBegun and RolledBack share one.
func (st *Status) describePossiblePhases() (descriptions []string) {
	for _, phase := range st.Phases {
		if description := phaseDescriptions[phase]; !slices.Contains(descriptions, description) {
			descriptions = append(descriptions, description)
		}
	}
	return descriptions
}
