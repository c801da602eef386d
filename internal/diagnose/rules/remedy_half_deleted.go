package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the remedies for half-deleted topics. A topic is half-deleted if its marker in
// /admin/delete_topics was removed by hand after the brokers had been told to delete its logs. The
// only remaining logs may then be on brokers that were down, and each obvious fix can destroy them:
//   - If those brokers start, the current controller finishes the deletion, which it still has queued.
//   - If the controller moves, the new one elects an emptied replica, and the others truncate to match.
//
// See state.Cluster.HalfDeleted, whose verdict for a topic is either Yes or Undecided.

// cancelHalfDeletions returns a plan that cancels the deletion of half-deleted topics, saving the logs that
// remain on dead brokers. Cancelling moves the controller, so one plan covers all the topics.
func (adv *adviser) cancelHalfDeletions() Plan {
	var topics []string
	var down []int32
	for _, topic := range sortedKeys(adv.halfDeleted()) {
		if adv.halfDeleted()[topic] == state.Yes {
			topics = append(topics, topic)
			down = append(down, adv.downHosts(topic)...)
		}
	}

	cancel := adv.cancelToKeepLogs(topics)
	return then(cancel, adv.startInOrder(adv.startGroup(down), adv.leaderlessPartitions()))
}

// cancelToKeepLogs returns the step that must precede the start of any broker that hosts the given half-deleted topics.
func (adv *adviser) cancelToKeepLogs(topics []string) Plan {
	plan := adv.cancelDeletion(topics...).withTextAppended(" to keep what is left")

	// kstate refuses to cancel such a deletion without querying the brokers.
	cmd := &plan.actions[0].command
	cmd.args = append(cmd.args, "--ask-brokers")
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
func (adv *adviser) lookForLogs(findings []*model.Finding) []Proposal {
	check := askBrokers("query the brokers to see whether they still have the logs")
	if adv.answers().Informative() {
		check = look("check the brokers' disks to see whether the in-sync replicas still have their logs")
	}
	return append([]Proposal{{Plan: check}}, anotherController(adv, findings)...)
}
