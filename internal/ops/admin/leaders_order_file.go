package admin

import (
	"fmt"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
)

// Moving a leader reorders the partition's replicas, and ZooKeeper keeps no trace of the old order. So kstate first
// saves it in an order file, from which the operator can restore it.

// planOrderFile chooses the draft's order file: the one at path, or a default file if path is empty.
func (d *draft) planOrderFile(v *model.View, leaderPlan *command.LeaderPlan, path string) {
	if len(leaderPlan.Changes) > 0 {
		d.planSavingOrder(v, leaderPlan, path)
		return
	}

	// Nothing changes, perhaps because an earlier run of the same command has done the work.
	savedEarlier := order.Last(path, d.plan.ClusterID, leaderPlan.What)
	if path == "" {
		// A default file is worth mentioning only if there is something to restore from it.
		if savedEarlier != nil && leaders.InEffect(v, savedEarlier.Order) {
			d.reuseOrderFile(savedEarlier)
		}
		return
	}

	// A file that the operator has named must exist afterwards, so that a script can go on to restore it.
	if savedEarlier != nil {
		d.reuseOrderFile(savedEarlier)
	} else {
		d.planSavingOrder(v, leaderPlan, path)
	}
}

// reuseOrderFile points the operator to a file that an earlier run has saved. Nothing is written to it.
func (d *draft) reuseOrderFile(f *order.File) {
	d.plan.OrderFile = f.Path
	d.addRoutineNote("an earlier run saved the order in %s", f.Path)
}

// planSavingOrder records in the draft what saveOrder will write, and where.
func (d *draft) planSavingOrder(v *model.View, leaderPlan *command.LeaderPlan, path string) {
	const precondition = "the previous order can be saved"
	file, err := order.For(path, d.plan.ClusterID, leaderPlan.What, v) // a new file, or that of an interrupted run
	if err != nil {
		d.refuse(precondition, "%v", err)
		return
	}

	interruptedRun := file.Order
	switch {
	case interruptedRun != nil:
		d.addNote("this resumes the run from %s and keeps the original order in %s", file.SavedAt, file.Path)
	case len(leaderPlan.Changes) == 0:
		d.addRoutineNote("%s will say that there is nothing to restore", file.Path)
	default:
		d.addRoutineNote("kstate will first save the current replica order to %s", file.Path)
	}

	d.plan.OrderFile = file.Path // for the operator to see
	d.plan.election.orderFile = file
	d.plan.election.previousOrder = leaders.Remember(v, leaderPlan, interruptedRun)
}

// saveOrder saves the previous replica order, if the plan has a file for it.
func (p *Plan) saveOrder() error {
	file := p.election.orderFile
	if file == nil {
		return nil
	}
	if err := file.Save(*p.election.previousOrder); err != nil {
		return fmt.Errorf("nothing was written because the previous order could not be saved: %w", err)
	}
	p.OrderFile = file.Path // another run may have taken the planned file name
	return nil
}
