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
func (rp *remedyPlanner) settleOrphan(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	if rp.brokersWithLogOf(tp) != nil {
		return []Plan{rp.addOrphansBack(tp)}
	}

	// No broker has reported a log. That is proof only if all that could have one have listed their logs.
	if rp.answers().Asked() {
		candidates := slices.Concat(rp.view.Live(), rp.orphanReplicas(tp))
		logsUnknown := func(id int32) bool { return !rp.answers().Knows(id, state.AboutLogs) }
		if !slices.ContainsFunc(candidates, logsUnknown) {
			return []Plan{rp.remove(f.Path)}
		}
	}

	return []Plan{firstThatApplies(
		rp.remove(f.Path).withCondition("if no broker has a log for "+f.Partition+" (--ask-brokers checks the live ones)"),
		rp.addOrphansBack(tp).withCondition("if a broker has a log for it"),
	)}
}

// brokersWithLogOf returns the brokers that reported having a log for tp.
func (rp *remedyPlanner) brokersWithLogOf(tp model.TopicPartition) (ids []int32) {
	for _, id := range rp.answers().IDs() {
		if _, found := rp.answers().Log(id, tp); found {
			ids = append(ids, id)
		}
	}
	return ids
}

// orphanReplicas returns the likely replicas of a partition that is missing from its topic's
// assignment: its ISR members and any brokers that have its log. It returns nil if the state znode
// can't be read.
func (rp *remedyPlanner) orphanReplicas(tp model.TopicPartition) []int32 {
	if rp.facts.Snapshot == nil {
		return nil
	}

	node := rp.facts.Snapshot.Znodes.Znode(znode.TopicPartitionStatePath(tp))
	leadership, ok, err := znode.DecodePartitionState(node.Path, node.Data)
	if !ok || err != nil {
		return nil
	}
	return model.Distinct(slices.Concat(leadership.ISR, rp.brokersWithLogOf(tp)))
}

// addOrphansBack returns a plan that adds an orphaned partition back to its topic's assignment. The
// same write also restores the topic's other orphaned partitions. The plan isn't simulated, because
// simulated brokers have no logs for these partitions.
func (rp *remedyPlanner) addOrphansBack(orphan model.TopicPartition) Plan {
	path := znode.TopicPath(orphan.Topic)

	// If the replicas are unknown, the operator has to supply the new assignment.
	if len(rp.orphanReplicas(orphan)) == 0 {
		return rp.thenMoveController(rp.write("add "+orphan.String()+" back to "+path, path, nil))
	}

	var restored []model.TopicPartition
	var assignments []znode.PartitionAssignment
	for _, n := range rp.znodes.Orphans(orphan.Topic) {
		tp := model.TP(orphan.Topic, n)
		if replicas := rp.orphanReplicas(tp); len(replicas) > 0 {
			restored = append(restored, tp)
			assignments = append(assignments, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
		}
	}

	words := "add " + NamePartitions(restored) + " back to " + path
	keepExisting := func(int32, *model.ReplicaAssignment) {}
	return rp.thenMoveController(rp.rewrite(words, orphan.Topic, keepExisting, assignments...)).
		withoutSimulation().
		withCaveat("this lists the replicas in the ISR and those known to have a log. " +
			"Add any others that kafka-topics.sh --describe shows")
}
