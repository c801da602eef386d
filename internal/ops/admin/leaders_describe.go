package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file words the predicted results of elections for the operator. An election is given as a
// model.PreviewResult, which holds the old leader and either the new one or an error.

// whyNoElection says that none of the eligible partitions needs an election.
func (d *draft) whyNoElection(strategy model.Strategy, counts partitionCounts) string {
	subject := "every partition"
	if counts.skipped > 0 {
		subject = "every eligible partition"
	}
	if strategy == model.PreferredStrategy {
		return fmt.Sprintf("%s is already led by its preferred replica (%d checked)", subject, counts.eligible)
	}
	return fmt.Sprintf("an unclean election is not needed: %s has a live leader (%d)", subject, counts.eligible)
}

const whyStatelessCannotElect = "Kafka cannot run an election for a partition that never had a leader, " +
	"or whose state or replicas are missing"

func explainStateless(partitions []model.TopicPartition) string {
	return fmt.Sprintf("%s: %s. See: kstate why %s", whyStatelessCannotElect,
		text.FirstOf(partitions, maxListed, ", "), finding.WhyArguments(model.PartitionAsSubject(partitions[0])))
}

// expectElections adds the elections to the expected results, those of Kafka's internal topics
// last, and sums them up in the plan's Outcome. It returns their effect on each broker's leader count.
func (d *draft) expectElections(v *model.View, elections []model.PreviewResult) []model.LeaderCount {
	sorted := slices.Clone(elections)
	slices.SortStableFunc(sorted, func(a, b model.PreviewResult) int { return finding.InternalLast(a.Topic, b.Topic) })
	for i := range sorted {
		d.plan.expectFor(sorted[i].TopicPartition, "%s", d.electionResultText(&sorted[i]))
	}

	var preview model.ElectionPreview
	preview.Summarize(v, sorted)
	d.plan.Outcome = preview.Tally.String()
	return preview.Leaders
}

// electionResultText describes the predicted result of one election, as in "leader 2 -> 1".
func (d *draft) electionResultText(r *model.PreviewResult) string {
	from := "leader " + model.LeaderName(r.OldLeader)
	to := r.Verdict.Leader
	switch {
	case r.Error != model.ErrNone:
		return from + " (unchanged because " + r.Why + ")"
	case r.Verdict.Unclean:
		return fmt.Sprintf("%s -> %d, UNCLEAN: %s", from, to, cmp.Or(d.knownLoss(r), "any records it is missing will be lost"))
	case r.Verdict.Strategy == model.OfflineUncleanStrategy && d.planner.queried == nil:
		return fmt.Sprintf("%s -> %d, which is in sync, unless its log directory has failed", from, to)
	case r.Verdict.Strategy == model.OfflineUncleanStrategy:
		return fmt.Sprintf("%s -> %d, which is in sync", from, to)
	}
	return fmt.Sprintf("%s -> %d", from, to)
}

// warnOfWorseBalance warns if the elections will leave the leaders less evenly spread over the brokers.
func (d *draft) warnOfWorseBalance(v *model.View, counts []model.LeaderCount, scope electionScope) {
	warning := leaders.LessEven(v, counts)
	if warning == "" {
		return
	}
	if scope.topic != "" || scope.namesPartitions() {
		warning += ", not counting other topics"
	}
	d.plan.warnOfKind(hindrance, command.LessEvenWarning, warning+". To even it out instead, run kstate elect balance")
}

// warnOfFailingElections warns of the elections that are predicted to fail, and returns their number.
func (d *draft) warnOfFailingElections(elections []model.PreviewResult) int {
	var failing []model.TopicPartition
	for _, e := range elections {
		if e.Error != model.ErrNone {
			failing = append(failing, e.TopicPartition)
		}
	}
	if len(failing) > 0 {
		d.warn("no new leader can be elected right now for %s: %s",
			text.Plural(len(failing), "partition"), rules.Examples(failing))
	}
	return len(failing)
}

// describeLosslessAlternative returns a sentence that names brokers whose return would make the plan's
// unclean elections unnecessary. It returns "" if there is no unclean election, or if one of them has
// no in-sync replica on a broker that is down.
func describeLosslessAlternative(v *model.View, plan *command.LeaderPlan) string {
	up := v.LiveOrShuttingDown()
	var toStart []int32
	for _, c := range plan.Changes {
		if !c.Unclean {
			continue
		}
		downInSync := model.Without(v.Partition(c.TopicPartition).ISR(), up)
		if len(downInSync) == 0 {
			return ""
		}

		// One in-sync replica is enough, so name another broker only if none of them is named yet.
		isCovered := slices.ContainsFunc(downInSync, func(id int32) bool { return slices.Contains(toStart, id) })
		if !isCovered {
			toStart = append(toStart, downInSync[0])
		}
	}
	slices.Sort(toStart)

	switch len(toStart) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("To avoid data loss, start broker %d instead, if it still has its data.", toStart[0])
	}
	return fmt.Sprintf("To avoid data loss, start brokers %s instead, if they still have their data.", model.JoinIDs(toStart))
}
