package migrate

import (
	"fmt"
	"slices"
)

// This file chooses the step that `kstate migrate status` recommends to the operator. The wording of
// the steps is in next_text.go. The "migration flag" is zookeeper.metadata.migration.enable.

// noStep is returned if kstate can't recommend anything.
const noStep = ""

// Next returns the operator's next step, or "" if it is unclear. The first case that applies wins.
func (st *Status) Next() string {
	problems := st.Problems()
	has := func(d Danger) bool { return slices.Contains(problems, d) }

	switch {
	// The most serious dangers.
	case has(CopySkipped), has(LeftBehind):
		return noStep // the steps below may start more controllers, which would do harm
	case has(QuorumLost) && st.stall != stallForeignCluster:
		return st.restoreQuorumStep()
	case has(FlagMissing):
		return st.restoreFlagsStep()
	case has(Stalled), st.stall == stallInFinalizing:
		return st.stallStep()
	case has(MetadataUndelivered):
		return repairDeliveryStep

	// Failures that aren't dangers yet.
	case st.nodes.noKRaftNodeResponds:
		return rollBackOrStartStep
	case len(st.UnsyncedBrokers) > 0:
		return awaitMetadataStep(st.UnsyncedBrokers)

	// Anything else that keeps the migration from going on as usual.
	case len(problems) > 0:
		return noStep // the text of the danger says what to do
	case len(st.Controllers.misconfigured()) > 0:
		return repairLoginsStep(st.Controllers.misconfigured(), st.controllersDown())
	case !st.Known() && st.mayLackQuorum():
		return verifyQuorumStep(st.Controllers.where(Controller.silent))
	case st.nodes.finalization == finalizationUnverified:
		return fmt.Sprintf(verifyFinalizedStep, st.nextAfterFinalizing())
	case !st.Known():
		return noStep
	}
	return st.nextInPhase()
}

// nextInPhase returns the next step of a healthy migration whose phase is known.
func (st *Status) nextInPhase() string {
	switch st.Phases[0] {
	case NotBegun:
		return st.nextWithoutMigration()
	case Waiting:
		return st.nextWhileWaiting()
	case Claimed, Copying, WritingBack:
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
	flagged := st.Brokers(HybridMode)
	down := st.Brokers(Down)

	switch {
	case len(flagged) > 0 && len(down) > 0:
		return startWithoutFlagStep(down)
	case len(flagged) > 0:
		return st.restartWithoutFlagStep(flagged[0])
	case len(st.Controllers) > 0:
		return st.noControllerAnswersStep()
	case st.nodes.brokersQueried:
		return st.runCheckOrCleanUpStep()
	}
	return runCheckStep
}

func (st *Status) nextWhileWaiting() string {
	down := st.Brokers(Down)
	switch {
	case st.nodes.brokersQueried && len(st.Controllers) == 0:
		return passControllerFileStep
	case len(down) > 0:
		return startWithFlagStep(down)
	case len(st.WaitsFor) == 0:
		return awaitTakeoverStep
	}
	return fixWaitsForStep
}

func (st *Status) nextInDualWrite() string {
	// Nothing may be restarted while another node is down.
	if down := st.controllersDown(); len(down) > 0 {
		return completeQuorumStep(down)
	}
	if down := st.Brokers(Down); len(down) > 0 {
		return "start " + nameBrokers(down)
	}

	// The brokers are restarted one by one. While one is down, the others must learn of the new leaders.
	if remaining := st.zooKeeperBrokers(); len(remaining) > 0 {
		next := remaining[0]
		otherIsUnconfirmed := slices.ContainsFunc(st.UnconfirmedBrokers, func(id string) bool { return id != next })
		if otherIsUnconfirmed {
			return "before you restart a broker, " + st.confirmSyncAdvice(st.UnconfirmedBrokers)
		}
		return restartInKRaftModeStep(next)
	}

	// The migration is finalized by restarting the controllers without the migration flag.
	if !*st.Finalize.Safe {
		return noStep
	}
	if restarted := st.Controllers.where(Controller.lacksFlag); len(restarted) > 0 {
		return continueFinalizingStep(restarted)
	}
	return finalizeStep
}

func (st *Status) nextAfterFinalizing() string {
	flagged := st.Controllers.where(Controller.hasFlag)
	if len(flagged) == 0 {
		return switchZooKeeperOffStep
	}
	if down := st.controllersDown(); len(down) > 0 {
		return completeQuorumStep(down)
	}
	return removeLastFlagsStep(flagged)
}

// controllersDown returns the controllers that seem to be down. If no controller responds at all, it
// returns none, because this host may just have no route to them.
func (st *Status) controllersDown() Controllers {
	reachesSome := st.Controllers.has(func(c Controller) bool { return c.Contact != NoAnswer })
	if !reachesSome {
		return nil
	}
	return st.Controllers.where(Controller.silent)
}

// mayLackQuorum reports whether this host reaches some of the controllers, but not a majority.
func (st *Status) mayLackQuorum() bool {
	running := len(st.Controllers.where(Controller.runs))
	return running > 0 && 2*running <= len(st.Controllers)
}
