package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// If an old assignment is written over a topic that has grown since, the brokers go on serving the later partitions,
// and the controller needs their state znodes to elect leaders. Kafka: KafkaController.processPartitionModifications.

// settleOrphan returns the plans for a partition znode that is missing from its topic's assignment.
// The partition is added back if a broker has its log, and otherwise the znode is deleted.
func (adv *adviser) settleOrphan(f *model.Finding) []Plan {
	tp := partitionOf(f)
	unasked := func(id int32) bool { return !adv.answers().Knows(id, state.AboutLogs) }
	switch {
	case adv.brokersWithLogOf(tp) != nil:
		return []Plan{adv.addOrphansBack(tp)}
	case adv.answers().Asked() && !slices.ContainsFunc(slices.Concat(adv.view.Live(), adv.orphanReplicas(tp)), unasked):
		return []Plan{adv.remove(f.Path)}
	}
	return []Plan{firstCase(
		adv.remove(f.Path).when("if no broker has a log for "+f.Partition+" (--ask-brokers checks the live ones)"),
		adv.addOrphansBack(tp).when("if a broker has a log for it"))}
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
	z := adv.facts.Snapshot.Znodes.Znode(model.TopicPartitionStatePath(tp))
	l, ok, err := model.DecodePartitionState(z.Path, z.Data)
	if !ok || err != nil {
		return nil
	}
	return model.Distinct(slices.Concat(l.ISR, adv.brokersWithLogOf(tp)))
}

// addOrphansBack returns a plan that adds an orphaned partition back to its topic's assignment. The
// same write also restores the topic's other orphaned partitions. The plan isn't simulated, because
// simulated brokers have no logs for these partitions.
func (adv *adviser) addOrphansBack(orphan model.TopicPartition) Plan {
	path := model.TopicPath(orphan.Topic)
	if len(adv.orphanReplicas(orphan)) == 0 {
		return adv.thenReread(adv.write("add "+orphan.String()+" back to "+path, path, nil))
	}
	var list []model.TopicPartition
	var added []model.PartitionAssignment
	for _, n := range adv.znodes.Orphans(orphan.Topic) {
		tp := model.TP(orphan.Topic, n)
		if replicas := adv.orphanReplicas(tp); len(replicas) > 0 {
			list = append(list, tp)
			added = append(added, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
		}
	}
	words := "add " + NamePartitions(list) + " back to " + path
	return adv.thenReread(adv.rewrite(words, orphan.Topic, func(int32, *model.ReplicaAssignment) {}, added...)).withoutTrial().
		noting("this lists the replicas in the ISR and those known to have a log. Add any others that kafka-topics.sh --describe shows")
}
