package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// If an old assignment is written over a topic that has grown since, the brokers go on serving the later partitions,
// and the controller needs their state znodes to elect leaders. Kafka: KafkaController.processPartitionModifications.

// settleOrphan has the plans for the znode of a partition that its topic does not list.
func (c *Checker) settleOrphan(f *model.Finding) []Plan {
	tp := partitionOf(f)
	unasked := func(id int32) bool { return !c.answers().Knows(id, state.AboutLogs) }
	switch {
	case c.withLogOf(tp) != nil:
		return []Plan{c.addOrphansBack(tp)}
	case c.answers().Asked() && !slices.ContainsFunc(slices.Concat(c.view.Live(), c.orphanReplicas(tp)), unasked):
		return []Plan{c.remove(f.Path)}
	}
	return []Plan{firstCase(
		c.remove(f.Path).when("if no broker has a log of "+f.Partition+" (--ask-brokers tells for those that are up)"),
		c.addOrphansBack(tp).when("if a broker has a log of it"))}
}

// withLogOf lists the brokers that have named a log of a partition.
func (c *Checker) withLogOf(tp model.TopicPartition) (ids []int32) {
	for _, id := range c.answers().IDs() {
		if _, found := c.answers().Log(id, tp); found {
			ids = append(ids, id)
		}
	}
	return ids
}

// orphanReplicas are the brokers in the ISR, and those that have a log. It is nil if the state can't be read.
func (c *Checker) orphanReplicas(tp model.TopicPartition) []int32 {
	if c.facts.Snapshot == nil {
		return nil
	}
	z := c.facts.Snapshot.Znodes.Znode(model.TopicPartitionStatePath(tp))
	l, ok, err := model.DecodePartitionState(z.Path, z.Data)
	if !ok || err != nil {
		return nil
	}
	return model.Distinct(slices.Concat(l.ISR, c.withLogOf(tp)))
}

// addOrphansBack restores an orphan with the others of its topic, in one write. It is not tried, because the brokers
// of a copy have no logs of them.
func (c *Checker) addOrphansBack(orphan model.TopicPartition) Plan {
	path := model.TopicPath(orphan.Topic)
	if len(c.orphanReplicas(orphan)) == 0 {
		return c.thenReread(c.write("add "+orphan.String()+" back to "+path, path, nil))
	}
	var list []model.TopicPartition
	var added []model.PartitionAssignment
	for _, n := range c.znodes.Orphans(orphan.Topic) {
		tp := model.TP(orphan.Topic, n)
		if replicas := c.orphanReplicas(tp); len(replicas) > 0 {
			list = append(list, tp)
			added = append(added, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
		}
	}
	words := "add " + NamePartitions(list) + " back to " + path
	return c.thenReread(c.rewrite(words, orphan.Topic, func(int32, *model.ReplicaAssignment) {}, added...)).withoutTrial().
		noting("the replicas are those in the ISR and those known to have a log: add any other that kafka-topics.sh --describe shows")
}
