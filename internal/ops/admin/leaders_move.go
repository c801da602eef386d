package admin

import (
	"cmp"
	"fmt"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/ops/order"
	"kstate/model"
	"kstate/model/command"
)

// MoveLeaders plans a change of partition leaders, by reordering replicas and running elections. Depending on
// cmd.Goal, it balances leaders, drains them from brokers, restores them or sets them explicitly.
//
// The plan sends requests to the brokers named by via, or writes znodes if via is empty. Unless it restores, it
// saves the previous replica order to the file saveTo, or to a default file if saveTo is empty.
func (p *Planner) MoveLeaders(cmd command.MoveLeaders, via changeRoute, saveTo string) (*Plan, error) {
	d := p.newDraft("change leaders", cmd.Scope.Subject.Topic)
	d.moveLeaders(cmd, via, saveTo)
	return d.finish()
}

func (d *draft) moveLeaders(cmd command.MoveLeaders, via changeRoute, saveTo string) {
	d.plan.lossIsRequested = cmd.Unclean // allowing unclean elections accepts their loss
	cluster := d.surveyTopicOrAll(cmd.Scope.Subject.Topic, cmd.Partitions)
	if d.err != nil {
		return
	}

	// Even a refused plan gets its title and details. Only the first reason for a refusal is recorded.
	leaderPlan := leaders.Plan(cluster, cmd)
	d.plan.What = leaderPlan.What
	d.plan.Leaders = leaderPlan
	if leaderPlan.Refused != "" && !d.refused() {
		d.refuse("the leaders can be changed", "%s", leaderPlan.Refused)
	}
	if d.refused() {
		return
	}

	d.describeLeaders(leaderPlan)
	if cmd.Goal == command.RestoreLeaders && cmd.Order.File != "" {
		d.addRoutineNote("the previous order comes from %s", cmd.Order.File)
	}
	if leaders.Saves(leaderPlan) {
		d.planOrderFile(cluster.View, leaderPlan, saveTo)
	}

	if len(leaderPlan.Changes) == 0 {
		d.planUnchangedLeaders(cmd, leaderPlan)
	} else {
		d.planLeaderChanges(cluster, cmd, leaderPlan, via)
	}
}

// planUnchangedLeaders completes a plan that has no leader to change.
func (d *draft) planUnchangedLeaders(cmd command.MoveLeaders, leaderPlan *command.LeaderPlan) {
	// A balance only concerns the present. The other goals promise a lasting replica order, on which the
	// operator's next step may rely. They are refused if a pending reassignment is about to change it.
	promisesOrder := cmd.Goal != command.BalanceLeaders
	if promisesOrder && !d.checkNoQueuedMoves(cmd.Scope.Subject.Topic) {
		return
	}
	d.plan.Nothing = leaderPlan.Outcome // the reason why there is nothing to do
}

// planLeaderChanges completes a plan by splitting leaderPlan's changes into batches.
func (d *draft) planLeaderChanges(
	cluster leaders.Cluster, cmd command.MoveLeaders, leaderPlan *command.LeaderPlan, via changeRoute,
) {
	d.plan.Outcome = leaderPlan.Outcome
	if leaderPlan.LosesRecords() {
		d.plan.Risk = command.MayLoseData
		d.plan.Instead = describeLosslessAlternative(cluster.View, leaderPlan)
		d.requireRequestForUncleanMove(cmd, via)
	}
	d.addNoteIfBrokersNotQueried()

	// After the last batch, the run reads the cluster again to see whether any change is still needed.
	findRemaining := func(later *draft) (*model.View, *command.LeaderPlan) {
		after := later.surveyTopicOrAll(cmd.Scope.Subject.Topic, cmd.Partitions)
		return after.View, leaders.Plan(after, cmd)
	}
	d.planBatches(cluster, leaderPlan.Changes, via, findRemaining)
}

// requireRequestForUncleanMove refuses the plan unless the route can carry an unclean election: "an unclean
// election of broker 2, which is not in sync, can't be requested through ZooKeeper".
func (d *draft) requireRequestForUncleanMove(cmd command.MoveLeaders, via changeRoute) {
	newLeader := "the new leader"
	if cmd.Goal == command.NamedLeader {
		newLeader = fmt.Sprintf("broker %d", cmd.Leader)
	}
	d.requireRequest(via, fmt.Sprintf("an unclean election of %s, which is not in sync,", newLeader))
}

// Restore plans to restore the replica order saved in f.
func (p *Planner) Restore(f *order.File, via changeRoute) (*Plan, error) {
	// This draft only compares the cluster IDs. MoveLeaders starts its own, and checks the controller.
	d := p.newDraftAllowingKRaft("restore the order of the replicas", "")
	if d.plan.ClusterID != f.ClusterID {
		d.refuse("the order was saved on this cluster", "%s was saved on cluster %s, but this is cluster %s",
			f.Path, cmp.Or(f.ClusterID, "without an id"), cmp.Or(d.plan.ClusterID, "without an id"))
		return d.finish()
	}
	return p.MoveLeaders(command.MoveLeaders{Goal: command.RestoreLeaders, Order: f.Order}, via, "")
}
