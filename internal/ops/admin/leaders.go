package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file plans preferred and unclean leader elections. Each exported method starts a draft (a plan under
// construction) and calls draft.elect, which reads the partitions, predicts the result of each election and
// splits the elections into batches. Nothing is written here. A failed check refuses the plan, and is not an error.

// Elect plans a preferred or unclean election for the given partitions of topic. If partitions is empty, it
// covers the whole topic. If topic is empty, it covers every partition that needs an election.
//
// The via argument names the brokers that will receive the request. If it is empty, the plan writes
// a znode instead, which works only for preferred elections.
//
// An unclean election chooses the live replica that would lose the fewest records, if the brokers' responses show it.
//
// Kafka: PreferredReplicaLeaderElectionCommand, LeaderElectionCommand.
func (p *Planner) Elect(strategy model.Strategy, topic string, partitions []int32, via string) (*Plan, error) {
	return p.electInScope(strategy, electionScope{topic: topic, partitions: partitions, broker: model.NoBroker}, via)
}

// electInScope is like Elect, but takes a scope. It must select by topic and partitions, not by broker or by list.
func (p *Planner) electInScope(strategy model.Strategy, scope electionScope, via string) (*Plan, error) {
	d := p.newDraft(electionTitle(strategy, scope), scope.topic)
	d.elect(strategy, scope, via)
	return d.finish()
}

func electionTitle(strategy model.Strategy, scope electionScope) string {
	isUnclean := strategy == model.OfflineUncleanStrategy
	switch {
	case isUnclean && scope.topic == "":
		return "elect unclean leaders for all partitions without a leader"
	case isUnclean:
		return "elect unclean leaders for topic " + scope.topic
	case len(scope.partitions) == 1:
		return "elect the preferred leader for " + model.TP(scope.topic, scope.partitions[0]).String()
	case scope.topic != "":
		return "elect preferred leaders for topic " + scope.topic
	}
	return "elect preferred leaders for all partitions"
}

// ElectListed is like Elect but accepts partitions from any topics. The list must be sorted and non-empty.
func (p *Planner) ElectListed(strategy model.Strategy, list []model.TopicPartition, via string) (*Plan, error) {
	// If there is only one topic, the operator confirms the plan by typing its name.
	confirmWord := ""
	if list[0].Topic == list[len(list)-1].Topic {
		confirmWord = list[0].Topic
	}

	title := fmt.Sprintf("elect %s leaders for %s", strategy, text.FirstOf(list, maxListed, ", "))
	d := p.newDraft(title, confirmWord)
	d.elect(strategy, electionScope{listed: list, broker: model.NoBroker}, via)
	return d.finish()
}

// ElectOnBroker plans a preferred leader election for every partition that has a replica on broker id.
func (p *Planner) ElectOnBroker(id int32) (*Plan, error) {
	d := p.newDraft(fmt.Sprintf("elect preferred leaders for all partitions on broker %d", id), "")
	d.elect(model.PreferredStrategy, electionScope{broker: id}, viaZooKeeper)
	return d.finish()
}

// elect plans, in batches, the elections that the partitions in scope need.
func (d *draft) elect(strategy model.Strategy, scope electionScope, via string) {
	isUnclean := strategy == model.OfflineUncleanStrategy
	if isUnclean {
		d.plan.Risk = command.MayLoseData
		d.plan.lossIsRequested = true // asking for an unclean election accepts its loss
	}

	d.referToKafkasTool(strategy, scope)
	cluster := d.surveyElection(scope)
	if d.refused() {
		return
	}
	if isUnclean && !d.requireRequest(via, "an unclean election") {
		return
	}

	leaderPlan, counts := d.planElections(cluster, strategy, scope)
	d.plan.Leaders = leaderPlan
	d.plan.Instead = describeLosslessAlternative(cluster.View, leaderPlan)
	if d.refused() {
		return
	}
	if len(leaderPlan.Changes) == 0 {
		d.plan.Nothing = whyNoElection(strategy, counts)
		return
	}

	// Kafka elects the first live replica, so electing another takes a reorder. The old order is saved in a file.
	if reordersReplicas := leaders.Saves(leaderPlan); reordersReplicas {
		d.addNote("kstate will put the replica that loses least first, where Kafka would elect another")
		const defaultOrderFile = ""
		d.planOrderFile(cluster.View, leaderPlan, defaultOrderFile)
	}

	// After the last batch, the run reads the cluster again to see whether any election is still needed.
	findRemaining := func(later *draft) (*model.View, *command.LeaderPlan) {
		after := later.surveyElection(scope)
		remaining, _ := later.planElections(after, strategy, scope)
		return after.View, remaining
	}
	d.planBatches(cluster, leaderPlan.Changes, via, findRemaining)
}

// partitionCounts divides the partitions in an election's scope into two groups.
type partitionCounts struct {
	eligible int // they get an election if they need one
	skipped  int // they are being reassigned or have no state
}

// planElections returns the elections that the partitions in scope need. It adds their predicted results, and any
// warnings, to the draft.
func (d *draft) planElections(
	cluster leaders.Cluster, strategy model.Strategy, scope electionScope,
) (*command.LeaderPlan, partitionCounts) {
	v := cluster.View
	isPreferred := strategy == model.PreferredStrategy
	inScope := d.partitionsInScope(v, scope)
	elections, stateless := state.ToElect(v, strategy, inScope)

	skipped := 0
	if isPreferred && !scope.namesPartitions() {
		notMoving := d.withoutMovingPartitions(v, elections)
		skipped += len(elections) - len(notMoving)
		elections = notMoving
	}
	if len(elections) > 0 {
		d.addNoteOnUncheckedLeaders()
	}

	plan, elections := d.chooseLeaders(cluster, strategy, scope, elections)
	leaderCounts := d.expectElections(v, elections)

	// The effect on the balance is known only if v has the leaders of all the partitions of its topics.
	coversWholeTopics := !scope.namesPartitions() || len(inScope) == v.PartitionCount()
	if isPreferred && coversWholeTopics {
		d.warnOfWorseBalance(v, leaderCounts, scope)
	}
	if failing := d.warnOfFailingElections(elections); failing > 0 {
		d.plan.election.allFail = failing == len(elections)
	}

	skipped += d.skipStateless(stateless, inScope, scope)
	return plan, partitionCounts{eligible: len(inScope) - skipped, skipped: skipped}
}

// skipStateless skips the partitions that have no state to elect a leader from, and returns their number. If the
// operator has named them, or if there are no others in scope, it refuses the plan instead and returns 0.
func (d *draft) skipStateless(stateless, inScope []model.TopicPartition, scope electionScope) (skipped int) {
	if len(stateless) == 0 {
		return 0
	}

	why := explainStateless(stateless)
	if scope.namesPartitions() || len(stateless) == len(inScope) {
		d.refuse("the partitions have a state", "%s", why)
		return 0
	}
	d.addNote("%s skipped. %s", text.Plural(len(stateless), "partition"), why)
	return len(stateless)
}

// chooseLeaders decides on the winner of each election. It skips an election whose winner must not lead, or would
// discard a better log, and refuses the plan if that leaves none. It returns a plan of the changes and the skips,
// and the elections that it has kept, updated with their winners.
func (d *draft) chooseLeaders(
	cluster leaders.Cluster, strategy model.Strategy, scope electionScope, elections []model.PreviewResult,
) (plan *command.LeaderPlan, kept []model.PreviewResult) {
	// In an unclean election, another replica may have more records than the one that Kafka would elect.
	var betterLeaders map[model.TopicPartition]int32
	if !scope.kafkasChoice {
		betterLeaders = cluster.BetterLeaders(elections)
	}

	plan = &command.LeaderPlan{What: d.plan.What}
	skippedByReason := map[string][]model.TopicPartition{}
	for _, e := range elections {
		change, whySkipped := cluster.ChangeFor(strategy, &e, betterLeaders)
		if e.Error == model.ErrNone {
			e.Verdict.Leader = change.Leader
			whySkipped = cmp.Or(whySkipped, d.leaderObjection(e.TopicPartition, change.Leader))
		}
		if whySkipped != "" {
			skippedByReason[whySkipped] = append(skippedByReason[whySkipped], e.TopicPartition)
			continue
		}

		kept = append(kept, e)
		plan.Changes = append(plan.Changes, change)
	}

	for _, why := range slices.Sorted(maps.Keys(skippedByReason)) {
		skip := command.LeaderSkip{Why: why, Partitions: skippedByReason[why], Unmet: true}
		plan.Skips = append(plan.Skips, skip)
		if len(kept) == 0 {
			d.refuse(newLeadersCheckName, "%s", &skip)
		} else {
			d.warn("%s", &skip)
		}
	}
	return plan, kept
}

// withoutMovingPartitions skips the partitions that are being reassigned, because their first replica
// may be a new one that is still catching up.
func (d *draft) withoutMovingPartitions(v *model.View, elections []model.PreviewResult) (kept []model.PreviewResult) {
	var moving []model.TopicPartition
	for _, e := range elections {
		if leaders.IsMoving(v.Partition(e.TopicPartition)) {
			moving = append(moving, e.TopicPartition)
		} else {
			kept = append(kept, e)
		}
	}

	if len(moving) > 0 {
		d.addNote("%s", &command.LeaderSkip{Why: leaders.BeingMoved, Partitions: moving})
	}
	return kept
}
