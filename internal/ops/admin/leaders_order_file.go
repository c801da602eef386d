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

// planOrderFile chooses the plan's order file: the one at path, or a default file if path is empty.
func (d *draft) planOrderFile(v *model.View, plan *command.LeaderPlan, path string) {
	if len(plan.Changes) > 0 {
		d.planSavingOrder(v, plan, path)
		return
	}

	// Nothing changes, perhaps because an earlier run of the same command has done the work. A file that
	// the operator has named must exist afterwards all the same, so that a script can go on to restore it.
	isNamed := path != ""
	earlier := order.Last(path, d.plan.ClusterID, plan.What)
	switch {
	case earlier != nil && (isNamed || leaders.InEffect(v, earlier.Order)):
		d.plan.OrderFile = earlier.Path
		d.addRoutineNote("an earlier run saved the order in %s", earlier.Path)
	case isNamed:
		d.planSavingOrder(v, plan, path)
	}
}

// planSavingOrder records in the plan what saveOrder will write, and where.
func (d *draft) planSavingOrder(v *model.View, plan *command.LeaderPlan, path string) {
	f, err := order.For(path, d.plan.ClusterID, plan.What, v)
	if err != nil {
		d.refuse("the previous order can be saved", "%v", err)
		return
	}

	switch {
	case f.Order != nil: // the file is that of an interrupted run
		d.addNote("this resumes the run from %s and keeps the original order in %s", f.SavedAt, f.Path)
	case len(plan.Changes) == 0:
		d.addRoutineNote("%s will say that there is nothing to restore", f.Path)
	default:
		d.addRoutineNote("kstate will first save the current replica order to %s", f.Path)
	}

	d.plan.OrderFile = f.Path
	d.plan.election.orderFile = f
	d.plan.election.previousOrder = leaders.Remember(v, plan, f.Order)
}

// saveOrder saves the previous replica order, if the plan has a file for it.
func (p *Plan) saveOrder() error {
	if p.election.orderFile == nil {
		return nil
	}
	if err := p.election.orderFile.Save(*p.election.previousOrder); err != nil {
		return fmt.Errorf("nothing was written because the previous order could not be saved: %w", err)
	}
	p.OrderFile = p.election.orderFile.Path // another run may have taken the planned file name
	return nil
}
