package rules

import (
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
// See state.Cluster.HalfDeleted, whose verdict for a topic is either Yes or Undecided, and
// state.DoubtfulOutages, whose topics get the remedies of Yes because those lose nothing if the doubt is unfounded.

// suspectedTopics returns the sorted topics that are or may be half deleted.
func (rp *remedyPlanner) suspectedTopics() []string {
	topics := slices.Concat(sortedKeys(rp.halfDeleted()), sortedKeys(rp.doubtfulOutages()))
	slices.Sort(topics)
	return slices.Compact(topics)
}

// cancelHalfDeletions returns a plan that cancels the deletion of half-deleted topics, saving the logs that
// remain on dead brokers. Cancelling moves the controller, so one plan covers all the topics.
func (rp *remedyPlanner) cancelHalfDeletions() Plan {
	var topics []string
	var down []int32
	for _, topic := range rp.suspectedTopics() {
		if rp.needsCancelling(topic) {
			topics = append(topics, topic)
			down = append(down, rp.downHosts(topic)...)
		}
	}

	// If some of the brokers have to wait, their own remedy applies. WithFirstAid adds the cancellation to it.
	group := rp.startGroup(down)
	if rp.mustQueryBeforeStarting(group) || rp.startLast(group) != nil {
		return rp.bringBack(group)
	}
	return rp.cancelToKeepLogs(topics, rp.startInOrder(group, rp.leaderlessPartitions()))
}

// cancelToKeepLogs returns a plan that cancels the deletion of half-deleted topics before it carries out starts, which
// starts brokers that host them.
func (rp *remedyPlanner) cancelToKeepLogs(topics []string, starts Plan) Plan {
	cancel := rp.cancelDeletion(topics...).withTextAppended(" to keep what is left")

	// kstate refuses to cancel such a deletion without querying the brokers.
	cmd := &cancel.actions[0].command
	cmd.args = append(cmd.args, "--ask-brokers")

	if !slices.ContainsFunc(topics, rp.cancelNeedsElection) {
		return sequence(cancel, starts)
	}
	if !starts.actions[len(starts.actions)-1].isReadOnly() {
		starts = sequence(starts, rp.auditToCompareLogs())
	}

	// The controller that takes over must not elect an emptied replica by itself.
	mayNotBeUnclean := func(topic string) bool { return !rp.mayBeUnclean(topic) }
	disableUnclean := rp.disableUnclean(slices.DeleteFunc(slices.Clone(topics), mayNotBeUnclean))
	return sequence(disableUnclean, cancel, starts.without(disableUnclean))
}

// mustQueryBeforeStarting reports whether a group of dead brokers hosts a topic that may be half deleted, and the live
// brokers have yet to be asked about it. Starting any of the group may lose records, or erase a sign.
func (rp *remedyPlanner) mustQueryBeforeStarting(group []int32) bool {
	if rp.answers().Asked() || len(rp.view.Live()) == 0 {
		return false
	}
	isAtRisk := func(topic string) bool {
		_, isSuspected := rp.suspectsDeletion(topic)
		return (isSuspected || rp.doubtfulOutages()[topic]) && overlap(rp.downHosts(topic), group)
	}
	return slices.ContainsFunc(rp.suspectedTopics(), isAtRisk)
}

// queryBeforeStarting returns a step that leaves the start of the given brokers to an audit that queries the others.
func queryBeforeStarting(ids []int32) Plan {
	task := "query the brokers before you start " + model.NameBrokers(ids) + ", and follow the advice that you get then"
	plan := askBrokers(task)
	plan.postponed = ids
	return plan
}

// willLoseISR reports whether the cancellation that precedes any start of tp's brokers empties its ISR.
func (rp *remedyPlanner) willLoseISR(tp model.TopicPartition) bool {
	return rp.needsCancelling(tp.Topic) && rp.cancellationOf(tp).NeedsElection()
}

// startLast returns the brokers of a group that are in the ISR of a half-deleted partition with several possible
// holders. Such a broker may have an intact disk and no records, because it was up when the deletion began. If that
// holds for all of the group or for none, the result is nil.
func (rp *remedyPlanner) startLast(group []int32) []int32 {
	isSuspect := map[int32]bool{}
	for _, p := range rp.leaderlessPartitions() {
		if rp.willLoseISR(p.TopicPartition) {
			for _, id := range p.deadInSync {
				isSuspect[id] = true
			}
		}
	}

	suspects := slices.DeleteFunc(slices.Clone(group), func(id int32) bool { return !isSuspect[id] })
	if len(suspects) == 0 || len(suspects) == len(group) {
		return nil
	}
	return suspects
}

// auditBeforeStarting returns a step that leaves the start of the given brokers to the next audit.
func auditBeforeStarting(ids []int32) Plan {
	plan := auditAgain().withTextAppended(" before you start %s", model.NameBrokers(ids))
	plan.postponed = ids
	return plan
}

// downHosts returns the dead brokers that have replicas of topic.
func (rp *remedyPlanner) downHosts(topic string) []int32 {
	var hosts []int32
	for _, p := range rp.view.Topic(topic).Partitions() {
		hosts = append(hosts, model.Without(p.Assignment.Replicas, hosts)...)
	}
	return rp.downOf(hosts)
}

// lookForLogs proposes checking whether a possibly half-deleted topic still has its logs, and then
// moving the controller. Moving the controller is the right fix only if the logs still exist.
func (rp *remedyPlanner) lookForLogs(findings []*finding.Finding) []Proposal {
	check := askBrokers("query the brokers to see whether they still have the logs")
	if rp.answers().Informative() {
		check = inspectionStep("check the brokers' disks to see whether the in-sync replicas still have their logs")
	}
	return append([]Proposal{{Plan: check}}, moveControllerElsewhere(rp, findings)...)
}
