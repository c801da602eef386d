package migrate

import (
	"fmt"
	"strconv"

	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/model/znode"
)

// Back determines whether the observed migration can be rolled back. It returns the facts that
// admin.Planner.TakeBack needs to plan the rollback.
func Back(seen Observation) admin.Migration {
	b := buildStatus(seen)
	facts := admin.Migration{
		HighestEpoch:    max(b.status.znodes.highestStateEpoch, b.kraftOwner.KRaftEpoch),
		UnreadablePath:  b.deniedPath,
		TopicsWithoutID: b.topicsWithLostID(),
		Obstacle:        b.whyNotRollBackNow(),
	}
	if b.migration != nil {
		facts.HighestEpoch = max(facts.HighestEpoch, b.migration.KRaftControllerEpoch)
	}

	if b.mayBe(Finalized) {
		facts.Warnings = append(facts.Warnings, mayBeFinalizedWarning)
	}
	if controllers := b.status.Controllers; len(controllers) == 0 {
		facts.Unverified = b.whyUnverified()
		facts.Warnings = append(facts.Warnings, unknownControllersWarning)
	} else {
		facts.Warnings = append(facts.Warnings, fmt.Sprintf(silentControllersWarning, controllers))
	}
	if down := b.brokers(Down); len(down) > 0 {
		facts.Warnings = append(facts.Warnings, nameBrokers(down)+" did not answer: start it in ZooKeeper mode only")
	}
	return facts
}

// whyNotRollBackNow returns the reason why kstate must not roll back the znodes yet, or "" if it may.
func (b *statusBuilder) whyNotRollBackNow() string {
	controllerRuns := b.Cluster.Config().DualWrite || b.Quorum.runs()
	inKRaftMode := b.brokers(KRaftMode)

	switch {
	case b.is(Finalized):
		return "the migration is finalized: there is no way back"
	case b.status.nodes.finalization != noFinalizationSeen: // stopping the controllers would lose changes
		return b.baseRollbackVerdict().Reason
	case b.status.stall == stallForeignCluster:
		return b.status.Controllers.mismatch(b.status.znodes.clusterID) + ". kstate migrate status says what to check"
	case controllerRuns && len(inKRaftMode) > 0:
		return fmt.Sprintf(kraftNodesRunReason, runsIn(inKRaftMode, "KRaft"))
	case controllerRuns:
		return controllerRunsReason + stillRunning(b.status.Controllers)
	case len(inKRaftMode) > 0:
		return fmt.Sprintf(kraftBrokersRunReason, nameBrokers(inKRaftMode))
	}
	return b.rollbackObstacle()
}

// whyUnverified says what kstate needs to check the KRaft controllers, whose addresses it doesn't know.
// It returns "" if a running controller could do no harm.
func (b *statusBuilder) whyUnverified() string {
	if !b.status.nodes.brokersQueried {
		return unverifiedReason + "Pass --bootstrap-server"
	}

	// After a rollback by hand, the brokers no longer name the controllers. But a KRaft controller takes
	// over only once every broker has the migration flag.
	brokerHoldsItBack := len(b.brokers(ZooKeeperMode)) > 0
	if brokerHoldsItBack && !b.kraftOwnsController() {
		return ""
	}
	return unverifiedReason + "The brokers at --bootstrap-server don't show " + votersSetting +
		", so pass a controller's file with --properties"
}

// stillRunning returns a remark such as " (controller 3000 is up)", or "" if none is known to run.
func stillRunning(all Controllers) string {
	running := all.where(Controller.runs)
	if len(running) == 0 {
		return ""
	}
	return " (" + running.String() + running.inflect(" is", " are") + " up)"
}

// rollbackObstacle returns what would prevent a rollback even if no KRaft controller were running,
// or "" if nothing would.
func (b *statusBuilder) rollbackObstacle() string {
	if b.copySkipped() && (b.is(DualWrite) || b.LostTopics > 0) {
		return "the topics are gone from ZooKeeper: restore them first"
	}
	unregistered := b.unregistered()
	if b.kraftOwnsController() && !b.status.nodes.brokersQueried && len(unregistered) > 0 {
		return fmt.Sprintf(unregisteredReason, nameBrokers(unregistered))
	}
	return ""
}

// topicsWithLostID returns the topics that had an ID and no longer have one.
func (b *statusBuilder) topicsWithLostID() []string {
	// An old cluster may never have had topic IDs. It did if any topic has one, or if a KRaft
	// controller is or was in charge, because that needs them.
	clusterHadIDs := b.kraftOwnsController() || b.status.znodes.highestStateEpoch > b.status.znodes.controllerEpoch

	var withoutID []string
	for t := range b.Cluster.View().Topics() {
		if t.Unreadable != "" || b.Cluster.Lookup(znode.DeleteTopicPath(t.Name)).Exists {
			continue
		}
		if t.ID.IsZero() {
			withoutID = append(withoutID, t.Name)
		} else {
			clusterHadIDs = true
		}
	}

	if !clusterHadIDs {
		return nil
	}
	return withoutID
}

// unregistered returns the brokers that have replicas but aren't registered in ZooKeeper. It leaves
// out those that are only the target of a reassignment (see setModes).
func (b *statusBuilder) unregistered() []string {
	var out []string
	for _, id := range rules.OfCluster(b.Cluster).Unregistered() {
		if name := strconv.Itoa(int(id)); b.status.Modes[name] != "" {
			out = append(out, name)
		}
	}
	return out
}

// The warnings that accompany a rollback.
const (
	mayBeFinalizedWarning     = "if you have finalized the migration, don't go back: what has changed since then is lost"
	unknownControllersWarning = "kstate can't see whether a KRaft controller is running: " +
		"make sure that all of them are stopped"
	silentControllersWarning = "KRaft %s did not answer, but this host may have no route there: " +
		"make sure that all of them are stopped"
)

// The reasons for refusing a rollback.
const (
	kraftNodesRunReason   = "a KRaft controller is running, and %s. kstate migrate status says what to do first"
	controllerRunsReason  = "a KRaft controller is running, and would begin again: stop all KRaft controllers first"
	kraftBrokersRunReason = "restart %s in ZooKeeper mode first: " +
		"in KRaft mode, brokers don't listen to a controller in ZooKeeper"
	unverifiedReason   = "kstate has no address at which to check that the KRaft controllers have stopped. "
	unregisteredReason = "not registered in ZooKeeper, and so either down or in KRaft mode: %s. " +
		"Pass --bootstrap-server to find out"
)
