package admin

import (
	"fmt"
	"math"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// During a migration to KRaft, a KRaft controller claims /controller and records its progress in
// /migration. Both znodes outlast that controller, and no broker can take over while its /controller
// exists. This file plans their removal, on a draft (a plan under construction) whose failed checks refuse the plan.

// A Migration holds the facts needed to roll back a migration to KRaft.
type Migration struct {
	HighestEpoch    int32    // the highest controller epoch found anywhere
	UnreadablePath  string   // a znode that could hold a higher epoch but denies read access, if any
	TopicsWithoutID []string // topics that have lost their ID
	Obstacle        string   // why a rollback isn't possible now; empty if it is
	Unverified      string   // why kstate can't check that the KRaft controllers have stopped; empty if it can
	Warnings        []string // things the operator must verify
}

// RollbackOptions holds the operator's choices for RollBackMigration.
type RollbackOptions struct {
	Clean          bool // only delete a leftover /migration
	AcceptDataLoss bool // go ahead even if the Migration is Unverified
}

// RollBackMigration plans the rollback of a migration to KRaft. In one transaction, it raises the controller
// epoch above all other epochs and deletes /controller and /migration, so that a broker becomes the
// controller. Steps that aren't needed are skipped.
func (p *Planner) RollBackMigration(m Migration, opt RollbackOptions) (*Plan, error) {
	const confirmWord = "back"
	d := p.newDraftAllowingKRaft("go back to ZooKeeper mode", confirmWord)
	d.plan.lossIsRequested = true // asking for a rollback accepts its loss
	znodes := migrationZnodes{
		controller: d.get(znode.ControllerPath),
		epoch:      d.get(znode.ControllerEpochPath),
		migration:  d.get(znode.MigrationPath),
	}
	if d.err != nil {
		return nil, d.err
	}

	if opt.Clean {
		d.planCleanup(m, znodes)
		return d.finish()
	}
	if m.UnreadablePath != "" {
		return nil, &ReadError{Path: m.UnreadablePath, Code: model.CodeNoAuth}
	}
	d.planRollback(m, znodes, opt)
	return d.finish()
}

// migrationZnodes holds the znodes that a migration changes.
type migrationZnodes struct{ controller, epoch, migration model.Znode }

// Texts that the cleanup and the rollback share.
const (
	nothingToRollBack    = "there is nothing to roll back"
	noKRaftCheck         = "no KRaft controller and no broker in KRaft mode is in the way"
	deletesMigrationOnly = "This will delete 1 znode, " + znode.MigrationPath + "."
)

// planCleanup plans to delete the /migration that an earlier migration has left behind.
func (d *draft) planCleanup(m Migration, znodes migrationZnodes) {
	d.plan.What = "remove what an earlier migration left behind"
	d.checkNoKRaft(m)
	brokersCanTakeOver := !blocksBrokers(znodes.controller)
	d.check("a broker is the controller", brokersCanTakeOver, "%s", describeOwner(znodes.controller))
	if d.refused() {
		return
	}
	if znodes.migration.Missing {
		d.plan.Nothing = nothingToRollBack
		return
	}

	for _, warning := range m.Warnings {
		d.warnOf(lossOfRecords, "%s", warning)
	}
	d.plan.Outcome = deletesMigrationOnly
	d.delete(znodes.migration)
}

// planRollback plans the steps of a rollback that are still needed.
func (d *draft) planRollback(m Migration, znodes migrationZnodes, opt RollbackOptions) {
	d.plan.Risk = command.MayLoseData // what was changed under KRaft may not be in ZooKeeper

	storedEpoch, _ := znode.DecodeControllerEpoch(znodes.epoch.Path, znodes.epoch.Data) // 0 if there is none
	highestEpoch := max(storedEpoch, m.HighestEpoch)
	needsElection := blocksBrokers(znodes.controller) || highestEpoch > storedEpoch
	hasWork := needsElection || !znodes.migration.Missing

	// A KRaft controller that still runs would take over again. If kstate can't rule that out, the operator
	// may vouch for it, because the cluster can be without a controller until the rollback is written.
	operatorMustVouch := hasWork && m.Obstacle == "" && m.Unverified != ""
	if operatorMustVouch && !opt.AcceptDataLoss {
		d.refuse(noKRaftCheck,
			"%s. If you are sure that all of them are stopped, pass --accept-data-loss", m.Unverified)
	} else {
		d.checkNoKRaft(m)
	}
	d.check("no topic would be emptied", len(m.TopicsWithoutID) == 0, "%s", describeLostTopicIDs(m.TopicsWithoutID))
	if needsElection {
		d.checkCanRaiseEpoch(highestEpoch)
	}
	if d.refused() {
		return
	}
	if !hasWork {
		d.planNothingToRollBack()
		return
	}

	for _, warning := range m.Warnings {
		d.warnOf(lossOfRecords, "%s", warning)
	}
	d.warnOf(lossOfRecords, "anything the KRaft controllers had not yet written to ZooKeeper will be lost, "+
		"such as the latest topics and ISR changes")

	if needsElection {
		d.forceElection(znodes, storedEpoch, highestEpoch+1)
	} else {
		d.plan.Outcome = deletesMigrationOnly
	}
	if !znodes.migration.Missing {
		d.delete(znodes.migration)
	}

	d.addNote("afterwards, restart each broker without zookeeper.metadata.migration.enable or the " +
		"KRaft controller settings")
	d.addNote("wait a minute before the first restart: " +
		"a broker that has not heard from the new controller yet takes five minutes to stop")
}

// forceElection plans to store newEpoch and delete /controller, so that a broker becomes the
// controller with an even higher epoch.
func (d *draft) forceElection(znodes migrationZnodes, storedEpoch, newEpoch int32) {
	d.plan.Outcome = fmt.Sprintf("This will raise the controller epoch from %d to %d, "+
		"and one of %s will become the controller.",
		storedEpoch, newEpoch, text.Plural(len(d.brokers()), "broker"))

	data := znode.EncodeControllerEpoch(newEpoch)
	if znodes.epoch.Missing {
		d.create(znodes.epoch.Path, data)
	} else {
		d.set(znodes.epoch, data)
	}
	if !znodes.controller.Missing {
		d.delete(znodes.controller)
	}
	d.followRollback(newEpoch)
}

func (d *draft) checkNoKRaft(m Migration) {
	switch {
	case m.Obstacle != "":
		d.refuse(noKRaftCheck, "%s", m.Obstacle)
	case m.Unverified != "":
		d.pass(noKRaftCheck, "none was found, but kstate has no controller address to query")
	default:
		d.pass(noKRaftCheck, "none was found")
	}
}

// checkCanRaiseEpoch checks that kstate can write a controller epoch above the highest one.
func (d *draft) checkCanRaiseEpoch(highest int32) {
	// Check the permission now, because a failure later would leave the cluster without a controller.
	if _, isLive := d.planner.Source.(*zkwatch.Conn); isLive {
		grants := d.readACL(znode.ControllerEpochPath)
		if why := d.planner.Settings.explainDenial(grants, "write"); why != "" {
			d.refuse("kstate may write to ZooKeeper", "%s", why)
		}
	}

	const increments = 2 // kstate adds 1, and so does the next controller
	if highest > math.MaxInt32-increments {
		d.refuse("the controller's epoch can be raised",
			"the highest epoch is %d, and Kafka can't count further. Correct it in %s, %s, %s or the state of a partition",
			highest, znode.ControllerEpochPath, znode.ControllerPath, znode.MigrationPath)
	}
}

// blocksBrokers reports whether /controller keeps the brokers from electing a controller, because it is invalid
// or belongs to a KRaft controller.
func blocksBrokers(controller model.Znode) bool {
	owner, err := znode.DecodeControllerRegistration(controller.Path, controller.Data)
	return !controller.Missing && (err != nil || owner.IsKRaft())
}

// describeOwner says who owns /controller, as the evidence for a cleanup's check.
func describeOwner(controller model.Znode) string {
	owner, err := znode.DecodeControllerRegistration(controller.Path, controller.Data)
	switch {
	case controller.Missing:
		return "there is no controller at the moment"
	case err != nil:
		return fmt.Sprintf("%s names no broker; omit --clean", controller.Path)
	case owner.IsKRaft():
		return fmt.Sprintf("%s belongs to KRaft controller %d; omit --clean", controller.Path, owner.Broker)
	}
	return fmt.Sprintf("it is broker %d", owner.Broker)
}

// describeLostTopicIDs explains why no controller may be elected while these topics lack their IDs. For
// an empty list, it says that all is well.
func describeLostTopicIDs(topics []string) string {
	if len(topics) == 0 {
		return "each has its id"
	}
	return fmt.Sprintf("these topics have lost their id: %s. The next controller would generate one, "+
		"and the brokers would refuse to serve the topic. Write the old id back first, "+
		"as topic_id in the znode below %s: kafka-topics.sh --describe shows it",
		text.FirstOf(topics, maxNamesShown, ", "), znode.TopicsPath)
}
