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

// namesShown is how many names or findings a warning lists before it counts the rest.
const namesShown = 12

// describeTrial turns what has happened to the preflight's copy of the cluster into the plan's
// warnings and expected results.
func describeTrial(p *Plan, diff *whatif.Difference, before, after decodedSnapshot) {
	describeLosses(p, diff)
	if len(diff.Guessed) > 0 {
		p.warnOf(lossOfRecords, warnLossIfOutOfSync, text.FirstOf(diff.Guessed, namesShown, ", "))
	}
	describeErasedTopics(p, diff, before)

	var ignored []model.TopicPartition
	for _, r := range diff.Rejecting {
		ignored = append(ignored, r.TopicPartition)
	}
	if len(ignored) > 0 {
		p.warnOf(lossOfService, warnBrokersIgnoreController, text.FirstOf(slices.Compact(ignored), namesShown, ", "))
	}

	if len(diff.Online) > 0 {
		description := "these partitions get a leader: " + text.FirstOf(diff.Online, namesShown, ", ")
		p.Expect = append(p.Expect, command.Expectation{Kind: command.OnlineExpectation, Text: description})
		if !before.snap.Brokers.Informative() {
			p.Notes = append(p.Notes, "a partition will stay offline if its log directory has failed (pass --ask-brokers)")
		}
	}
	describeCompletedDeletions(p, diff.Gone)

	delayed := warnOfLaggingReplicas(p, after.cluster.View())
	warnOfNewFindings(p, diff, before, after, delayed)
}

// describeLosses warns of the partitions that will lose records in an election.
func describeLosses(p *Plan, diff *whatif.Difference) {
	if len(diff.Lost) == 0 {
		return
	}

	lost := text.FirstOf(diff.Lost, namesShown, ", ")
	condition := whatif.Condition(diff.Losses)
	switch {
	case condition != "":
		p.warnOf(lossOfRecords, "records will be LOST from %s%s. Check the logs first: kstate audit --ask-brokers",
			lost, condition)
	case slices.ContainsFunc(diff.Losses, func(l whatif.Loss) bool { return l.All }):
		p.warnOf(lossOfRecords, warnEmptyReplicasElected, lost)
	default:
		p.warnOf(lossOfRecords, "out-of-sync replicas will be elected, and records will be LOST: %s", lost)
	}
}

// describeErasedTopics describes the topics whose logs the brokers will delete.
func describeErasedTopics(p *Plan, diff *whatif.Difference, before decodedSnapshot) {
	for _, topic := range diff.Erased {
		getsStuck := !slices.Contains(diff.Gone, topic)
		if getsStuck {
			p.Expect = append(p.Expect, command.Expectation{Text: describeLogDeletion(before.cluster, topic)})
		}

		if consequence := rules.IfDeleted(topic); consequence != "" {
			p.warnOf(lossOfRecords, "the deletion of %s will continue: %s", topic, consequence)
		} else if p.failover.kind != noFailover && getsStuck {
			p.warnOf(lossOfRecords, "the deletion of %s will continue and delete records", topic)
		}
	}
}

// describeCompletedDeletions describes the topics whose deletion will finish. That is good news only
// if the plan itself requests the deletion.
func describeCompletedDeletions(p *Plan, topics []string) {
	for _, topic := range topics {
		marker := znode.DeleteTopicPath(topic)
		switch {
		case hasOp(p, model.OpCreate, marker):
			p.Expect = append(p.Expect, command.Expectation{Text: "nothing is blocking the deletion"})
		case hasOp(p, model.OpDelete, marker):
			p.warnOf(lossOfRecords, warnMayFinishFirst, topic)
		case p.wouldDeleteWithoutDrop(topic):
			p.warnOf(lossOfRecords, warnOnlyPauseHoldsBack, topic)
		default:
			p.warnOf(lossOfRecords, "a blocked deletion will resume: %s will be deleted", topic)
		}
	}
}

// warnOfNewFindings warns of the problems that an audit finds after the change but not before. It
// omits what the plan has already described, including the delayed reassignments, which are given by
// partition name.
func warnOfNewFindings(p *Plan, diff *whatif.Difference, before, after decodedSnapshot, delayed map[string]bool) {
	described := setOf(whatif.Names(slices.Concat(diff.Lost, diff.Online)))
	isIrrelevant := func(f finding.Finding) bool {
		kind := f.Kind
		if kind == rules.ControllerNotRegistered {
			return true // the simulated controller is not a broker
		}
		if kind == rules.LeftoverThrottle && p.throttle.cleansUp {
			return true // the copy doesn't include the clean-up
		}
		return described[f.Partition] || (delayed[f.Partition] && kind == rules.ReassignmentInProgress)
	}

	oldFindings := slices.DeleteFunc(rules.OfCluster(before.cluster).Findings(), isIrrelevant)
	newFindings := slices.DeleteFunc(rules.OfCluster(after.cluster).Findings(), isIrrelevant)
	for _, warning := range rules.DescribeNewFindings(oldFindings, newFindings, namesShown) {
		p.warnOf(lossOfService, "afterwards, %s", warning)
	}
}

// The longer warnings about a trial.
const (
	warnLossIfOutOfSync = "records will be LOST if any of a partition's replicas was not in sync (ZooKeeper no " +
		"longer shows which were): %s"
	warnBrokersIgnoreController = "afterwards ZooKeeper will look healthy, " +
		"but brokers will ignore the controller for %s. See: kstate audit"
	warnEmptyReplicasElected = "empty replicas will be elected, and records will be LOST: %s. To keep what is left, " +
		"see: kstate audit --ask-brokers"
	warnMayFinishFirst = "nothing in ZooKeeper is blocking the deletion of %s, " +
		"so it may finish before you cancel it"
	warnOnlyPauseHoldsBack = "only the pause is holding back the deletion of %s; " +
		"it will continue and delete all records"
)
