package migrate

import (
	"fmt"

	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/znode"
)

// This file gathers the facts that "kstate migrate back" needs to return a cluster to ZooKeeper mode. The
// rollback deletes /controller and /migration so that a broker becomes the controller, which is safe only
// after all KRaft nodes have stopped. The evidence comes from the statusBuilder of "kstate migrate status".

// RollbackFacts returns the facts that admin.Planner.RollBackMigration needs to plan the rollback of the observed
// migration, or to refuse it.
func RollbackFacts(seen Observation) admin.Migration {
	b := runStatusBuilder(seen)
	return admin.Migration{
		HighestEpoch:    b.highestControllerEpoch(),
		UnreadablePath:  b.deniedPath,
		TopicsWithoutID: b.topicsWithLostID(),
		Obstacle:        b.obstacleToRollback(),
		Unverified:      b.whyControllersUnverified(),
		Warnings:        b.warningsBeforeRollback(),
		Notes:           notesForRollback(),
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
		warnings = append(warnings, fmt.Sprintf(
			"%s did not answer, and may only run in ZooKeeper mode from now on", model.NameBrokers(down)))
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
	znodes := b.status.znodes
	kraftWroteStates := znodes.highestStateEpoch > znodes.controllerEpoch
	if anyHasID || b.kraftOwnsController() || kraftWroteStates {
		return withoutID
	}
	return nil
}
