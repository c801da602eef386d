package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that cancel a topic's deletion or recreate a topic. Each has the commands for the
// operator, and the equivalent znode changes for kstate to simulate.

// cancelDeletion returns a plan that cancels the deletion of the given topics.
func (ab *actionBuilder) cancelDeletion(topics ...string) Plan {
	effects := ab.predictCancellation(topics)
	plan := planOf(cancelDeletionAction(topics, effects.changes))
	plan.mayLoseRecords = effects.emptied

	// The caveats are read in this order, and the second continues the first.
	plan = plan.withCaveat(ab.deletedLogsCaveat(effects.topicsWithNewISRs))
	if slices.ContainsFunc(topics, ab.cancellationNeedsElection) {
		plan = plan.withCaveat("any of them may be empty, so none will lead until you elect the one with the most records")
	}
	return plan
}

// cancellationEffects describes what "kstate topics delete --cancel" would do.
type cancellationEffects struct {
	changes           []finding.Change       // its znode writes, and the controller move that follows
	topicsWithNewISRs []string               // the topics in which it has to rewrite an ISR
	emptied           []model.TopicPartition // the partitions that may have no records left
}

// predictCancellation returns the effects of cancelling the deletion of the given topics.
func (ab *actionBuilder) predictCancellation(topics []string) (effects cancellationEffects) {
	for _, topic := range topics {
		isrWrites, emptied := ab.isrWritesToCancelDeletion(topic)
		effects.changes = append(effects.changes, isrWrites...)
		effects.emptied = append(effects.emptied, emptied...)
		if len(isrWrites) > 0 {
			effects.topicsWithNewISRs = append(effects.topicsWithNewISRs, topic)
		}

		// Remove the deletion request, unless someone already has, and thereby left the topic half deleted.
		if !ab.mustCancelBeforeStart(topic) {
			removeRequest := finding.Change{Do: znodeDeleted, Path: znode.DeleteTopicPath(topic)}
			effects.changes = append(effects.changes, removeRequest)
		}
	}

	// A running controller keeps the deletion in memory, so it has to be replaced.
	if ab.controllerStatus().Status != model.ControllerAbsent {
		effects.changes = append(effects.changes, moveController().Changes()...)
	}
	return effects
}

// cancelDeletionAction returns the only action of cancelDeletion's plan, with the given simulated changes.
func cancelDeletionAction(topics []string, changes []finding.Change) action {
	var topicFlags []string
	var dashboardCommands []command.Command
	for _, topic := range topics {
		topicFlags = append(topicFlags, "--topic", topic)
		dashboardCommands = append(dashboardCommands, command.CancelDeletion{Topic: topic})
	}
	return action{
		kind:              CancelDeletion,
		verb:              finding.ActionRun,
		description:       "cancel the deletion of " + strings.Join(topics, " and "),
		command:           kstate("topics delete --cancel", topicFlags),
		dashboardCommands: dashboardCommands,
		changes:           changes,
	}
}

// isrWritesToCancelDeletion returns the state znode writes for the partitions that the topic's deletion has reached.
// The live brokers may have deleted their logs. So each new ISR holds only brokers that are down, and an empty
// replica can't become the leader.
//
// A partition whose replicas are all on live brokers may have no records left. It is listed in emptied instead.
func (ab *actionBuilder) isrWritesToCancelDeletion(
	topic string,
) (writes []finding.Change, emptied []model.TopicPartition) {
	for n, partition := range ab.view.Topic(topic).Partitions() {
		tp := model.TP(topic, n)
		outcome := ab.cancellationOf(tp)
		if partition.Leadership == nil || !outcome.Begun {
			continue // the deletion hasn't touched this partition
		}
		if outcome.ComesBackEmpty() {
			emptied = append(emptied, tp)
			continue
		}

		leadership := *partition.Leadership
		leadership.ISR = outcome.ISR
		data := znode.EncodePartitionState(leadership)
		writes = append(writes, znodeWriteChange(znodeSet, znode.TopicPartitionStatePath(tp), data))
	}
	return writes, emptied
}

// deletedLogsCaveat returns a caveat that replicas of the topics may have deleted their logs, or "" if there
// are no topics. A deletion that has certainly started outranks one that is only suspected.
func (ab *actionBuilder) deletedLogsCaveat(topics []string) string {
	if len(topics) == 0 {
		return ""
	}

	deletionOnlySuspected := ab.topicsAtRiskOfErasure()
	for _, topic := range topics {
		if !deletionOnlySuspected[topic] {
			return "the deletion has started, so only brokers that are down may still have the records"
		}
	}
	return "a deletion request was removed, perhaps after some of these replicas had deleted their logs"
}

// recreateTopic returns a plan that deletes a topic through the normal deletion process and creates it
// again with the same assignment and config.
func (ab *actionBuilder) recreateTopic(topic string) Plan {
	assignment := znode.TopicAssignment{Version: 3} // the znode format since Kafka 2.8
	for n, partition := range ab.view.Topic(topic).Partitions() {
		assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
			Partition:         n,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: partition.Assignment.Replicas},
		})
	}
	settings := ab.topicSettings(topic)

	deleteTopic := planOf(action{
		kind:        RecreateTopic,
		verb:        finding.ActionRun,
		description: "delete the topic " + topic,
		command:     kstate("topics delete", option("--topic", topic)),
		changes:     []finding.Change{{Do: znodeCreated, Path: znode.DeleteTopicPath(topic)}},
	})
	createTopic := planOf(action{
		kind:        RecreateTopic,
		verb:        finding.ActionRun,
		description: "recreate it",
		command:     createTopicCommand(topic, assignment, settings),
		changes: []finding.Change{
			znodeWriteChange(znodeCreated, znode.TopicConfigPath(topic), znode.EncodeConfig(settings)),
			znodeWriteChange(znodeCreated, znode.TopicPath(topic), znode.EncodeTopic(assignment)),
		},
	})
	return sequence(deleteTopic, createTopic)
}

// createTopicCommand returns a command such as
//
//	kstate topics create --topic orders --replica-assignment 1:2,2:3 --config retention.ms=-1
func createTopicCommand(topic string, assignment znode.TopicAssignment, settings map[string]string) commandLine {
	var replicaLists []string
	for _, partition := range assignment.Partitions {
		var ids []string
		for _, id := range partition.Replicas {
			ids = append(ids, fmt.Sprint(id))
		}
		replicaLists = append(replicaLists, strings.Join(ids, ":"))
	}
	assignmentFlag := option("--replica-assignment", strings.Join(replicaLists, ","))

	var configFlags []string
	for _, key := range sortedKeys(settings) {
		configFlags = append(configFlags, "--config", key+"="+settings[key])
	}
	return kstate("topics create", option("--topic", topic), assignmentFlag, configFlags)
}
