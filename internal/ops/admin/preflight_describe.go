package admin

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// maxNamesShown is how many names or findings a warning lists before it counts the rest.
const maxNamesShown = 12

// describeTrial adds warnings and expected results to a plan that has been tested on a simulated copy
// of the cluster. The diff says what the plan has done to that copy.
func describeTrial(p *Plan, diff *whatif.Difference, before, after decodedSnapshot) {
	expectStuckDeletions(p, diff, before)
	expectNewlyOnline(p, diff.Online, before)
	expectRequestedDeletions(p, diff.Gone)

	delays := findLagDelays(p, after.cluster.View())
	warnOfLostRecords(p, diff)
	warnOfUnknownISRs(p, diff.Guessed)
	warnOfDeletedLogs(p, diff)
	warnOfIgnoredController(p, diff.Rejecting)
	warnOfUnrequestedDeletions(p, diff.Gone)
	warnOfLagDelays(p, delays)
	warnOfNewFindings(p, before, after, irrelevantFindingFilter(p, diff, delays))
}

// deletionWillFinish reports whether a trial has removed the topic altogether, and not only its logs.
func deletionWillFinish(diff *whatif.Difference, topic string) bool {
	return slices.Contains(diff.Gone, topic)
}

// expectStuckDeletions says when the brokers will delete the logs of topics whose deletion won't finish.
func expectStuckDeletions(p *Plan, diff *whatif.Difference, before decodedSnapshot) {
	for _, topic := range diff.Erased {
		if !deletionWillFinish(diff, topic) {
			p.Expect = append(p.Expect, command.Expectation{Text: describeLogDeletion(before.cluster, topic)})
		}
	}
}

// expectNewlyOnline lists the offline partitions that will get a leader.
func expectNewlyOnline(p *Plan, partitions []model.TopicPartition, before decodedSnapshot) {
	if len(partitions) == 0 {
		return
	}

	p.Expect = append(p.Expect, command.Expectation{
		Kind: command.OnlineExpectation,
		Text: "these partitions get a leader: " + text.FirstOf(partitions, maxNamesShown, ", "),
	})
	if heardFromBrokers := before.snap.Brokers.Informative(); !heardFromBrokers {
		p.Notes = append(p.Notes, "a partition will stay offline if its log directory has failed (pass --ask-brokers)")
	}
}

// expectRequestedDeletions confirms that the deletions which the plan requests will finish.
func expectRequestedDeletions(p *Plan, deletedTopics []string) {
	for _, topic := range deletedTopics {
		if hasOp(p, model.OpCreate, znode.DeleteTopicPath(topic)) {
			p.Expect = append(p.Expect, command.Expectation{Text: "nothing is blocking the deletion"})
		}
	}
}

// warnOfLostRecords warns of the partitions that will lose records in an election.
func warnOfLostRecords(p *Plan, diff *whatif.Difference) {
	if len(diff.Lost) == 0 {
		return
	}

	partitions := text.FirstOf(diff.Lost, maxNamesShown, ", ")
	isConditional := len(diff.Losses) > 0 && !slices.ContainsFunc(diff.Losses, whatif.Loss.IsCertain)
	losesEverything := slices.ContainsFunc(diff.Losses, func(l whatif.Loss) bool { return l.All })
	switch {
	case isConditional: // as in "records will be LOST from t-0 if ..."
		p.warnOf(lossOfRecords, "records will be LOST from %s%s. Check the logs first: kstate audit --ask-brokers",
			partitions, whatif.Condition(diff.Losses))
	case losesEverything:
		p.warnOf(lossOfRecords,
			"empty replicas will be elected, and records will be LOST: %s. To keep what is left, see: kstate audit --ask-brokers",
			partitions)
	default:
		p.warnOf(lossOfRecords, "out-of-sync replicas will be elected, and records will be LOST: %s", partitions)
	}
}

// warnOfUnknownISRs warns of partitions that will get a leader although they have lost their state znode.
func warnOfUnknownISRs(p *Plan, partitions []model.TopicPartition) {
	if len(partitions) == 0 {
		return
	}
	p.warnOf(lossOfRecords,
		"records will be LOST if any of a partition's replicas was not in sync (ZooKeeper no longer shows which were): %s",
		text.FirstOf(partitions, maxNamesShown, ", "))
}

// warnOfDeletedLogs warns if the brokers will delete the logs of an internal topic, or if a failover makes them
// delete those of a topic whose deletion will then get stuck.
func warnOfDeletedLogs(p *Plan, diff *whatif.Difference) {
	for _, topic := range diff.Erased {
		consequence := rules.EffectOfDeletion(topic) // "" except for Kafka's internal topics
		switch {
		case consequence != "":
			p.warnOf(lossOfRecords, "the deletion of %s will continue: %s", topic, consequence)
		case p.failover.kind != noIntendedFailover && !deletionWillFinish(diff, topic):
			p.warnOf(lossOfRecords, "the deletion of %s will continue and delete records", topic)
		}
	}
}

// warnOfIgnoredController warns of the partitions with replicas that will reject the controller's requests.
func warnOfIgnoredController(p *Plan, replicas []whatif.RejectingReplica) {
	if len(replicas) == 0 {
		return
	}

	var partitions []model.TopicPartition
	for _, r := range replicas {
		partitions = append(partitions, r.TopicPartition)
	}
	p.warnOf(lossOfService,
		"afterwards ZooKeeper will look healthy, but brokers will ignore the controller for %s. See: kstate audit",
		text.FirstOf(slices.Compact(partitions), maxNamesShown, ", "))
}

// warnOfUnrequestedDeletions warns of the deletions that will finish although the plan doesn't request them.
func warnOfUnrequestedDeletions(p *Plan, deletedTopics []string) {
	for _, topic := range deletedTopics {
		marker := znode.DeleteTopicPath(topic)
		if requestsDeletion := hasOp(p, model.OpCreate, marker); requestsDeletion {
			continue
		}

		cancelsDeletion := hasOp(p, model.OpDelete, marker)
		switch {
		case cancelsDeletion:
			p.warnOf(lossOfRecords,
				"nothing in ZooKeeper is blocking the deletion of %s, so it may finish before you cancel it", topic)
		case p.wouldDeleteWithoutDrop(topic): // kstate's own controller is paused, and would delete it anyway
			p.warnOf(lossOfRecords,
				"only the pause is holding back the deletion of %s; it will continue and delete all records", topic)
		default:
			p.warnOf(lossOfRecords, "a blocked deletion will resume: %s will be deleted", topic)
		}
	}
}

// warnOfNewFindings warns of the relevant problems that an audit finds after the change but not before.
func warnOfNewFindings(p *Plan, before, after decodedSnapshot, isIrrelevant func(finding.Finding) bool) {
	findingsBefore := slices.DeleteFunc(rules.OfCluster(before.cluster).Findings(), isIrrelevant)
	findingsAfter := slices.DeleteFunc(rules.OfCluster(after.cluster).Findings(), isIrrelevant)
	for _, warning := range rules.DescribeNewFindings(findingsBefore, findingsAfter, maxNamesShown) {
		p.warnOf(lossOfService, "afterwards, %s", warning)
	}
}

// irrelevantFindingFilter returns a function that reports whether a finding only results from the simulation, or
// repeats what the plan says already.
func irrelevantFindingFilter(p *Plan, diff *whatif.Difference, delays lagDelays) func(finding.Finding) bool {
	isDescribed := setOf(whatif.Names(slices.Concat(diff.Lost, diff.Online)))
	isDelayed := setOf(whatif.Names(delays.partitions))
	return func(f finding.Finding) bool {
		switch {
		case f.Kind == rules.ControllerNotRegistered:
			return true // the simulated controller is not a broker
		case f.Kind == rules.LeftoverThrottle && p.throttle.promisesRemoval:
			return true // kstate will remove the throttle, but the simulation doesn't
		case f.Kind == rules.ReassignmentInProgress && isDelayed[f.Partition]:
			return true
		}
		return isDescribed[f.Partition]
	}
}
