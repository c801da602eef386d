package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for half-deleted topics. A topic is half-deleted if its marker in
// /admin/delete_topics was removed by hand after the brokers had been told to delete its logs. The
// only remaining logs may then be on brokers that were down, and each obvious fix can destroy them:
//   - If those brokers start, the current controller finishes the deletion, which it still has queued.
//   - If the controller moves, the new one elects an emptied replica, and the others truncate to match.
//
// The safe fix is to cancel the deletion, which removes the emptied replicas from the ISRs, and only then
// to start the brokers. kstate recognizes such topics in two ways:
//   - halfDeleted has those for which it is certain, or for which the znodes suggest it.
//   - doubtfulOutages has those that look like an ordinary outage, but show traces of a removed marker.
//     They are treated like the certain ones, because cancelling loses nothing if there was no deletion.

// cancelHalfDeletions returns a plan that cancels the deletion of half-deleted topics, saving the logs that
// remain on dead brokers. Cancelling moves the controller, so one plan covers all the topics.
func (rp *remedyPlanner) cancelHalfDeletions() Plan {
	var topics []string
	var dead []int32
	for _, topic := range rp.possiblyHalfDeletedTopics() {
		if rp.needsCancelling(topic) {
			topics = append(topics, topic)
			dead = append(dead, rp.deadBrokersHosting(topic)...)
		}
	}
	toStart := rp.startGroup(dead) // includes any other dead brokers that must start with them

	// If some of the brokers can't start yet, use the usual plan for dead brokers, which postpones their
	// start. WithFirstAid later adds the cancellation to that plan.
	if rp.mustQueryBeforeStarting(toStart) || rp.brokersToStartLast(toStart) != nil {
		return rp.startSafely(toStart)
	}
	return rp.cancelToKeepLogs(topics, rp.startInOrder(toStart, rp.leaderlessPartitions()))
}

// cancelToKeepLogs returns a plan that cancels the deletion of half-deleted topics and then carries out
// startPlan, which starts brokers that host them.
func (rp *remedyPlanner) cancelToKeepLogs(topics []string, startPlan Plan) Plan {
	cancel := rp.cancelDeletion(topics...).withTextAppended(" to keep what is left")

	// The plan's only command, "kstate topics delete --cancel", rejects such topics unless it may query the brokers.
	cmd := &cancel.actions[0].command
	cmd.args = append(cmd.args, "--ask-brokers")

	if !slices.ContainsFunc(topics, rp.cancellationNeedsElection) {
		return sequence(cancel, startPlan)
	}

	// Several dead brokers may have a partition's records, so the operator must elect the longest log.
	// The controller that takes over must not elect an emptied replica by itself.
	disableUnclean := rp.disableUnclean(rp.topicsThatMayElectUnclean(topics))

	// An audit finds the longest log. Add one, unless startPlan already ends with an inspection.
	if lastAction := startPlan.actions[len(startPlan.actions)-1]; !lastAction.isReadOnly() {
		startPlan = sequence(startPlan, rp.auditToCompareLogs())
	}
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

// mustQueryBeforeStarting reports whether the given dead brokers host a topic that may be half-deleted,
// and the live brokers have yet to be queried. Starting any of the dead ones may then lose records, or
// erase the evidence of the deletion.
func (rp *remedyPlanner) mustQueryBeforeStarting(dead []int32) bool {
	if rp.answers().Asked() || len(rp.view.Live()) == 0 {
		return false
	}
	for _, topic := range rp.possiblyHalfDeletedTopics() {
		// This leaves out a topic whose leaders the controller may just not have elected yet.
		_, looksDeleted := rp.suspectsDeletion(topic)
		if (looksDeleted || rp.doubtfulOutages()[topic]) && overlap(rp.deadBrokersHosting(topic), dead) {
			return true
		}
	}
	return false
}

// brokersToStartLast returns those of the given dead brokers that should start after the rest, because the
// deletion may have emptied their logs. Such a broker is in the ISR of a half-deleted partition, but may
// have been up when the deletion began. If that holds for all of the brokers or for none, it returns nil.
func (rp *remedyPlanner) brokersToStartLast(dead []int32) []int32 {
	mayBeEmptied := map[int32]bool{}
	for _, p := range rp.leaderlessPartitions() {
		if rp.cancellationEmptiesISR(p.TopicPartition) {
			for _, id := range p.deadInSync {
				mayBeEmptied[id] = true
			}
		}
	}

	var last []int32
	for _, id := range dead {
		if mayBeEmptied[id] {
			last = append(last, id)
		}
	}
	if len(last) == len(dead) {
		return nil
	}
	return last
}

// cancellationEmptiesISR reports whether tp's deletion must be cancelled before its brokers start, and
// cancelling will empty its ISR. That happens if several replicas may still have the records.
func (rp *remedyPlanner) cancellationEmptiesISR(tp model.TopicPartition) bool {
	return rp.needsCancelling(tp.Topic) && rp.cancellationOf(tp).NeedsElection()
}

// queryBeforeStarting returns a step that postpones the start of the given brokers until an audit has
// queried the others.
func queryBeforeStarting(ids []int32) Plan {
	query := askBrokers(fmt.Sprintf("query the brokers before you start %s, and follow the advice that you get then",
		model.NameBrokers(ids)))
	query.postponedStarts = ids
	return query
}

// auditBeforeStarting returns a step that postpones the start of the given brokers until the next audit.
func auditBeforeStarting(ids []int32) Plan {
	plan := auditAgain().withTextAppended(" before you start %s", model.NameBrokers(ids))
	plan.postponedStarts = ids
	return plan
}

// possiblyHalfDeletedTopics returns the sorted topics that are or may be half-deleted.
func (rp *remedyPlanner) possiblyHalfDeletedTopics() []string {
	topics := slices.Concat(sortedKeys(rp.halfDeleted()), sortedKeys(rp.doubtfulOutages()))
	slices.Sort(topics)
	return slices.Compact(topics)
}

// deadBrokersHosting returns the dead brokers that have replicas of topic.
func (rp *remedyPlanner) deadBrokersHosting(topic string) []int32 {
	return rp.downBrokersAmong(rp.topicHosts(topic))
}
