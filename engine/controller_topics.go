package engine

import (
	"slices"

	"kstate/model"
)

// A newTopic holds the contents of a topic znode whose partitions are about to be loaded into the
// controller's in-memory state.
type newTopic struct {
	topic string
	model.TopicAssignment
	version int32 // data version of the znode
	unread  bool  // the znode can't be read, so it is not rewritten
}

// registerPartitionModificationsHandlers reads topic znodes and watches them. A missing znode, or one with invalid
// JSON, counts as a topic without partitions.
// Kafka: KafkaController.registerPartitionModificationsHandlers,
// KafkaZkClient.getReplicaAssignmentAndTopicIdForTopics.
func (kc *controller) registerPartitionModificationsHandlers(topics []string) ([]newTopic, error) {
	ops := make([]model.Op, len(topics))
	for i, t := range topics {
		path := model.TopicPath(t)
		kc.zk.registerZNodeChangeHandler(path)
		ops[i] = kc.zk.getOp(path)
	}
	results, err := kc.zk.retryRequestsUntilConnected("get_topic", ops)
	if err != nil {
		return nil, err
	}
	out := make([]newTopic, len(topics))
	for i, t := range topics {
		out[i].topic = t
		switch results[i].Code {
		case model.CodeOK:
			a, err := kc.failoverCache.decodeTopic(t, results[i].Data)
			if err != nil {
				out[i].unread = kc.passOverTopic(err)
				if out[i].unread {
					continue
				}
				return nil, err
			}
			out[i].TopicAssignment, out[i].version = a, results[i].Stat.Version
		case model.CodeNoNode:
		default:
			return nil, &keeperError{results[i].Code, "get " + model.TopicPath(t)}
		}
	}
	return out, kc.leaveOutSelf(out, kc.ctx.Brokers())
}

// processTopicIds gives an id to each topic that has none, if the inter-broker protocol
// has topic ids. It writes the znode from what was read before. Only a failed fence is an
// error; if a write fails for another reason, that is ignored.
// Kafka: KafkaController.processTopicIds, KafkaZkClient.setTopicIds.
func (kc *controller) processTopicIds(ts []newTopic) error {
	if kc.cfg.IBP.TopicIDs() {
		var ops []model.Op
		for i := range ts {
			if !ts[i].ID.IsZero() || ts[i].unread {
				continue
			}
			ts[i].ID = kc.step(&model.Draw{For: ts[i].topic}).ID
			ops = append(ops, model.Op{Kind: model.OpSet, Path: model.TopicPath(ts[i].topic), Version: model.AnyVersion,
				Data: model.EncodeTopic(model.TopicAssignment{Version: 3, ID: ts[i].ID, Partitions: ts[i].Partitions})})
		}
		if _, err := kc.zk.fenced("set_topic_ids", ops); err != nil {
			return err
		}
	}
	for i := range ts {
		if ts[i].ID.IsZero() {
			continue
		}
		if err := kc.ctx.SetTopicID(ts[i].topic, ts[i].ID); err != nil {
			return illegalf("%v", err)
		}
	}
	return nil
}

// processTopicChange runs when topics were created or deleted. If somebody else has
// deleted the znode of a topic, the topic is forgotten, but the states of its partitions
// and replicas stay in memory, as in Kafka.
// Kafka: KafkaController.processTopicChange.
func (kc *controller) processTopicChange() error {
	topics, err := kc.zk.getChildren(model.TopicsPath, true)
	if err != nil {
		return err
	}
	var added, gone []string
	for _, t := range topics {
		if !kc.ctx.KnowsTopic(t) {
			added = append(added, t)
		}
	}
	for t := range kc.ctx.Topics() {
		if _, ok := slices.BinarySearch(topics, t.Name); !ok {
			gone = append(gone, t.Name)
		}
	}
	for _, t := range added {
		kc.dropGhost(t)
		kc.ctx.AddTopic(t)
	}
	assignments, err := kc.registerPartitionModificationsHandlers(added)
	if err != nil {
		return err
	}
	for _, t := range gone {
		kc.forgetDeletedOutside(t)
	}
	if err := kc.processTopicIds(assignments); err != nil {
		return err
	}
	var tps []model.TopicPartition
	for _, a := range assignments {
		for _, p := range a.Partitions {
			tp := model.TP(a.topic, p.Partition)
			if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, p.ReplicaAssignment); err != nil {
				return err
			}
			tps = append(tps, tp)
		}
	}
	kc.logf(controllerLogger, model.Info, "new topics: %v, deleted topics: %v, new partitions: %d", added, gone, len(tps))
	return kc.onNewPartitionCreation(tps)
}

// forgetDeletedOutside removes a topic from memory, and logs what stays behind.
func (kc *controller) forgetDeletedOutside(topic string) {
	if kc.ctx.IsQueued(topic) {
		kc.step(&model.Mark{Topic: topic, Set: model.ToBeDeleted, Reason: "its znode was deleted from outside"})
	}
	if states := livingStates(kc.ctx.Topic(topic)); states > 0 {
		hence := "if a topic with this name is created again, it has no leader until the controller moves to another broker (--fix ghost-states avoids that)"
		if kc.cfg.Fix.GhostStates {
			hence = "they are dropped when a topic of that name is created (--fix ghost-states)"
		}
		kc.logf(controllerLogger, model.Warn, "%s was deleted from outside, not by a marker in %s: the states of %d partitions stay in memory: %s", model.TopicPath(topic), model.DeleteTopicsPath, states, hence)
	}
	kc.ctx.RemoveTopic(topic)
}

// onNewPartitionCreation moves new partitions and their replicas from NonExistent through
// New to Online.
// Kafka: KafkaController.onNewPartitionCreation.
func (kc *controller) onNewPartitionCreation(tps []model.TopicPartition) error {
	sortTPs(tps)
	kc.logf(controllerLogger, model.Info, "new partition creation callback for %d partitions", len(tps))
	const reason = "new partition"
	if _, err := kc.partitions.handleStateChanges(tps, model.NewPartition, noElection, reason); err != nil {
		return err
	}
	var rs []model.Replica
	for _, tp := range tps {
		for _, b := range kc.ctx.Assignment(tp).Replicas {
			rs = append(rs, model.Replica{TopicPartition: tp, Broker: b})
		}
	}
	if err := kc.replicas.handleStateChanges(rs, model.NewReplica, reason); err != nil {
		return err
	}
	if _, err := kc.partitions.handleStateChanges(tps, model.OnlinePartition, model.OfflineStrategy, reason); err != nil {
		return err
	}
	return kc.replicas.handleStateChanges(rs, model.OnlineReplica, reason)
}

// processPartitionModifications runs when a topic znode was rewritten. Partitions without
// an assignment in memory are new. All other changes are ignored.
// Kafka: KafkaController.processPartitionModifications.
func (kc *controller) processPartitionModifications(topic string) error {
	path := model.TopicPath(topic)
	r, err := kc.zk.retryRequestsUntilConnected("get_topic", []model.Op{kc.zk.getOp(path)})
	if err != nil {
		return err
	}
	var a model.TopicAssignment
	switch r[0].Code {
	case model.CodeOK:
		if a, _, err = model.DecodeTopic(path, r[0].Data); err != nil {
			return err
		}
	case model.CodeNoNode:
	default:
		return &keeperError{r[0].Code, "get " + path}
	}
	var tps []model.TopicPartition
	for _, p := range a.Partitions {
		if tp := model.TP(topic, p.Partition); len(kc.ctx.Assignment(tp).Replicas) == 0 {
			tps = append(tps, tp)
		}
	}
	if kc.deletion.isTopicQueuedUpForDeletion(topic) {
		if len(tps) == 0 {
			kc.logf(controllerLogger, model.Info, "ignoring partition change during topic deletion as no new partitions are added to topic %s", topic)
			return nil
		}
		kc.logf(controllerLogger, model.Warn, "skipping adding partitions %v for topic %s since it is currently being deleted", tps, topic)
		return kc.restorePartitionReplicaAssignment(topic, a)
	}
	if len(tps) == 0 {
		return nil
	}
	grown := []newTopic{{topic: topic, TopicAssignment: a, version: r[0].Stat.Version}}
	if err := kc.leaveOutSelf(grown, kc.ctx.Brokers()); err != nil {
		return err
	}
	a = grown[0].TopicAssignment
	tps = slices.DeleteFunc(tps, func(tp model.TopicPartition) bool { _, ok := a.Assignment(tp.Partition); return !ok })
	kc.logf(controllerLogger, model.Info, "new partitions to be added %v", tps)
	kc.dropGhost(topic)
	for _, tp := range tps {
		p, _ := a.Assignment(tp.Partition)
		if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, p); err != nil {
			return err
		}
	}
	return kc.onNewPartitionCreation(tps)
}

// restorePartitionReplicaAssignment undoes an attempt to add partitions to a topic that is being deleted.
// Only partitions that have a znode stay, with the assignment from memory.
// Kafka: KafkaController.processPartitionModifications
// (restorePartitionReplicaAssignment).
func (kc *controller) restorePartitionReplicaAssignment(topic string, a model.TopicAssignment) error {
	kc.logf(controllerLogger, model.Info, "restoring the partition replica assignment for topic %s", topic)
	names, err := kc.zk.getChildren(model.TopicPartitionsPath(topic), false)
	if err != nil {
		return err
	}
	var ps []model.PartitionAssignment
	present := setOf(names)
	for _, p := range a.Partitions {
		if present[model.ChildName(model.TopicPartitionPath(model.TP(topic, p.Partition)))] {
			ps = append(ps, model.PartitionAssignment{Partition: p.Partition, ReplicaAssignment: kc.ctx.Assignment(model.TP(topic, p.Partition))})
		}
	}
	r, err := kc.zk.setTopicAssignmentRaw(topic, ps, nil)
	if err != nil {
		return err
	}
	if r.Code != model.CodeOK {
		return &keeperError{r.Code, "set " + model.TopicPath(topic)}
	}
	return nil
}
