package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file describes the predicted results of elections to the operator, mostly by adding lines to a draft plan.
// An election is given as a model.PreviewResult, which holds the old leader and either the new one or an error.

// WhyElectionUnavailable explains why an election with strategy s can't be requested on a live cluster
// and what to do instead. It returns "" if the election can be requested.
func WhyElectionUnavailable(s model.Strategy) string {
	switch s {
	case model.PreferredStrategy, model.OfflineUncleanStrategy:
		return ""
	case model.OfflineStrategy:
		return "an offline election can't be requested. " +
			"The controller runs one automatically when a leader fails or a broker in the ISR starts. " +
			"For advice, run kstate why partition. If you accept data loss, pass --strategy unclean"
	case model.ReassignStrategy:
		return "this election runs as part of a reassignment, so use kstate reassign. " +
			"When the old leader is removed, the first new replica becomes the leader"
	}
	return "this election runs as part of a controlled shutdown. " +
		"Stop the broker (SIGTERM, kafka-server-stop), and the controller will elect new leaders"
}

// whyNoElection says that none of the eligible partitions needs an election.
func whyNoElection(f *electionForecast) string {
	skipped := len(f.moving) + len(f.stateless)
	eligible := len(f.inScope) - skipped

	isPreferred := f.strategy == model.PreferredStrategy
	switch {
	case isPreferred && skipped > 0:
		return fmt.Sprintf("every eligible partition is already led by its preferred replica (%d checked)", eligible)
	case isPreferred:
		return fmt.Sprintf("every partition is already led by its preferred replica (%d checked)", eligible)
	case skipped > 0:
		return fmt.Sprintf("an unclean election is not needed: every eligible partition has a live leader (%d)",
			eligible)
	}
	return fmt.Sprintf("an unclean election is not needed: every partition has a live leader (%d)", eligible)
}

// explainStateless says why the partitions, of which there must be at least one, can't have an election.
func explainStateless(partitions []model.TopicPartition) string {
	first := model.PartitionAsSubject(partitions[0])
	return fmt.Sprintf("Kafka cannot run an election for a partition that never had a leader, "+
		"or whose state or replicas are missing: %s. See: kstate why %s",
		text.FirstOf(partitions, maxListed, ", "), finding.WhyArguments(first))
}

// expectElections adds a line for each election to the plan's expected results, with Kafka's internal topics last,
// and sets the plan's Outcome to a summary. It returns the elections' effect on each broker's leader count.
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
	from := model.LeaderName(r.OldLeader)
	to := r.Verdict.Leader
	allowsUnclean := r.Verdict.Strategy == model.OfflineUncleanStrategy
	brokersWereQueried := d.planner.queriedCluster != nil

	switch {
	case r.Error != model.ErrNone:
		return fmt.Sprintf("leader %s (unchanged because %s)", from, r.Why)
	case r.Verdict.Unclean:
		loss := cmp.Or(d.describeUncleanLoss(r), "any records it is missing will be lost")
		return fmt.Sprintf("leader %s -> %d, UNCLEAN: %s", from, to, loss)
	case allowsUnclean && brokersWereQueried:
		return fmt.Sprintf("leader %s -> %d, which is in sync", from, to)
	case allowsUnclean: // ZooKeeper alone doesn't show a failed log directory
		return fmt.Sprintf("leader %s -> %d, which is in sync, unless its log directory has failed", from, to)
	}
	return fmt.Sprintf("leader %s -> %d", from, to)
}

// warnOfWorseBalance warns if the elections will leave the leaders less evenly spread over the brokers.
func (d *draft) warnOfWorseBalance(v *model.View, counts []model.LeaderCount, scope electionScope) {
	imbalance := leaders.LessEven(v, counts) // a complete clause, or ""
	if imbalance == "" {
		return
	}

	var warning string
	if coversAllTopics := scope.topic == "" && !scope.namesPartitions(); coversAllTopics {
		warning = fmt.Sprintf("%s. To even it out instead, run kstate elect balance", imbalance)
	} else {
		warning = fmt.Sprintf("%s, not counting other topics. To even it out instead, run kstate elect balance",
			imbalance)
	}
	d.plan.warnOfKind(riskOfFailure, command.LessEvenWarning, warning)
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

		// One in-sync replica is enough, so add a broker only if toStart has none for this partition.
		isCovered := slices.ContainsFunc(downInSync, func(id int32) bool { return slices.Contains(toStart, id) })
		if !isCovered {
			toStart = append(toStart, downInSync[0])
		}
	}
	slices.Sort(toStart)

	if len(toStart) == 0 {
		return ""
	}
	return text.Pluralf(len(toStart),
		"To avoid data loss, start %s instead, if it still has its data.",
		"To avoid data loss, start %s instead, if they still have their data.",
		model.NameBrokers(toStart))
}
