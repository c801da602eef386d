package migrate

import (
	"fmt"
	"slices"
)

// This file chooses the step that `kstate migrate status` recommends to the operator. The constants and
// functions whose names end in Step hold the wording; most are in next_text.go.
//
// The "migration flag" is zookeeper.metadata.migration.enable. A broker is in HybridMode if it has that
// flag, but still runs in ZooKeeper mode.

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

// verifyFinalizedStep is the next step if kstate can't verify that the migration is finalized. Its
// argument is the step after that. 3 stands for POST_MIGRATION; see stateFinalized.
const verifyFinalizedStep = "check that the active controller's metric ZkMigrationState is 3, which means finalized. If it is not, its server.log says why. If it is, %s"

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
		// The operator is to check that the migration is finalized and, if so, to go on from there.
		return fmt.Sprintf(verifyFinalizedStep, st.nextAfterFinalizing())
	case uncertain:
		return noStep
	}
	return st.nextInPhase(st.Phases[0])
}

// nextInPhase returns the next step of a healthy migration in the given phase.
func (st *Status) nextInPhase(phase Phase) string {
	switch phase {
	case NotBegun:
		return st.nextWithoutMigration()
	case Waiting:
		return st.nextWhileWaiting()
	case Claimed, Copying, WritingBack: // from the takeover until dual-write mode begins
		return awaitCopyStep
	case DualWrite:
		return st.nextInDualWrite()
	case Finalized:
		return st.nextAfterFinalizing()
	}
	return noStep
}

// nextWithoutMigration returns the next step if ZooKeeper shows no migration. That includes the last
// steps of a rollback, of which ZooKeeper has no trace.
func (st *Status) nextWithoutMigration() string {
	withFlag := st.Brokers(HybridMode) // after a rollback, these must lose the flag one by one
	down := st.Brokers(Down)

	switch {
	case len(withFlag) > 0 && len(down) > 0:
		return startWithoutFlagStep(down)
	case len(withFlag) > 0:
		return st.restartWithoutFlagStep(withFlag[0])
	case len(st.Controllers) > 0: // they are configured, but none has begun a migration
		return st.noControllerAnswersStep()
	case st.nodes.brokersQueried:
		return st.runCheckOrCleanUpStep()
	}
	return runCheckStep
}

// nextWhileWaiting returns the next step while the KRaft controllers wait for all brokers to be ready.
func (st *Status) nextWhileWaiting() string {
	down := st.Brokers(Down)
	switch {
	case st.nodes.brokersQueried && len(st.Controllers) == 0: // no broker names the controllers yet
		return passControllerFileStep
	case len(down) > 0:
		return startWithFlagStep(down)
	case len(st.WaitsFor) > 0:
		return fixWaitsForStep
	}
	return awaitTakeoverStep
}

// nextInDualWrite returns the next step while the KRaft controller keeps ZooKeeper up to date.
func (st *Status) nextInDualWrite() string {
	// Nothing may be restarted while another node is down.
	if down := st.controllersDown(); len(down) > 0 {
		return ensureControllersRunStep(down)
	}
	if down := st.Brokers(Down); len(down) > 0 {
		return startBrokersStep(down)
	}

	// The brokers are restarted one by one. While one is down, the others must learn of the new leaders,
	// so the controller must be known to reach them.
	if remaining := st.zooKeeperBrokers(); len(remaining) > 0 {
		next := remaining[0]
		if slices.ContainsFunc(st.UnconfirmedBrokers, func(id string) bool { return id != next }) {
			return st.confirmSyncStep()
		}
		return restartInKRaftModeStep(next)
	}

	// The migration is finalized by restarting the controllers without the migration flag.
	if !*st.Finalize.Safe {
		return noStep
	}
	if restarted := st.Controllers.where(Controller.lacksMigrationFlag); len(restarted) > 0 {
		return continueFinalizingStep(restarted)
	}
	return finalizeStep
}

// nextAfterFinalizing returns the next step towards switching ZooKeeper off.
func (st *Status) nextAfterFinalizing() string {
	withFlag := st.Controllers.where(Controller.hasMigrationFlag)
	if len(withFlag) == 0 {
		return switchZooKeeperOffStep
	}
	if down := st.controllersDown(); len(down) > 0 {
		return ensureControllersRunStep(down)
	}
	return removeLastFlagsStep(withFlag)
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
