package admin

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// An electionForecast says what will become of each partition in the scope of an election.
type electionForecast struct {
	strategy model.Strategy
	scope    electionScope

	inScope   []model.TopicPartition
	moving    []model.TopicPartition // skipped, because they are being reassigned
	stateless []model.TopicPartition // skipped, because they have no state to elect a leader from

	elections  []model.PreviewResult // the elections to request, with their winners or errors
	leaderPlan *command.LeaderPlan   // their changes, and the elections that are skipped because of their winners
}

// forecastElections works out which elections the partitions in scope need. It doesn't change the draft.
func (d *draft) forecastElections(
	cluster leaders.Cluster, strategy model.Strategy, scope electionScope,
) *electionForecast {
	v := cluster.View
	f := &electionForecast{strategy: strategy, scope: scope, inScope: scope.partitionsIn(v)}

	var needed []model.PreviewResult
	needed, f.stateless = state.ToElect(v, strategy, f.inScope)

	// The first replica of a partition that is being reassigned may be a new one that is still catching up.
	if strategy == model.PreferredStrategy && !scope.namesPartitions() {
		needed, f.moving = separateMovingPartitions(v, needed)
	}

	f.leaderPlan, f.elections = d.chooseLeaders(cluster, strategy, scope, needed)
	return f
}

// separateMovingPartitions takes out the elections of the partitions that are being reassigned.
func separateMovingPartitions(
	v *model.View, elections []model.PreviewResult,
) (others []model.PreviewResult, moving []model.TopicPartition) {
	for _, e := range elections {
		if leaders.IsMoving(v.Partition(e.TopicPartition)) {
			moving = append(moving, e.TopicPartition)
		} else {
			others = append(others, e)
		}
	}
	return others, moving
}

// chooseLeaders decides on the winner of each election. It skips an election whose winner must not lead, or would
// discard a better log. It returns the changes and the skips, and the elections that it has kept, with their winners.
func (d *draft) chooseLeaders(
	cluster leaders.Cluster, strategy model.Strategy, scope electionScope, elections []model.PreviewResult,
) (leaderPlan *command.LeaderPlan, kept []model.PreviewResult) {
	// In an unclean election, another replica may have more records than the one that Kafka would elect.
	var betterLeaders map[model.TopicPartition]int32
	if !scope.acceptsKafkasLeader {
		betterLeaders = cluster.BetterLeaders(elections)
	}

	leaderPlan = &command.LeaderPlan{What: d.plan.What}
	skippedByReason := map[string][]model.TopicPartition{}
	for _, e := range elections {
		change, whySkipped := cluster.ChangeFor(strategy, &e, betterLeaders)
		if e.Error == model.ErrNone {
			e.Verdict.Leader = change.Leader // it may be one of the better leaders
			whySkipped = cmp.Or(whySkipped, d.leaderObjection(e.TopicPartition, change.Leader))
		}
		if whySkipped != "" {
			skippedByReason[whySkipped] = append(skippedByReason[whySkipped], e.TopicPartition)
			continue
		}

		kept = append(kept, e)
		leaderPlan.Changes = append(leaderPlan.Changes, change)
	}

	for _, why := range slices.Sorted(maps.Keys(skippedByReason)) {
		skip := command.LeaderSkip{Why: why, Partitions: skippedByReason[why], Unmet: true}
		leaderPlan.Skips = append(leaderPlan.Skips, skip)
	}
	return leaderPlan, kept
}

// addElectionForecast adds the expected results of the elections to the draft, with notes and warnings.
// It refuses the plan if the operator's request can't be met at all.
func (d *draft) addElectionForecast(v *model.View, f *electionForecast) {
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			d.addNote("skipping %s because it is being deleted", t.Name)
		}
	}
	if len(f.moving) > 0 {
		d.addNote("%s", &command.LeaderSkip{Why: leaders.BeingMoved, Partitions: f.moving})
	}
	if len(f.elections) > 0 || len(f.leaderPlan.Skips) > 0 {
		d.addNoteIfBrokersNotQueried()
	}
	d.warnOrRefuseSkippedElections(f)

	leadersPerBroker := d.expectElections(v, f.elections)

	// The effect on the balance is known only if v has the leaders of all the partitions of its topics.
	coversWholeTopics := !f.scope.namesPartitions() || len(f.inScope) == v.PartitionCount()
	if f.strategy == model.PreferredStrategy && coversWholeTopics {
		d.warnOfWorseBalance(v, leadersPerBroker, f.scope)
	}

	if failing := f.failingPartitions(); len(failing) > 0 {
		d.warn("no new leader can be elected right now for %s: %s",
			text.Plural(len(failing), "partition"), rules.ListPartitions(failing))
		d.plan.election.allFail = len(failing) == len(f.elections)
	}
	d.noteOrRefuseStateless(f)
}

// warnOrRefuseSkippedElections warns of the elections that chooseLeaders has skipped. If it has left none,
// the plan is refused instead.
func (d *draft) warnOrRefuseSkippedElections(f *electionForecast) {
	for _, skip := range f.leaderPlan.Skips {
		if len(f.elections) == 0 {
			d.refuse(newLeadersCheckName, "%s", &skip)
		} else {
			d.warn("%s", &skip)
		}
	}
}

// noteOrRefuseStateless notes the partitions that have no state. If the operator has named them, or if there
// are no others in scope, the plan is refused instead.
func (d *draft) noteOrRefuseStateless(f *electionForecast) {
	if len(f.stateless) == 0 {
		return
	}

	why := explainStateless(f.stateless)
	if f.scope.namesPartitions() || len(f.stateless) == len(f.inScope) {
		d.refuse("the partitions have a state", "%s", why)
	} else {
		d.addNote("%s skipped. %s", text.Plural(len(f.stateless), "partition"), why)
	}
}

// failingPartitions returns the partitions whose elections are predicted to fail.
func (f *electionForecast) failingPartitions() (failing []model.TopicPartition) {
	for _, e := range f.elections {
		if e.Error != model.ErrNone {
			failing = append(failing, e.TopicPartition)
		}
	}
	return failing
}
