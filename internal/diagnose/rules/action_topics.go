package rules

import (
	"encoding/json"
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// reassign returns a plan that reassigns tp to the target replicas. It uses an admin request, or
// the reassignment znode for a controller that may predate Kafka 2.4.
func (pl *planner) reassign(kind model.RemedyKind, words string, tp model.TopicPartition, target []int32) Plan {
	a := action{kind: kind, verb: model.ActionRun, words: words, screen: []model.Command{model.Reassign{TopicPartition: tp, Target: target}},
		command: kstate("reassign", partitionOptions(tp), option("--replicas", model.JoinIDs(target)))}
	if pl.predates24() || pl.mayPredate24() && !pl.view.Partition(tp).Reassigning {
		request := model.EncodeReassignPartitions([]model.PartitionReassignment{{TopicPartition: tp, Replicas: target}})
		a.changes = []model.Change{writing(znodeCreated, model.ReassignPartitionsPath, request)}
		return planOf(a)
	}
	a.command.args = append(a.command.args, pl.bootstrapOption()...)
	a.changes = []model.Change{reassignRequest(tp, target)}
	return planOf(a)
}

// mayPredate24 reports whether the brokers may lack the requests and tools added in Kafka 2.4. It
// returns true only if they are known to be older than 3.0.
func (pl *planner) mayPredate24() bool {
	return pl.predates24() || !pl.release().Has(model.IBP_2_4_IV0) && pl.release().Lacks(model.IBP_3_0_IV0)
}

// reassignRequest returns a simulated request to reassign tp to target. A nil target cancels the
// reassignment.
func reassignRequest(tp model.TopicPartition, target []int32) model.Change {
	return reassignRequests(map[string][]int32{tp.String(): target})
}

func reassignRequests(byPartition map[string][]int32) model.Change {
	targets, _ := json.Marshal(byPartition)
	return model.Change{Do: "reassign", Partitions: targets}
}

func (pl *planner) cancelMove(tp model.TopicPartition) Plan {
	return planOf(action{kind: CancelMove, verb: model.ActionRun,
		words:   fmt.Sprintf("cancel the reassignment, leaving %s on %s", tp, brokers(pl.view.Assignment(tp).Origin())),
		command: kstate("reassign --cancel", partitionOptions(tp), pl.bootstrapOption()),
		screen:  []model.Command{model.Reassign{TopicPartition: tp, Cancel: true}},
		changes: []model.Change{reassignRequest(tp, nil)}}).asRetreat()
}

// cancelDeletion returns a plan that cancels the deletion of the given topics. Its simulated
// changes mirror the writes that kstate topics delete --cancel makes.
func (pl *planner) cancelDeletion(topics ...string) (plan Plan) {
	a := action{kind: CancelDeletion, verb: model.ActionRun, words: "cancel the deletion of " + strings.Join(topics, " and "), command: kstate("topics delete --cancel")}
	severalAreDown := false
	for _, topic := range topics {
		a.command.args = append(a.command.args, "--topic", topic)
		for n, p := range pl.view.Topic(topic).Partitions() {
			if p.Leadership == nil {
				continue
			}
			l, tp := *p.Leadership, model.TP(topic, n)
			switch isr, begun := state.KeptISR(&l.LeaderAndIsr, p.Assignment.Replicas, pl.view.Live()); {
			case !begun:
			case len(isr) == 0:
				plan.loses = append(plan.loses, tp)
			default:
				l.ISR = isr
				plan.caveat = "the deletion has started, so only brokers that are down may still have the records"
				severalAreDown = severalAreDown || len(model.Without(p.Assignment.Replicas, pl.view.Live())) > 1
				a.changes = append(a.changes, writing(znodeSet, model.TopicPartitionStatePath(tp), model.EncodePartitionState(l)))
			}
		}
		if pl.halfDeleted()[topic] != state.Yes {
			a.changes = append(a.changes, model.Change{Do: znodeDeleted, Path: model.DeleteTopicPath(topic)})
		}
		a.screen = append(a.screen, model.CancelDeletion{Topic: topic})
	}
	if pl.status().Status != model.ControllerAbsent {
		a.changes = append(a.changes, moveController().Changes()...)
	}
	plan.actions = []action{a}
	if severalAreDown {
		return plan.noting("any of them may be empty, so save a copy of their logs before you start one")
	}
	return plan
}

// recreate returns a plan that deletes a topic through the normal deletion process and creates it
// again with the same assignment and config.
func (pl *planner) recreate(topic string) Plan {
	assignment := model.TopicAssignment{Version: 3}
	var replicas, configs []string
	for n, p := range pl.view.Topic(topic).Partitions() {
		assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: p.Assignment.Replicas}})
		replicas = append(replicas, strings.ReplaceAll(model.JoinIDs(p.Assignment.Replicas), ",", ":"))
	}
	settings := pl.topicSettings(topic)
	for _, key := range sorted(settings) {
		configs = append(configs, "--config", key+"="+settings[key])
	}
	remove := action{kind: RecreateTopic, verb: model.ActionRun, words: "delete the topic " + topic, command: kstate("topics delete", option("--topic", topic)),
		changes: []model.Change{{Do: znodeCreated, Path: model.DeleteTopicPath(topic)}}}
	create := action{kind: RecreateTopic, verb: model.ActionRun, words: "recreate it",
		command: kstate("topics create", option("--topic", topic), option("--replica-assignment", strings.Join(replicas, ",")), configs),
		changes: []model.Change{
			writing(znodeCreated, model.TopicConfigPath(topic), model.EncodeConfig(settings)),
			writing(znodeCreated, model.TopicPath(topic), model.EncodeTopic(assignment)),
		}}
	return Plan{actions: []action{remove, create}}
}
