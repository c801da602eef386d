package migrate

import (
	"fmt"

	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file decides whether "kstate migrate back" may return a cluster to ZooKeeper mode. The rollback
// deletes /controller and /migration so that a broker becomes the controller, which is safe only after
// all KRaft nodes have stopped. The evidence comes from the statusBuilder of "kstate migrate status".

// RollbackFacts returns the facts that admin.Planner.RollBackMigration needs to plan the rollback of the observed
// migration, or to refuse it.
func RollbackFacts(seen Observation) admin.Migration {
	b := buildStatus(seen)
	return admin.Migration{
		HighestEpoch:    b.highestControllerEpoch(),
		UnreadablePath:  b.deniedPath,
		TopicsWithoutID: b.topicsWithLostID(),
		Obstacle:        b.whyNotRollBackNow(),
		Unverified:      b.whyControllersUnverified(),
		Warnings:        b.warningsBeforeRollback(),
	}
}

// highestControllerEpoch returns the highest epoch in the partition states, /controller and /migration.
func (b *statusBuilder) highestControllerEpoch() int32 {
	epoch := max(b.status.znodes.highestStateEpoch, b.kraftOwner.KRaftEpoch)
	if b.migration != nil {
		epoch = max(epoch, b.migration.KRaftControllerEpoch)
	}
	return epoch
}

// whyNotRollBackNow returns the reason why kstate must not roll back the znodes yet, or "" if it may.
func (b *statusBuilder) whyNotRollBackNow() string {
	if b.is(Finalized) {
		return "the migration is finalized: there is no way back"
	}
	if b.status.nodes.finalization != noFinalizationSeen {
		// Finalization has at least been attempted, so stopping the controllers would lose changes.
		return b.baseRollbackVerdict().Reason
	}
	if b.status.stall == stallForeignCluster {
		// "KRaft controller 3000 at host:9093 has another cluster id (A) than ZooKeeper (B)"
		mismatch := b.status.Controllers.clusterIDMismatchText(b.status.znodes.clusterID)
		return mismatch + ". kstate migrate status says what to check"
	}
	if why := b.whichKRaftNodesMustStop(); why != "" {
		return why
	}
	return b.obstacleBesidesControllers()
}

// whichKRaftNodesMustStop tells the operator which running KRaft controllers or brokers prevent a
// rollback. It returns "" if none is known to run.
func (b *statusBuilder) whichKRaftNodesMustStop() string {
	const stopControllers = "a KRaft controller is running, and would begin again: stop all KRaft controllers first"

	// Dual-write mode shows that a controller runs, even if kstate can't say which.
	anyControllerRuns := b.Cluster.Config().DualWrite || b.Quorum.anyIsRunning()
	running := b.status.Controllers.where(Controller.isRunning)
	kraftBrokers := b.brokers(KRaftMode)

	switch {
	case anyControllerRuns && len(kraftBrokers) > 0:
		return text.Pluralf(len(kraftBrokers),
			"a KRaft controller is running, and %s still runs in KRaft mode. kstate migrate status says what to do first",
			"a KRaft controller is running, and %s still run in KRaft mode. kstate migrate status says what to do first",
			model.NameBrokers(kraftBrokers))
	case anyControllerRuns && len(running) > 0:
		return text.Pluralf(len(running), "%s (%s is up)", "%s (%s are up)", stopControllers, running)
	case anyControllerRuns:
		return stopControllers
	case len(kraftBrokers) > 0:
		return fmt.Sprintf(
			"restart %s in ZooKeeper mode first: in KRaft mode, brokers don't listen to a controller in ZooKeeper",
			model.NameBrokers(kraftBrokers))
	}
	return ""
}

// obstacleBesidesControllers returns what would prevent a rollback even if no KRaft controller were running,
// or "" if nothing would.
func (b *statusBuilder) obstacleBesidesControllers() string {
	// A KRaft controller that skipped the initial copy knows no topics, and deletes them from ZooKeeper.
	if b.copySkipped() && (b.is(DualWrite) || b.LostTopics > 0) {
		return "the topics are gone from ZooKeeper: restore them first"
	}

	unregistered := b.brokersMissingFromZooKeeper()
	if len(unregistered) > 0 && b.kraftOwnsController() && !b.status.nodes.brokersQueried {
		return fmt.Sprintf(
			"not registered in ZooKeeper, and so either down or in KRaft mode: %s. Pass --bootstrap-server to find out",
			model.NameBrokers(unregistered))
	}
	return ""
}

// brokersMissingFromZooKeeper returns the IDs of brokers that have replicas but aren't registered.
func (b *statusBuilder) brokersMissingFromZooKeeper() []string {
	var ids []string
	for _, broker := range rules.OfCluster(b.Cluster).Unregistered() {
		// A broker that is only the target of a reassignment has no mode, and doesn't count.
		if id := text.Itoa(broker); b.status.Modes[id] != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// whyControllersUnverified says what kstate needs to check that the KRaft controllers have stopped.
// It returns "" if kstate knows their addresses, or if a running controller could do no harm.
func (b *statusBuilder) whyControllersUnverified() string {
	const noAddress = "kstate has no address at which to check that the KRaft controllers have stopped. "

	if len(b.status.Controllers) > 0 {
		return ""
	}
	if !b.status.nodes.brokersQueried {
		return noAddress + "Pass --bootstrap-server"
	}

	// After a rollback by hand, the brokers no longer name the controllers. But a KRaft controller
	// can't take over as long as some broker lacks zookeeper.metadata.migration.enable.
	someBrokerLacksFlag := len(b.brokers(ZooKeeperMode)) > 0
	if someBrokerLacksFlag && !b.kraftOwnsController() {
		return ""
	}
	return noAddress + "The brokers at --bootstrap-server don't show controller.quorum.voters, " +
		"so pass a controller's file with --properties"
}

// warningsBeforeRollback returns what the operator must verify, because kstate can't.
func (b *statusBuilder) warningsBeforeRollback() []string {
	var warnings []string
	if b.mayBe(Finalized) {
		warnings = append(warnings,
			"if you have finalized the migration, don't go back: what has changed since then is lost")
	}

	// A controller that responds is an obstacle, so only the lack of a response needs a warning.
	if controllers := b.status.Controllers; len(controllers) > 0 {
		warnings = append(warnings, fmt.Sprintf(
			"KRaft %s did not answer, but this host may have no route there: make sure that all of them are stopped",
			controllers))
	} else {
		warnings = append(warnings,
			"kstate can't see whether a KRaft controller is running: make sure that all of them are stopped")
	}

	if down := b.brokers(Down); len(down) > 0 {
		warnings = append(warnings, text.Pluralf(len(down),
			"%s did not answer: start it in ZooKeeper mode only",
			"%s did not answer: start them in ZooKeeper mode only",
			model.NameBrokers(down)))
	}
	return warnings
}

// topicsWithLostID returns the topics that had an ID and no longer have one.
func (b *statusBuilder) topicsWithLostID() []string {
	var withoutID []string
	anyHasID := false
	for t := range b.Cluster.View().Topics() {
		if t.Unreadable != "" || b.Cluster.Lookup(znode.DeleteTopicPath(t.Name)).Exists {
			continue // its ID is unknown, or it is being deleted
		}
		if t.ID.IsZero() {
			withoutID = append(withoutID, t.Name)
		} else {
			anyHasID = true
		}
	}

	// An old cluster may never have had topic IDs, but KRaft needs them. A past KRaft controller shows
	// in partition states whose epoch is above that in /controller_epoch.
	kraftWroteStates := b.status.znodes.highestStateEpoch > b.status.znodes.controllerEpoch
	if anyHasID || b.kraftOwnsController() || kraftWroteStates {
		return withoutID
	}
	return nil
}
