package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/order"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// MoveLeaders plans a change of partition leaders. Depending on command, it balances leaders,
// drains them from brokers, restores them or sets them explicitly. The plan sends requests to the
// brokers named by via, or writes znodes if via is empty. Unless it restores, it saves the
// previous replica order to the file saveTo (see order.For).
func (p *Planner) MoveLeaders(cmd command.MoveLeaders, via, saveTo string) (*Plan, error) {
	topic := cmd.Scope.Subject.Topic
	d := p.newDraft("change leaders", topic)
	d.plan.namesLoss = cmd.Unclean
	cluster := d.surveyTopicOrAll(topic, cmd.Partitions)
	if d.err != nil {
		return d.finish()
	}

	leaderPlan := leaders.Plan(cluster, cmd)
	d.plan.What = leaderPlan.What
	d.plan.Leaders = leaderPlan
	if leaderPlan.Refused != "" && !d.refused() {
		d.refuse("the leaders can be changed", "%s", leaderPlan.Refused)
	}
	if d.refused() {
		return d.finish()
	}

	d.describeLeaders(leaderPlan)
	if cmd.Goal == command.RestoreLeaders && cmd.Order.File != "" {
		d.addRoutineNote("the previous order comes from %s", cmd.Order.File)
	}
	if leaders.Saves(leaderPlan) {
		d.planOrderFile(cluster.View, leaderPlan, saveTo)
	}

	if len(leaderPlan.Changes) == 0 {
		// A balance only concerns the present. The other goals promise a lasting order, on which the
		// operator's next step may rely, so no reassignment may be about to change it.
		if cmd.Goal == command.BalanceLeaders || d.checkNoQueuedMoves(topic) {
			d.plan.Nothing = leaderPlan.Outcome
		}
		return d.finish()
	}

	d.plan.Outcome = leaderPlan.Outcome
	if leaderPlan.LosesRecords() {
		d.plan.Risk = command.MayLoseData
		d.plan.Instead = describeLosslessAlternative(cluster.View, leaderPlan)
		d.requireRequest(via, "an unclean election of "+nameNewLeader(cmd)+", which is not in sync,")
	}
	d.addNoteOnNewLeaders()
	d.planBatches(cluster, leaderPlan.Changes, via, func(later *draft) (*model.View, *command.LeaderPlan) {
		after := later.surveyTopicOrAll(topic, cmd.Partitions)
		return after.View, leaders.Plan(after, cmd)
	})
	return d.finish()
}

func nameNewLeader(cmd command.MoveLeaders) string {
	if cmd.Goal == command.NamedLeader {
		return fmt.Sprintf("broker %d", cmd.Leader)
	}
	return "the new leader"
}

// Restore plans to restore the replica order saved in f.
func (p *Planner) Restore(f *order.File, via string) (*Plan, error) {
	// This draft only compares the cluster IDs. MoveLeaders starts its own, and checks the controller.
	d := p.newDraftAllowingKRaft("restore the order of the replicas", "")
	if d.plan.ClusterID != f.ClusterID {
		d.refuse("the order was saved on this cluster", "%s was saved on cluster %s, but this is cluster %s",
			f.Path, cmp.Or(f.ClusterID, "without an id"), cmp.Or(d.plan.ClusterID, "without an id"))
		return d.finish()
	}
	return p.MoveLeaders(command.MoveLeaders{Goal: command.RestoreLeaders, Order: f.Order}, via, "")
}

// changesShown is how many partitions describeLeaders lists, apart from any further unclean
// elections. The counts by broker say more than a long list.
const changesShown = 10

// describeLeaders adds the warnings, skipped partitions and expected results of a leader plan.
func (d *draft) describeLeaders(plan *command.LeaderPlan) {
	d.plan.Warnings = append(d.plan.Warnings, command.OtherWarnings(plan.Warnings...)...)
	for i := range plan.Skips {
		if skip := &plan.Skips[i]; skip.Unmet {
			d.warn("%s", skip)
		} else {
			d.addNote("%s", skip)
		}
	}
	if len(plan.Changes) == 0 {
		return
	}

	// With a limited scope, a broker whose count drops to 0 may still lead other partitions.
	qualifier := ""
	if subject := plan.Command.Scope.Subject; subject.Topic != "" || subject.Kind == model.BrokerSubject {
		qualifier = " among the chosen partitions"
	}
	for _, b := range plan.Brokers {
		if b.Before != b.After {
			d.expect("broker %d: %d -> %s%s", b.Broker, b.Before, text.Plural(b.After, "leader"), qualifier)
		}
	}

	changes := slices.Clone(plan.Changes)
	slices.SortStableFunc(changes, func(a, b command.LeaderChange) int {
		return finding.InternalLast(a.Topic, b.Topic)
	})
	omitted := 0
	for i := range changes {
		if i < changesShown || changes[i].Unclean {
			d.plan.expectFor(changes[i].TopicPartition, "%s", changes[i].Result())
		} else {
			omitted++
		}
	}
	if omitted > 0 {
		rest := "and " + text.Plural(omitted, "more partition")
		d.plan.addExpectation(command.Expectation{Kind: command.OmittedExpectation, Text: rest})
	}
}

// planOrderFile plans to save the current replica order at path, or in a default file if path is
// empty. A file that the operator has named will exist afterwards even if nothing changes, so that a
// script can go on to restore it.
func (d *draft) planOrderFile(v *model.View, plan *command.LeaderPlan, path string) {
	isNamed := path != ""
	if len(plan.Changes) == 0 {
		earlier := order.Last(path, d.plan.ClusterID, plan.What)
		if earlier != nil && (isNamed || leaders.InEffect(v, earlier.Order)) {
			d.plan.OrderFile = earlier.Path
			d.addRoutineNote("an earlier run saved the order in %s", earlier.Path)
			return
		}
		if !isNamed {
			return
		}
	}

	f, err := order.For(path, d.plan.ClusterID, plan.What, v)
	if err != nil {
		d.refuse("the previous order can be saved", "%v", err)
		return
	}
	switch {
	case f.Order != nil:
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
	p.OrderFile = p.election.orderFile.Path // another run may have taken the planned one
	return nil
}
