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
func (adv *adviser) suspectedTopics() []string {
	topics := slices.Concat(sortedKeys(adv.halfDeleted()), sortedKeys(adv.doubtfulOutages()))
	slices.Sort(topics)
	return slices.Compact(topics)
}

// cancelHalfDeletions returns a plan that cancels the deletion of half-deleted topics, saving the logs that
// remain on dead brokers. Cancelling moves the controller, so one plan covers all the topics.
func (adv *adviser) cancelHalfDeletions() Plan {
	var topics []string
	var down []int32
	for _, topic := range adv.suspectedTopics() {
		if adv.needsCancelling(topic) {
			topics = append(topics, topic)
			down = append(down, adv.downHosts(topic)...)
		}
	}

	// If some of the brokers have to wait, their own remedy applies. WithFirstAid adds the cancellation to it.
	group := adv.startGroup(down)
	if adv.mustQueryBeforeStarting(group) || adv.startLast(group) != nil {
		return adv.bringBack(group)
	}
	return adv.cancelToKeepLogs(topics, adv.startInOrder(group, adv.leaderlessPartitions()))
}

// cancelToKeepLogs returns a plan that cancels the deletion of half-deleted topics before it carries out starts, which
// starts brokers that host them.
func (adv *adviser) cancelToKeepLogs(topics []string, starts Plan) Plan {
	cancel := adv.cancelDeletion(topics...).withTextAppended(" to keep what is left")

	// kstate refuses to cancel such a deletion without querying the brokers.
	cmd := &cancel.actions[0].command
	cmd.args = append(cmd.args, "--ask-brokers")

	if !slices.ContainsFunc(topics, adv.cancelNeedsElection) {
		return then(cancel, starts)
	}
	if !starts.actions[len(starts.actions)-1].isReadOnly() {
		starts = then(starts, adv.auditToCompareLogs())
	}

	// The controller that takes over must not elect an emptied replica by itself.
	mayNotBeUnclean := func(topic string) bool { return !adv.mayBeUnclean(topic) }
	disableUnclean := adv.disableUnclean(slices.DeleteFunc(slices.Clone(topics), mayNotBeUnclean))
	return then(disableUnclean, cancel, starts.without(disableUnclean))
}

// mustQueryBeforeStarting reports whether a group of dead brokers hosts a topic that may be half deleted, and the live
// brokers have yet to be asked about it. Starting any of the group may lose records, or erase a sign.
func (adv *adviser) mustQueryBeforeStarting(group []int32) bool {
	if adv.answers().Asked() || len(adv.view.Live()) == 0 {
		return false
	}
	isAtRisk := func(topic string) bool {
		_, isSuspected := adv.suspectsDeletion(topic)
		return (isSuspected || adv.doubtfulOutages()[topic]) && overlap(adv.downHosts(topic), group)
	}
	return slices.ContainsFunc(adv.suspectedTopics(), isAtRisk)
}

// queryBeforeStarting returns a step that leaves the start of the given brokers to an audit that queries the others.
func queryBeforeStarting(ids []int32) Plan {
	task := "query the brokers before you start " + nameBrokers(ids) + ", and follow the advice that you get then"
	plan := askBrokers(task)
	plan.postponed = ids
	return plan
}

// willLoseISR reports whether the cancellation that precedes any start of tp's brokers empties its ISR.
func (adv *adviser) willLoseISR(tp model.TopicPartition) bool {
	return adv.needsCancelling(tp.Topic) && adv.cancellationOf(tp).NeedsElection()
}

// startLast returns the brokers of a group that are in the ISR of a half-deleted partition with several possible
// holders. Such a broker may have an intact disk and no records, because it was up when the deletion began. If that
// holds for all of the group or for none, the result is nil.
func (adv *adviser) startLast(group []int32) []int32 {
	isSuspect := map[int32]bool{}
	for _, p := range adv.leaderlessPartitions() {
		if adv.willLoseISR(p.TopicPartition) {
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
	plan := auditAgain().withTextAppended(" before you start %s", nameBrokers(ids))
	plan.postponed = ids
	return plan
}

// downHosts returns the dead brokers that have replicas of topic.
func (adv *adviser) downHosts(topic string) []int32 {
	var hosts []int32
	for _, p := range adv.view.Topic(topic).Partitions() {
		hosts = append(hosts, model.Without(p.Assignment.Replicas, hosts)...)
	}
	return adv.downOf(hosts)
}

// lookForLogs proposes checking whether a possibly half-deleted topic still has its logs, and then
// moving the controller. Moving the controller is the right fix only if the logs still exist.
func (adv *adviser) lookForLogs(findings []*finding.Finding) []Proposal {
	check := askBrokers("query the brokers to see whether they still have the logs")
	if adv.answers().Informative() {
		check = look("check the brokers' disks to see whether the in-sync replicas still have their logs")
	}
	return append([]Proposal{{Plan: check}}, anotherController(adv, findings)...)
}
