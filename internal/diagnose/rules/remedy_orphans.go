package rules

import (
	"fmt"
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

// settleOrphan returns the plan for the orphan that f reports. The partition is added back to the
// assignment if a broker has its log, and otherwise its znode is deleted.
func (rp *remedyPlanner) settleOrphan(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	if rp.brokersWithLogOf(tp) != nil {
		return []Plan{rp.addOrphansBack(tp)}
	}

	deleteZnode := rp.deleteZnodes(f.Path)
	if rp.allOrphanHostsListedLogs(tp) {
		return []Plan{deleteZnode}
	}

	// A broker that hasn't listed its logs may have one, so the operator has to find out.
	ifNoLog := fmt.Sprintf("if no broker has a log for %s (--ask-brokers checks the live ones)", f.Partition)
	return []Plan{firstThatApplies(
		deleteZnode.withCondition(ifNoLog),
		rp.addOrphansBack(tp).withCondition("if a broker has a log for it"),
	)}
}

// allOrphanHostsListedLogs reports whether every broker that could host the orphan tp has been
// queried and has listed its logs.
func (rp *remedyPlanner) allOrphanHostsListedLogs(tp model.TopicPartition) bool {
	responses := rp.answers()
	if !responses.Asked() {
		return false
	}
	for _, id := range slices.Concat(rp.view.Live(), rp.orphanReplicas(tp)) {
		if !responses.Knows(id, state.AboutLogs) {
			return false
		}
	}
	return true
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

// orphanReplicas returns the likely replicas of the orphan tp: its ISR members and any brokers that
// have its log. It returns nil if the state znode can't be read.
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

// addOrphansBack returns a plan that adds orphan back to its topic's assignment. The same write also
// restores the topic's other orphans. The plan isn't simulated, because simulated brokers have no
// logs for these partitions.
func (rp *remedyPlanner) addOrphansBack(orphan model.TopicPartition) Plan {
	topic := orphan.Topic
	path := znode.TopicPath(topic)

	if len(rp.orphanReplicas(orphan)) == 0 {
		// The replicas are unknown, so the write has no data and the operator has to supply it.
		description := fmt.Sprintf("add %s back to %s", orphan, path)
		return rp.thenMoveController(rp.writeZnode(description, path, nil))
	}

	var restored []model.TopicPartition
	var added []znode.PartitionAssignment
	for _, partition := range rp.znodes.Orphans(topic) {
		tp := model.TP(topic, partition)
		if replicas := rp.orphanReplicas(tp); len(replicas) > 0 {
			restored = append(restored, tp)
			added = append(added, znode.PartitionAssignment{
				Partition:         partition,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
		}
	}

	description := fmt.Sprintf("add %s back to %s", NamePartitions(restored), path)
	leaveUnchanged := func(int32, *model.ReplicaAssignment) {} // applied to the partitions already in the znode
	edit := rp.rewriteAssignment(description, topic, leaveUnchanged, added...)
	return rp.thenMoveController(edit).
		withoutSimulation().
		withCaveat("this lists the replicas in the ISR and those known to have a log. " +
			"Add any others that kafka-topics.sh --describe shows")
}
