package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// Before Kafka 2.4, there is no request for an unclean election, and a reassignment can't reorder the replicas of
// an offline partition. The plans in this file use a topic config and a znode edit instead.

// electUncleanByConfig returns a plan that runs unclean elections for all the offline partitions of the given topics.
func (ab *actionBuilder) electUncleanByConfig(topics []string) Plan {
	// The reordering must come first. From Kafka 2.1 on, enabling unclean election elects leaders immediately.
	return sequence(ab.putBestFirst(topics), ab.allowUncleanOnce(topics))
}

// putBestFirst returns a plan that edits the topic znodes to move each offline partition's best replica to the
// front of its assignment. The plan is empty if no partition needs that.
func (ab *actionBuilder) putBestFirst(topics []string) Plan {
	var edits []Plan
	for _, topic := range topics {
		byPartition := ab.reorderingsInTopic(topic)
		if len(byPartition) == 0 {
			continue
		}

		first := sortedKeys(byPartition)[0]
		example := byPartition[first]
		description := fmt.Sprintf(
			"reorder the replicas for %s in %s, or Kafka will elect a shorter log (in partition %d, broker %d has %s)",
			text.Plural(len(byPartition), "partition"), topic, first, example.best, example.advantage)
		reorder := func(partition int32, assignment *model.ReplicaAssignment) {
			if r, found := byPartition[partition]; found {
				assignment.Replicas = r.newOrder
			}
		}
		edits = append(edits, ab.rewriteAssignment(description, topic, reorder))
	}

	if len(edits) == 0 {
		return Plan{}
	}
	return sequence(
		series(edits, "reorder the replicas for %d topics, or Kafka will elect shorter logs", len(edits)),
		moveController().withTextAppended(" so that it reads the new order"))
}

// reorderingsInTopic returns the reorderings that a topic needs, by partition number. It omits the partitions that
// are being reassigned, because the reassignment dictates their order.
func (ab *actionBuilder) reorderingsInTopic(topic string) map[int32]replicaReordering {
	byPartition := map[int32]replicaReordering{}
	for partition := range ab.view.Topic(topic).Partitions() {
		tp := model.TP(topic, partition)
		if r, needed := ab.neededReordering(tp); needed && !ab.isOrWillBeReassigned(tp) {
			byPartition[partition] = r
		}
	}
	return byPartition
}

// allowUncleanOnce returns a plan that enables unclean election for the given topics, moves the
// controller and disables the setting again. The controller has to move because before 2.1 it doesn't react
// to the config change. Kafka 2.1: KafkaController.TopicUncleanLeaderElectionEnable.
func (ab *actionBuilder) allowUncleanOnce(topics []string) Plan {
	toChange := slices.DeleteFunc(slices.Clone(topics), ab.allowsUnclean)
	enable := ab.configureAll(AllowUnclean, toChange, model.UncleanSetting, "true")
	failover := moveController().withTextAppended(" and wait until it has elected leaders")
	disable := ab.configureAll(AllowUnclean, toChange, model.UncleanSetting, "false")

	// By the time disable runs, enable has created any config znode that is missing today.
	return sequence(enable, failover, disable.assumingZnodesExist())
}

// assumingZnodesExist returns a copy of p that simulates setting its znodes instead of creating them. All of p's
// changes must be znode writes.
func (p Plan) assumingZnodesExist() Plan {
	p.actions = slices.Clone(p.actions)
	for i := range p.actions {
		writes := slices.Clone(p.actions[i].changes)
		for j := range writes {
			writes[j].Do = znodeSet
		}
		p.actions[i].changes = writes
	}
	return p
}
