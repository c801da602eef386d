package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file has the remedies for half-deleted topics. A topic is half-deleted if its marker in
// /admin/delete_topics was removed by hand after the brokers had been told to delete its logs. The
// only remaining logs may then be on brokers that were down, and each obvious fix can destroy them:
//   - If those brokers start, the current controller finishes the deletion, which it still has queued.
//   - If the controller moves, the new one elects an emptied replica, and the others truncate to match.
//
// The safe fix is to cancel the deletion, which removes the emptied replicas from the ISRs, and only then
// to start the brokers. A topic is possibly half-deleted in three cases:
//   - It certainly is, so mustCancelBeforeStart holds for it.
//   - It looks like an ordinary outage, but shows traces of a removed marker (see topicsAtRiskOfErasure). Then
//     mustCancelBeforeStart holds too, because cancelling loses nothing if there was no deletion.
//   - The znodes only suggest it. Then the brokers' logs have to be checked first.

// cancelHalfDeletions returns a plan that saves the logs of half-deleted topics that remain on dead
// brokers. Cancelling moves the controller, so one plan covers all the topics.
func (rp *remedyPlanner) cancelHalfDeletions() Plan {
	var topics []string
	var dead []int32
	for _, topic := range rp.possiblyHalfDeletedTopics() {
		if rp.mustCancelBeforeStart(topic) {
			topics = append(topics, topic)
			dead = append(dead, rp.deadBrokersHosting(topic)...)
		}
	}
	toStart := rp.brokersToStartTogether(dead) // includes any other dead brokers that must start with them

	// The usual plan for dead brokers postpones the starts that aren't safe yet. Like any plan that
	// starts such brokers, it is given the cancellation as a precaution; see WithRealClusterSteps.
	if rp.mustPostponeSomeStarts(toStart) {
		return rp.startSafely(toStart)
	}
	return rp.cancelToKeepLogs(topics, rp.startInOrder(toStart, rp.leaderlessPartitions()))
}

// cancelToKeepLogs returns a plan that cancels the deletion of half-deleted topics and then carries out
// startPlan, which starts brokers that host them.
func (rp *remedyPlanner) cancelToKeepLogs(topics []string, startPlan Plan) Plan {
	// "kstate topics delete --cancel" rejects half-deleted topics unless it may query the brokers.
	cancel := rp.cancelDeletion(topics...).withFlagAppended("--ask-brokers").withTextAppended(" to keep what is left")
	if !slices.ContainsFunc(topics, rp.cancellationNeedsElection) {
		return sequence(cancel, startPlan)
	}

	// Several dead brokers may have a partition's records, so the operator must elect the longest log,
	// which an audit finds.
	if !startPlan.endsWithInspection() {
		startPlan = sequence(startPlan, rp.auditToCompareLogs())
	}

	// The controller that takes over must not elect an emptied replica by itself. So unclean election
	// is disabled before the cancellation, and startPlan needn't disable it again.
	disableUnclean := rp.disableUnclean(rp.topicsThatMayElectUnclean(topics))
	return sequence(disableUnclean, cancel, startPlan.withoutActionsOf(disableUnclean))
}

// proposeCheckingLogs proposes checking whether a possibly half-deleted topic still has its logs, and then
// moving the controller. Moving the controller is the right fix only if the logs still exist.
func (rp *remedyPlanner) proposeCheckingLogs(findings []*finding.Finding) []Proposal {
	check := askBrokers("query the brokers to see whether they still have the logs")
	if rp.answers().Informative() { // they have already responded to a query
		check = inspectionStep("check the brokers' disks to see whether the in-sync replicas still have their logs")
	}
	return append([]Proposal{{Plan: check}}, moveControllerElsewhere(rp, findings)...)
}

// possiblyHalfDeletedTopics returns the sorted topics that are or may be half-deleted.
func (rp *remedyPlanner) possiblyHalfDeletedTopics() []string {
	topics := slices.Concat(sortedKeys(rp.halfDeletedTopics()), sortedKeys(rp.topicsAtRiskOfErasure()))
	slices.Sort(topics)
	return slices.Compact(topics)
}

// deadBrokersHosting returns the dead brokers that have replicas of topic.
func (rp *remedyPlanner) deadBrokersHosting(topic string) []int32 {
	return rp.downBrokersAmong(rp.topicHosts(topic))
}
