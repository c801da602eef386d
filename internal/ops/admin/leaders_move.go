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

// MoveLeaders plans a change of partition leaders, by reordering replicas and running elections. Depending on
// cmd.Goal, it balances leaders, drains them from brokers, restores them or sets them explicitly.
//
// The plan sends requests to the brokers named by via, or writes znodes if via is empty. Unless it restores, it
// saves the previous replica order to the file saveTo, or to a default file if saveTo is empty.
func (p *Planner) MoveLeaders(cmd command.MoveLeaders, via, saveTo string) (*Plan, error) {
	topic := cmd.Scope.Subject.Topic
	d := p.newDraft("change leaders", topic)
	d.plan.lossIsRequested = cmd.Unclean // allowing unclean elections accepts their loss
	cluster := d.surveyTopicOrAll(topic, cmd.Partitions)
	if d.err != nil { // a read has failed
		return d.finish()
	}

	leaderPlan := leaders.Plan(cluster, cmd)
	d.plan.What = leaderPlan.What
	d.plan.Leaders = leaderPlan
	if d.refused() { // by an earlier check, whose reason takes precedence
		return d.finish()
	}
	if leaderPlan.Refused != "" {
		d.refuse("the leaders can be changed", "%s", leaderPlan.Refused)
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
		d.planUnchangedLeaders(cmd, leaderPlan)
	} else {
		d.planLeaderChanges(cluster, cmd, leaderPlan, via)
	}
	return d.finish()
}

// planUnchangedLeaders completes a plan that has no leader to change.
func (d *draft) planUnchangedLeaders(cmd command.MoveLeaders, leaderPlan *command.LeaderPlan) {
	// A balance only concerns the present. The other goals promise a lasting replica order, on which the
	// operator's next step may rely. They are refused if a pending reassignment is about to change it.
	if cmd.Goal != command.BalanceLeaders {
		if ok := d.checkNoQueuedMoves(cmd.Scope.Subject.Topic); !ok {
			return
		}
	}
	d.plan.Nothing = leaderPlan.Outcome // the reason why there is nothing to do
}

// planLeaderChanges completes a plan by splitting leaderPlan's changes into batches.
func (d *draft) planLeaderChanges(
	cluster leaders.Cluster, cmd command.MoveLeaders, leaderPlan *command.LeaderPlan, via string,
) {
	d.plan.Outcome = leaderPlan.Outcome
	if leaderPlan.LosesRecords() {
		d.plan.Risk = command.MayLoseData
		d.plan.Instead = describeLosslessAlternative(cluster.View, leaderPlan)
		d.requireRequest(via, nameUncleanElection(cmd))
	}
	d.addNoteOnUncheckedLeaders()

	// After the last batch, the run reads the cluster again to see whether any change is still needed.
	findRemaining := func(later *draft) (*model.View, *command.LeaderPlan) {
		after := later.surveyTopicOrAll(cmd.Scope.Subject.Topic, cmd.Partitions)
		return after.View, leaders.Plan(after, cmd)
	}
	d.planBatches(cluster, leaderPlan.Changes, via, findRemaining)
}

// nameUncleanElection returns the subject of a sentence such as "... can't be requested through ZooKeeper".
func nameUncleanElection(cmd command.MoveLeaders) string {
	if cmd.Goal == command.NamedLeader {
		return fmt.Sprintf("an unclean election of broker %d, which is not in sync,", cmd.Leader)
	}
	return "an unclean election of the new leader, which is not in sync,"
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

// describeLeaders adds the warnings, skipped partitions and expected results of a leader plan.
func (d *draft) describeLeaders(plan *command.LeaderPlan) {
	d.plan.Warnings = append(d.plan.Warnings, command.OtherWarnings(plan.Warnings...)...)
	for i := range plan.Skips {
		if skip := &plan.Skips[i]; skip.Unmet { // the skipped partitions miss the goal
			d.warn("%s", skip)
		} else {
			d.addNote("%s", skip)
		}
	}

	if len(plan.Changes) > 0 {
		d.expectLeaderCounts(plan)
		d.expectLeaderChanges(plan)
	}
}

// expectLeaderCounts adds an expected result for each broker whose leader count changes:
//
//	broker 2: 12 -> 0 leaders
func (d *draft) expectLeaderCounts(plan *command.LeaderPlan) {
	subject := plan.Command.Scope.Subject
	hasLimitedScope := subject.Topic != "" || subject.Kind == model.BrokerSubject

	for _, b := range plan.Brokers {
		if b.Before == b.After {
			continue
		}
		after := text.Plural(b.After, "leader")
		if hasLimitedScope { // a broker whose count drops to 0 may still lead other partitions
			d.expect("broker %d: %d -> %s among the chosen partitions", b.Broker, b.Before, after)
		} else {
			d.expect("broker %d: %d -> %s", b.Broker, b.Before, after)
		}
	}
}

// changesShown limits the list of partitions, because the counts by broker say more than a long list.
const changesShown = 10

// expectLeaderChanges adds an expected result for each of the first few partitions, and for every unclean election.
func (d *draft) expectLeaderChanges(plan *command.LeaderPlan) {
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
