package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// An orphan is a partition that has a znode but is missing from its topic's assignment. That happens
// if an old assignment is written over a topic that has gained partitions since. The brokers keep
// serving those partitions, and the controller needs their state znodes to elect leaders, so an
// orphan's znode can't simply be deleted. Kafka: KafkaController.processPartitionModifications.

// settleOrphan returns the plans for a partition znode that is missing from its topic's assignment.
// The partition is added back if a broker has its log, and otherwise the znode is deleted.
func (adv *adviser) settleOrphan(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	if adv.brokersWithLogOf(tp) != nil {
		return []Plan{adv.addOrphansBack(tp)}
	}

	// No broker has reported a log. That is proof only if all that could have one have listed their logs.
	if adv.answers().Asked() {
		candidates := slices.Concat(adv.view.Live(), adv.orphanReplicas(tp))
		logsUnknown := func(id int32) bool { return !adv.answers().Knows(id, state.AboutLogs) }
		if !slices.ContainsFunc(candidates, logsUnknown) {
			return []Plan{adv.remove(f.Path)}
		}
	}

	return []Plan{firstCase(
		adv.remove(f.Path).when("if no broker has a log for "+f.Partition+" (--ask-brokers checks the live ones)"),
		adv.addOrphansBack(tp).when("if a broker has a log for it"),
	)}
}

// brokersWithLogOf returns the brokers that reported having a log for tp.
func (adv *adviser) brokersWithLogOf(tp model.TopicPartition) (ids []int32) {
	for _, id := range adv.answers().IDs() {
		if _, found := adv.answers().Log(id, tp); found {
			ids = append(ids, id)
		}
	}
	return ids
}

// orphanReplicas returns the likely replicas of a partition that is missing from its topic's
// assignment: its ISR members and any brokers that have its log. It returns nil if the state znode
// can't be read.
func (adv *adviser) orphanReplicas(tp model.TopicPartition) []int32 {
	if adv.facts.Snapshot == nil {
		return nil
	}

	node := adv.facts.Snapshot.Znodes.Znode(znode.TopicPartitionStatePath(tp))
	leadership, ok, err := znode.DecodePartitionState(node.Path, node.Data)
	if !ok || err != nil {
		return nil
	}
	return model.Distinct(slices.Concat(leadership.ISR, adv.brokersWithLogOf(tp)))
}

// addOrphansBack returns a plan that adds an orphaned partition back to its topic's assignment. The
// same write also restores the topic's other orphaned partitions. The plan isn't simulated, because
// simulated brokers have no logs for these partitions.
func (adv *adviser) addOrphansBack(orphan model.TopicPartition) Plan {
	path := znode.TopicPath(orphan.Topic)

	// If the replicas are unknown, the operator has to supply the new assignment.
	if len(adv.orphanReplicas(orphan)) == 0 {
		return adv.thenMoveController(adv.write("add "+orphan.String()+" back to "+path, path, nil))
	}

	var restored []model.TopicPartition
	var assignments []znode.PartitionAssignment
	for _, n := range adv.znodes.Orphans(orphan.Topic) {
		tp := model.TP(orphan.Topic, n)
		if replicas := adv.orphanReplicas(tp); len(replicas) > 0 {
			restored = append(restored, tp)
			assignments = append(assignments, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
		}
	}

	words := "add " + NamePartitions(restored) + " back to " + path
	keepExisting := func(int32, *model.ReplicaAssignment) {}
	return adv.thenMoveController(adv.rewrite(words, orphan.Topic, keepExisting, assignments...)).
		withoutTrial().
		withCaveat("this lists the replicas in the ISR and those known to have a log. " +
			"Add any others that kafka-topics.sh --describe shows")
}
