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
	warnOfLostRecords(p, diff)
	warnOfUnknownISRs(p, diff.Guessed)
	describeErasedTopics(p, diff, before)
	warnOfIgnoredController(p, diff.Rejecting)
	describeNewlyOnline(p, diff.Online, before)
	describeCompletedDeletions(p, diff.Gone)

	delayed := warnOfLaggingReplicas(p, after.cluster.View())
	warnOfNewFindings(p, diff, before, after, delayed)
}

// warnOfLostRecords warns of the partitions that will lose records in an election.
func warnOfLostRecords(p *Plan, diff *whatif.Difference) {
	if len(diff.Lost) == 0 {
		return
	}

	partitions := text.FirstOf(diff.Lost, maxNamesShown, ", ")
	ifClause := whatif.Condition(diff.Losses) // " if ...", or "" if any loss is certain
	losesEverything := slices.ContainsFunc(diff.Losses, func(l whatif.Loss) bool { return l.All })
	switch {
	case ifClause != "":
		p.warnOf(lossOfRecords, "records will be LOST from %s%s. Check the logs first: kstate audit --ask-brokers",
			partitions, ifClause)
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

// describeErasedTopics describes the topics whose logs the brokers will delete, whether or not the
// topic's deletion will then finish.
func describeErasedTopics(p *Plan, diff *whatif.Difference, before decodedSnapshot) {
	for _, topic := range diff.Erased {
		getsStuck := !slices.Contains(diff.Gone, topic)
		if getsStuck {
			p.Expect = append(p.Expect, command.Expectation{Text: describeLogDeletion(before.cluster, topic)})
		}

		consequence := rules.EffectOfDeletion(topic) // "" except for Kafka's internal topics
		switch {
		case consequence != "":
			p.warnOf(lossOfRecords, "the deletion of %s will continue: %s", topic, consequence)
		case getsStuck && p.failover.kind != noFailover:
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

// describeNewlyOnline lists the offline partitions that will get a leader.
func describeNewlyOnline(p *Plan, partitions []model.TopicPartition, before decodedSnapshot) {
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

// describeCompletedDeletions describes the topics whose deletion will finish. That is good news only
// if the plan itself requests the deletion.
func describeCompletedDeletions(p *Plan, topics []string) {
	for _, topic := range topics {
		requestsDeletion := hasOp(p, model.OpCreate, znode.DeleteTopicPath(topic))
		cancelsDeletion := hasOp(p, model.OpDelete, znode.DeleteTopicPath(topic))
		switch {
		case requestsDeletion:
			p.Expect = append(p.Expect, command.Expectation{Text: "nothing is blocking the deletion"})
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

// warnOfNewFindings warns of the problems that an audit finds after the change but not before, unless
// the plan has already described them. The delayed set names the partitions whose reassignment the plan
// already says will wait.
func warnOfNewFindings(p *Plan, diff *whatif.Difference, before, after decodedSnapshot, delayed map[string]bool) {
	described := setOf(whatif.Names(slices.Concat(diff.Lost, diff.Online)))
	isIrrelevant := func(f finding.Finding) bool {
		switch {
		case f.Kind == rules.ControllerNotRegistered:
			return true // the simulated controller is not a broker
		case f.Kind == rules.LeftoverThrottle && p.throttle.cleansUp:
			return true // kstate will remove the throttle, but the simulation doesn't
		case f.Kind == rules.ReassignmentInProgress && delayed[f.Partition]:
			return true
		}
		return described[f.Partition]
	}

	oldFindings := slices.DeleteFunc(rules.OfCluster(before.cluster).Findings(), isIrrelevant)
	newFindings := slices.DeleteFunc(rules.OfCluster(after.cluster).Findings(), isIrrelevant)
	for _, warning := range rules.DescribeNewFindings(oldFindings, newFindings, maxNamesShown) {
		p.warnOf(lossOfService, "afterwards, %s", warning)
	}
}
