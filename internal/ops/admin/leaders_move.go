package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/order"
	"kstate/model"
)

// changesShown is how many partitions a plan for leaders lists. The counts by broker say more.
const changesShown = 10

// MoveLeaders plans a change of partition leaders. Depending on command, it balances leaders,
// drains them from brokers, restores them or sets them explicitly. The plan sends requests to the
// brokers named by via, or writes znodes if via is empty. When balancing or draining, it saves the
// previous replica order to the file saveTo (see order.For).
func (p *Planner) MoveLeaders(command model.MoveLeaders, via, saveTo string) (*Plan, error) {
	topic := command.Scope.Subject.Topic
	d := p.newDraft("change leaders", topic)
	c := d.surveyScope(topic, command.Partitions)
	if d.err != nil {
		return d.finish()
	}
	plan := leaders.Plan(c, command)
	if d.plan.What, d.plan.Leaders = plan.What, plan; plan.Refused != "" && !d.refused() {
		d.check("the leaders can be changed", false, "%s", plan.Refused)
	}
	if d.refused() {
		return d.finish()
	}
	d.describeLeaders(plan)
	if o := command.Order; command.Goal == model.RestoreLeaders && o.File != "" {
		d.addNote("the previous order comes from %s", o.File)
	}
	if leaders.Saves(command) {
		d.saveOrder(c.View, plan, saveTo)
	}
	if len(plan.Changes) == 0 {
		// A balance is about the present. The other goals say where replicas stay, and the next step may rely on that.
		if command.Goal == model.BalanceLeaders || d.checkNoneQueued(topic) {
			d.plan.Nothing = plan.Outcome
		}
		return d.finish()
	}
	if d.plan.Outcome = plan.Outcome; plan.LosesRecords() {
		d.plan.Risk, d.plan.Instead = model.MayLoseData, wayWithoutLoss(c.View, plan)
		if why := NoWayFromOutside(model.OfflineUncleanStrategy, via != ""); why != "" {
			d.check("the election can be requested", false, "broker %d is not in sync, and %s", command.Leader, why)
		}
	}
	d.addNoteOnNewLeaders()
	d.planBatches(c, plan.Changes, via, func(d *draft) (*model.View, *model.LeaderPlan) {
		now := d.surveyScope(topic, command.Partitions)
		return now.View, leaders.Plan(now, command)
	})
	return d.finish()
}

// Restore plans to restore the replica order saved in f.
func (p *Planner) Restore(f *order.File, via string) (*Plan, error) {
	d := p.newDraftAllowingKRaft("restore the order of the replicas", "")
	if id := d.plan.ClusterID; id != f.ClusterID {
		d.check("the order was saved on this cluster", false, "%s was saved on cluster %s, but this is cluster %s", f.Path, cmp.Or(f.ClusterID, "without an id"), cmp.Or(id, "without an id"))
		return d.finish()
	}
	return p.MoveLeaders(model.MoveLeaders{Goal: model.RestoreLeaders, Order: f.Order}, via, "")
}

func (d *draft) describeLeaders(plan *model.LeaderPlan) {
	d.plan.Warnings = append(d.plan.Warnings, plan.Warnings...)
	for i := range plan.Skips {
		if s := &plan.Skips[i]; s.Unmet {
			d.warn("%s", s)
		} else {
			d.addNote("%s", s)
		}
	}
	if len(plan.Changes) == 0 {
		return
	}
	among := "" // a broker that is left with none of them may still lead others
	if s := plan.Command.Scope.Subject; s.Topic != "" || s.Kind == model.BrokerSubject {
		among = " among the chosen partitions"
	}
	for _, b := range plan.Brokers {
		if b.Before != b.After {
			d.expect("broker %d: %d -> %s%s", b.Broker, b.Before, model.Plural(b.After, "leader"), among)
		}
	}
	rest := 0
	changes := slices.SortedStableFunc(slices.Values(plan.Changes), func(a, b model.LeaderChange) int { return model.InternalLast(a.Topic, b.Topic) })
	for i := range changes {
		if c := &changes[i]; i < changesShown || c.Unclean {
			d.expect("%s", c)
		} else {
			rest++
		}
	}
	if rest > 0 {
		d.expect("%s%s", model.ExpectRest, model.Plural(rest, "more partition"))
	}
}

// saveOrder plans the file with the earlier order. One that the operator has named is there afterwards even if
// nothing changes, so that a script can go on to restore it.
func (d *draft) saveOrder(v *model.View, plan *model.LeaderPlan, path string) {
	if len(plan.Changes) == 0 {
		if f := order.Last(path, d.plan.ClusterID, plan.What); f != nil && (path != "" || leaders.InEffect(v, f.Order)) {
			d.plan.OrderFile = f.Path
			d.addNote("an earlier run saved the order in %s", f.Path)
			return
		}
		if path == "" {
			return
		}
	}
	f, err := order.For(path, d.plan.ClusterID, plan.What, v)
	switch {
	case err != nil:
		d.check("the previous order can be saved", false, "%v", err)
		return
	case f.Order != nil:
		d.addNote("this resumes the run from %s and keeps the original order in %s", f.SavedAt, f.Path)
	case len(plan.Changes) == 0:
		d.addNote("%s will say that there is nothing to restore", f.Path)
	default:
		d.addNote("kstate will first save the current replica order to %s", f.Path)
	}
	d.plan.OrderFile, d.plan.file, d.plan.order = f.Path, f, leaders.Remember(v, plan, f.Order)
}

// saveFile saves the earlier order, if the plan has a file for it.
func (p *Plan) saveFile() error {
	if p.file == nil {
		return nil
	}
	if err := p.file.Save(*p.order); err != nil {
		return fmt.Errorf("nothing was written because the previous order could not be saved: %w", err)
	}
	return nil
}
