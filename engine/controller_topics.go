package engine

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file handles changes under /brokers/topics: topics that appear or disappear, and partitions
// that are added to a topic.

// A topicZnode holds the contents of a topic znode whose partitions are about to be loaded into the
// controller's in-memory state.
type topicZnode struct {
	name string
	znode.TopicAssignment
	zkVersion  int32 // the znode's data version
	unreadable bool  // the znode's data can't be decoded, so the controller must not rewrite it
}

// registerPartitionModificationsHandlers reads the znodes of the named topics and watches them. A
// missing znode, or one with invalid JSON, counts as a topic without partitions.
// Kafka: KafkaController.registerPartitionModificationsHandlers,
// KafkaZkClient.getReplicaAssignmentAndTopicIdForTopics.
func (kc *controller) registerPartitionModificationsHandlers(names []string) ([]topicZnode, error) {
	reads := make([]model.Op, len(names))
	for i, name := range names {
		path := znode.TopicPath(name)
		kc.zk.registerZNodeChangeHandler(path)
		reads[i] = kc.zk.getOp(path)
	}
	results, err := kc.zk.retryRequestsUntilConnected("get_topic", reads)
	if err != nil {
		return nil, err
	}

	topics := make([]topicZnode, len(names))
	for i, name := range names {
		t := &topics[i]
		t.name = name

		result := &results[i]
		if result.Code == model.CodeNoNode {
			continue
		}
		if result.Code != model.CodeOK {
			return nil, &keeperError{result.Code, "get " + znode.TopicPath(name)}
		}

		assignment, err := kc.failoverCache.decodeTopic(name, result.Data)
		if err != nil {
			// With Fixes.HalfDeletedTopics, such a topic also counts as one without partitions.
			if !kc.tolerateUnreadableTopic(err) {
				return nil, err
			}
			t.unreadable = true
			continue
		}
		t.TopicAssignment = assignment
		t.zkVersion = result.Stat.Version
	}

	// If this controller is not a broker, move any new replicas that were assigned to it elsewhere.
	err = kc.moveReplicasOffSelf(topics, kc.ctx.Brokers())
	return topics, err
}

// processTopicIds stores the topics' IDs in memory. If the inter-broker protocol has topic IDs, it
// first gives one to each topic that has none, and rewrites its znode from the data in topics. A
// write that fails is ignored, unless it has failed the check of the controller epoch.
// Kafka: KafkaController.processTopicIds, KafkaZkClient.setTopicIds.
func (kc *controller) processTopicIds(topics []topicZnode) error {
	if kc.cfg.IBP.TopicIDs() {
		var writes []model.Op
		for i := range topics {
			t := &topics[i]
			if !t.ID.IsZero() || t.unreadable {
				continue
			}
			// The engine has no source of randomness, so it asks its caller for the UUID.
			t.ID = kc.step(&model.Draw{For: t.name}).ID
			writes = append(writes, model.Op{
				Kind:    model.OpSet,
				Path:    znode.TopicPath(t.name),
				Version: model.AnyVersion,
				Data:    encodeTopicZnode(t.ID, t.Partitions),
			})
		}
		if _, err := kc.zk.writeFenced("set_topic_ids", writes); err != nil {
			return err
		}
	}

	for _, t := range topics {
		if t.ID.IsZero() {
			continue
		}
		if err := kc.ctx.SetTopicID(t.name, t.ID); err != nil {
			return illegalStatef("%v", err)
		}
	}
	return nil
}

// processTopicChange runs when the children of /brokers/topics have changed. It creates the
// partitions of new topics, and forgets the topics whose znodes somebody else has deleted.
// Kafka: KafkaController.processTopicChange.
func (kc *controller) processTopicChange() error {
	names, err := kc.zk.getChildren(znode.TopicsPath, true)
	if err != nil {
		return err
	}
	added, deleted := kc.ctx.diffTopics(names)

	for _, name := range added {
		// With Fixes.GhostStates, first discard the remains of an earlier topic with this name.
		kc.dropLeftoverState(name)
		kc.ctx.AddTopic(name)
	}
	addedTopics, err := kc.registerPartitionModificationsHandlers(added)
	if err != nil {
		return err
	}
	for _, name := range deleted {
		kc.forgetDeletedOutside(name)
	}
	if err := kc.processTopicIds(addedTopics); err != nil {
		return err
	}

	var partitions []model.TopicPartition
	for _, t := range addedTopics {
		for _, p := range t.Partitions {
			tp := model.TP(t.name, p.Partition)
			if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, p.ReplicaAssignment); err != nil {
				return err
			}
			partitions = append(partitions, tp)
		}
	}
	kc.logf(controllerLogger, model.Info,
		"new topics: %v, deleted topics: %v, new partitions: %d", added, deleted, len(partitions))
	return kc.onNewPartitionCreation(partitions)
}

// diffTopics compares the sorted names of the topics in ZooKeeper with the topics in memory.
func (cc *controllerContext) diffTopics(names []string) (added, deleted []string) {
	for _, name := range names {
		if !cc.KnowsTopic(name) {
			added = append(added, name)
		}
	}
	for t := range cc.Topics() {
		if _, found := slices.BinarySearch(names, t.Name); !found {
			deleted = append(deleted, t.Name)
		}
	}
	return added, deleted
}

// forgetDeletedOutside forgets a topic whose znode was deleted by somebody other than the controller.
// As in Kafka, the states of its partitions and replicas stay in memory, so it logs a warning.
func (kc *controller) forgetDeletedOutside(topic string) {
	if kc.ctx.IsQueued(topic) {
		const reason = "its znode was deleted from outside"
		kc.step(&model.Mark{Topic: topic, Set: model.ToBeDeleted, On: false, Reason: reason})
	}

	if leftoverStates := countPartitionStates(kc.ctx.Topic(topic)); leftoverStates > 0 {
		consequence := "if a topic with this name is created again, it has no leader until the controller moves to another broker (--fix ghost-states avoids that)"
		if kc.cfg.Fix.GhostStates {
			consequence = "they are dropped when a topic of that name is created (--fix ghost-states)"
		}
		kc.logf(controllerLogger, model.Warn,
			"%s was deleted from outside, not by a marker in %s: the states of %d partitions stay in memory: %s",
			znode.TopicPath(topic), znode.DeleteTopicsPath, leftoverStates, consequence)
	}
	kc.ctx.RemoveTopic(topic)
}

// onNewPartitionCreation moves new partitions and their replicas from NonExistent through New to
// Online. It sorts partitions in place.
// Kafka: KafkaController.onNewPartitionCreation.
func (kc *controller) onNewPartitionCreation(partitions []model.TopicPartition) error {
	const reason = "new partition"
	sortUniquePartitions(partitions)
	kc.logf(controllerLogger, model.Info, "new partition creation callback for %d partitions", len(partitions))

	if _, err := kc.partitions.handleStateChanges(partitions, model.NewPartition, noElection, reason); err != nil {
		return err
	}

	var replicas []model.Replica
	for _, tp := range partitions {
		for _, broker := range kc.ctx.Assignment(tp).Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: tp, Broker: broker})
		}
	}
	if err := kc.replicas.handleStateChanges(replicas, model.NewReplica, reason); err != nil {
		return err
	}

	// This transition chooses each partition's first leader and creates its state znode.
	_, err := kc.partitions.handleStateChanges(partitions, model.OnlinePartition, model.OfflineStrategy, reason)
	if err != nil {
		return err
	}
	return kc.replicas.handleStateChanges(replicas, model.OnlineReplica, reason)
}

// processPartitionModifications runs when a topic's znode has been rewritten. It creates the
// partitions that have no replicas in memory, and ignores all other changes.
// Kafka: KafkaController.processPartitionModifications.
func (kc *controller) processPartitionModifications(topic string) error {
	path := znode.TopicPath(topic)
	results, err := kc.zk.retryRequestsUntilConnected("get_topic", []model.Op{kc.zk.getOp(path)})
	if err != nil {
		return err
	}
	read := results[0]
	assignment, err := decodeTopicReadResult(path, read)
	if err != nil {
		return err
	}

	var added []model.TopicPartition
	for _, p := range assignment.Partitions {
		tp := model.TP(topic, p.Partition)
		if len(kc.ctx.Assignment(tp).Replicas) == 0 {
			added = append(added, tp)
		}
	}

	if kc.deletion.isTopicQueuedUpForDeletion(topic) {
		if len(added) == 0 {
			kc.logf(controllerLogger, model.Info,
				"ignoring partition change during topic deletion as no new partitions are added to topic %s", topic)
			return nil
		}
		kc.logf(controllerLogger, model.Warn,
			"skipping adding partitions %v for topic %s since it is currently being deleted", added, topic)
		return kc.restorePartitionReplicaAssignment(topic, assignment)
	}
	if len(added) == 0 {
		return nil
	}

	// If this controller is not a broker, move any new replicas that were assigned to it elsewhere.
	// That can involve rereading the znode, which may have lost partitions in the meantime.
	adjusted := []topicZnode{{name: topic, TopicAssignment: assignment, zkVersion: read.Stat.Version}}
	if err := kc.moveReplicasOffSelf(adjusted, kc.ctx.Brokers()); err != nil {
		return err
	}
	assignment = adjusted[0].TopicAssignment
	added = slices.DeleteFunc(added, func(tp model.TopicPartition) bool {
		_, stillAssigned := assignment.Assignment(tp.Partition)
		return !stillAssigned
	})

	kc.logf(controllerLogger, model.Info, "new partitions to be added %v", added)
	kc.dropLeftoverState(topic)
	for _, tp := range added {
		replicas, _ := assignment.Assignment(tp.Partition)
		if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, replicas); err != nil {
			return err
		}
	}
	return kc.onNewPartitionCreation(added)
}

// decodeTopicReadResult decodes the result of reading a topic znode. A missing znode has no partitions.
func decodeTopicReadResult(path string, result model.OpResult) (znode.TopicAssignment, error) {
	switch result.Code {
	case model.CodeOK:
		assignment, _, err := znode.DecodeTopic(path, result.Data)
		return assignment, err
	case model.CodeNoNode:
		return znode.TopicAssignment{}, nil
	}
	return znode.TopicAssignment{}, &keeperError{result.Code, "get " + path}
}

// restorePartitionReplicaAssignment undoes an attempt to add partitions to a topic that is being
// deleted. It rewrites the topic's znode with only those partitions of modified that have a znode of
// their own, and gives them their assignments from memory.
// Kafka: KafkaController.processPartitionModifications (restorePartitionReplicaAssignment).
func (kc *controller) restorePartitionReplicaAssignment(topic string, modified znode.TopicAssignment) error {
	kc.logf(controllerLogger, model.Info, "restoring the partition replica assignment for topic %s", topic)
	children, err := kc.zk.getChildren(znode.TopicPartitionsPath(topic), false)
	if err != nil {
		return err
	}
	hasZnode := setOf(children)

	var restored []znode.PartitionAssignment
	for _, p := range modified.Partitions {
		tp := model.TP(topic, p.Partition)
		znodeName := znode.ChildName(znode.TopicPartitionPath(tp))
		if hasZnode[znodeName] {
			restored = append(restored, znode.PartitionAssignment{
				Partition:         p.Partition,
				ReplicaAssignment: kc.ctx.Assignment(tp),
			})
		}
	}

	result, err := kc.zk.setTopicAssignmentRaw(topic, restored, nil)
	if err != nil {
		return err
	}
	if result.Code != model.CodeOK {
		return &keeperError{result.Code, "set " + znode.TopicPath(topic)}
	}
	return nil
}
