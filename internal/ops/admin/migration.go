package admin

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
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
	Notes           []string // what comes after the rollback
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
	deletesMigrationOnly = "This will delete 1 znode, " + znode.MigrationPath + "."
)

// planCleanup plans to delete the /migration that an earlier migration has left behind.
func (d *draft) planCleanup(m Migration, znodes migrationZnodes) {
	d.plan.What = "remove what an earlier migration left behind"
	d.checkKRaftIsAbsent(m)
	d.checkControllerBelongsToBrokers(znodes.controller)
	if d.refused() {
		return
	}
	if znodes.migration.Missing {
		d.plan.Nothing = nothingToRollBack
		return
	}

	d.addMigrationWarnings(m)
	d.plan.Outcome = deletesMigrationOnly
	d.delete(znodes.migration)
}

// rollbackSteps says which steps of a rollback are still needed.
type rollbackSteps struct {
	forcesElection   bool // raise the controller epoch, and delete /controller
	deletesMigration bool

	storedEpoch  int32 // the value of /controller_epoch, or 0 if there is none
	highestEpoch int32 // the highest controller epoch found anywhere
}

func remainingRollbackSteps(m Migration, znodes migrationZnodes) rollbackSteps {
	storedEpoch, _ := znode.DecodeControllerEpoch(znodes.epoch.Path, znodes.epoch.Data)
	return rollbackSteps{
		forcesElection:   blocksBrokers(znodes.controller) || m.HighestEpoch > storedEpoch,
		deletesMigration: !znodes.migration.Missing,
		storedEpoch:      storedEpoch,
		highestEpoch:     max(storedEpoch, m.HighestEpoch),
	}
}

func (s rollbackSteps) hasWork() bool { return s.forcesElection || s.deletesMigration }

// planRollback plans the steps of a rollback that are still needed.
func (d *draft) planRollback(m Migration, znodes migrationZnodes, opt RollbackOptions) {
	d.plan.Risk = command.MayLoseData // what was changed under KRaft may not be in ZooKeeper

	steps := remainingRollbackSteps(m, znodes)
	d.checkRollback(m, steps, opt)
	if d.refused() {
		return
	}
	if !steps.hasWork() {
		d.planNothingToRollBack() // unlike a cleanup, it may still wait for an earlier rollback to take effect
		return
	}

	d.addMigrationWarnings(m)
	d.warnOf(lossOfRecords, "anything the KRaft controllers had not yet written to ZooKeeper will be lost, "+
		"such as the latest topics and ISR changes")

	if steps.forcesElection {
		d.forceElection(znodes, steps.storedEpoch, steps.highestEpoch+1)
	} else {
		d.plan.Outcome = deletesMigrationOnly
	}
	if steps.deletesMigration {
		d.delete(znodes.migration)
	}

	for _, note := range m.Notes {
		d.addNote("%s", note)
	}
}

func (d *draft) addMigrationWarnings(m Migration) {
	for _, warning := range m.Warnings {
		d.warnOf(lossOfRecords, "%s", warning)
	}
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

// blocksBrokers reports whether /controller keeps the brokers from electing a controller, because it is invalid
// or belongs to a KRaft controller.
func blocksBrokers(controller model.Znode) bool {
	owner, err := znode.DecodeControllerRegistration(controller.Path, controller.Data)
	return !controller.Missing && (err != nil || owner.IsKRaft())
}
