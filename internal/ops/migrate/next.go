package migrate

import (
	"slices"
)

// This file chooses the step that `kstate migrate status` recommends to the operator. The steps that
// repair a failure are worded in next_text.go, and those of a healthy migration are in next_in_phase.go.
//
// The "migration flag" is zookeeper.metadata.migration.enable.

// noStep is returned if kstate can't recommend anything.
const noStep = ""

// Next returns the operator's next step, or "" if it is unclear.
func (st *Status) Next() string {
	dangers := st.Problems() // only those that need action
	has := func(d Danger) bool { return slices.Contains(dangers, d) }

	// The most serious dangers come first.
	switch {
	case has(CopySkipped), has(MigrationLeftBehind):
		// /migration is left from an earlier migration, so KRaft controllers would delete all topics.
		// The steps below may start more of them.
		return noStep
	case has(QuorumLost) && st.stall != stallForeignCluster: // another cluster's quorum isn't worth restoring
		return st.restoreQuorumStep()
	case has(FlagMissing):
		return st.restoreFlagsStep()
	case has(Stalled), st.stall == stallInFinalizing: // a refusal to finalize needs no second check
		return st.stallStep()
	case has(MetadataUndelivered):
		return repairDeliveryStep
	}

	// These failures aren't dangers yet.
	if st.nodes.noKRaftNodeResponds {
		return rollBackOrStartStep
	}
	if len(st.UnsyncedBrokers) > 0 {
		return awaitMetadataStep(st.UnsyncedBrokers)
	}

	if len(dangers) > 0 {
		return noStep // the text of any other danger says what to do
	}
	return st.nextWithoutDanger()
}

// nextWithoutDanger returns the next step if no danger is known. Doubts about the controllers must be
// settled before the migration goes on.
func (st *Status) nextWithoutDanger() string {
	rejectingLogin := st.Controllers.misconfigured()
	uncertain := !st.Known() // several phases are possible, or some information is missing

	switch {
	case len(rejectingLogin) > 0:
		return repairLoginsStep(rejectingLogin, st.controllersDown())
	case uncertain && st.reachesOnlyMinority():
		return verifyQuorumStep(st.Controllers.where(Controller.isUnresponsive))
	case st.nodes.finalization == finalizationUnverified:
		return verifyFinalizedStep(st.nextAfterFinalizing())
	case uncertain:
		return noStep
	}
	return st.nextInPhase(st.Phases[0])
}

// controllersDown returns the controllers that seem to be down. If no controller responds at all, it
// returns none, because this host may just have no route to them.
func (st *Status) controllersDown() Controllers {
	reachesSome := st.Controllers.has(func(c Controller) bool { return c.Contact != NoAnswer })
	if !reachesSome {
		return nil
	}
	return st.Controllers.where(Controller.isUnresponsive)
}

// reachesOnlyMinority reports whether this host reaches some of the controllers, but not a majority.
func (st *Status) reachesOnlyMinority() bool {
	running := len(st.Controllers.where(Controller.isRunning))
	majority := len(st.Controllers)/2 + 1
	return running > 0 && running < majority
}
