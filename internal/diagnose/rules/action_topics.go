package rules

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the plans that reassign partitions, cancel deletions and recreate topics.

// reassign returns a plan that reassigns tp to the target replicas. It uses an admin request, or
// the reassignment znode for a controller that may predate Kafka 2.4.
func (ab *actionBuilder) reassign(kind finding.RemedyKind, words string, tp model.TopicPartition, target []int32) Plan {
	a := action{
		kind:              kind,
		verb:              finding.ActionRun,
		words:             words,
		command:           kstate("reassign", partitionOptions(tp), option("--replicas", model.JoinIDs(target))),
		dashboardCommands: []command.Command{command.Reassign{TopicPartition: tp, Target: target}},
	}

	// If the release is uncertain, replacing a running reassignment still uses the admin request.
	byZnode := ab.predates24() || (ab.mayPredate24() && !ab.view.Partition(tp).Reassigning)
	if byZnode {
		request := znode.EncodeReassignPartitions([]znode.PartitionReassignment{{TopicPartition: tp, Replicas: target}})
		a.changes = []finding.Change{writeChange(znodeCreated, znode.ReassignPartitionsPath, request)}
		return planOf(a)
	}

	a.command = ab.viaBrokers(a.command)
	a.changes = []finding.Change{reassignRequest(tp, target)}
	return planOf(a)
}

// mayPredate24 reports whether the brokers may lack the requests and tools added in Kafka 2.4. It
// returns true only if they are known to be older than 3.0.
func (ab *actionBuilder) mayPredate24() bool {
	if ab.predates24() {
		return true
	}
	releases := ab.releases()
	return !releases.Has(model.IBP_2_4_IV0) && releases.Lacks(model.IBP_3_0_IV0)
}

// reassignRequest returns a simulated request to reassign tp to target. A nil target cancels the
// reassignment.
func reassignRequest(tp model.TopicPartition, target []int32) finding.Change {
	return reassignRequests(map[string][]int32{tp.String(): target})
}

// reassignRequests is like reassignRequest for several partitions, keyed by names such as "orders-0".
func reassignRequests(byPartition map[string][]int32) finding.Change {
	targets, _ := json.Marshal(byPartition)
	return finding.Change{Do: "reassign", Partitions: targets}
}

// cancelReassignment returns a plan that cancels tp's running reassignment.
func (ab *actionBuilder) cancelReassignment(tp model.TopicPartition) Plan {
	original := ab.view.Assignment(tp).Origin()
	return planOf(action{
		kind:              CancelMove,
		verb:              finding.ActionRun,
		words:             fmt.Sprintf("cancel the reassignment, leaving %s on %s", tp, model.NameBrokers(original)),
		command:           ab.viaBrokers(kstate("reassign --cancel", partitionOptions(tp))),
		dashboardCommands: []command.Command{command.Reassign{TopicPartition: tp, Cancel: true}},
		changes:           []finding.Change{reassignRequest(tp, nil)},
	}).withLowerRank()
}

// cancelDeletion returns a plan that cancels the deletion of the given topics. Its simulated
// changes mirror the writes that kstate topics delete --cancel makes.
//
// Once a deletion has begun, the live brokers may have deleted their logs. The command therefore
// rewrites each ISR to hold only brokers that are down, so that an empty replica can't become leader.
func (ab *actionBuilder) cancelDeletion(topics ...string) (plan Plan) {
	a := action{
		kind:    CancelDeletion,
		verb:    finding.ActionRun,
		words:   "cancel the deletion of " + strings.Join(topics, " and "),
		command: kstate("topics delete --cancel"),
	}

	for _, topic := range topics {
		a.command.args = append(a.command.args, "--topic", topic)
		a.dashboardCommands = append(a.dashboardCommands, command.CancelDeletion{Topic: topic})

		for n, p := range ab.view.Topic(topic).Partitions() {
			if p.Leadership == nil {
				continue
			}
			tp := model.TP(topic, n)
			leadership := *p.Leadership
			cancellation := ab.cancellationOf(tp)
			if !cancellation.Begun {
				continue
			}
			if cancellation.ComesBackEmpty() {
				// All replicas are on live brokers, so none is sure to have kept its log.
				plan.loses = append(plan.loses, tp)
				continue
			}

			leadership.ISR = cancellation.ISR
			data := znode.EncodePartitionState(leadership)
			a.changes = append(a.changes, writeChange(znodeSet, znode.TopicPartitionStatePath(tp), data))
			caveat := "the deletion has started, so only brokers that are down may still have the records"
			if ab.doubtfulOutages()[topic] {
				caveat = "a deletion request was removed, perhaps after some of these replicas had deleted their logs"
			}
			plan.caveats = finding.Clauses{caveat}
		}

		// A topic that is half-deleted has already lost its deletion request.
		if !ab.needsCancelling(topic) {
			a.changes = append(a.changes, finding.Change{Do: znodeDeleted, Path: znode.DeleteTopicPath(topic)})
		}
	}

	// A running controller keeps the deletion in memory, so it has to be replaced.
	if ab.controllerStatus().Status != model.ControllerAbsent {
		a.changes = append(a.changes, moveController().Changes()...)
	}

	plan.actions = []action{a}
	if slices.ContainsFunc(topics, ab.cancelNeedsElection) {
		return plan.withCaveat("any of them may be empty, so none will lead until you elect the one with the most records")
	}
	return plan
}

// recreate returns a plan that deletes a topic through the normal deletion process and creates it
// again with the same assignment and config.
func (ab *actionBuilder) recreate(topic string) Plan {
	// Copy the assignment both for the simulation and for the command, which takes it as "1:2,2:3".
	assignment := znode.TopicAssignment{Version: 3}
	var replicaLists []string
	for n, p := range ab.view.Topic(topic).Partitions() {
		replicas := p.Assignment.Replicas
		assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
			Partition:         n,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
		replicaLists = append(replicaLists, strings.ReplaceAll(model.JoinIDs(replicas), ",", ":"))
	}
	assignmentFlag := option("--replica-assignment", strings.Join(replicaLists, ","))

	settings := ab.topicSettings(topic)
	var configFlags []string
	for _, key := range sortedKeys(settings) {
		configFlags = append(configFlags, "--config", key+"="+settings[key])
	}

	deleteTopic := action{
		kind:    RecreateTopic,
		verb:    finding.ActionRun,
		words:   "delete the topic " + topic,
		command: kstate("topics delete", option("--topic", topic)),
		changes: []finding.Change{{Do: znodeCreated, Path: znode.DeleteTopicPath(topic)}},
	}
	createTopic := action{
		kind:    RecreateTopic,
		verb:    finding.ActionRun,
		words:   "recreate it",
		command: kstate("topics create", option("--topic", topic), assignmentFlag, configFlags),
		changes: []finding.Change{
			writeChange(znodeCreated, znode.TopicConfigPath(topic), znode.EncodeConfig(settings)),
			writeChange(znodeCreated, znode.TopicPath(topic), znode.EncodeTopic(assignment)),
		},
	}
	return Plan{actions: []action{deleteTopic, createTopic}}
}
