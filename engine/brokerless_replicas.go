package engine

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file keeps replicas off a controller that is not a broker (see brokerless.go). Kafka has no
// counterpart.
//
// Such a controller lists itself among the live brokers, so that they can find it. But brokers
// sometimes create topics by themselves, and then assign replicas to any listed broker, including
// the controller, which can't host them. The controller therefore rewrites such an assignment
// before it brings the new partitions online.

// repairAssignments checks all topics for replicas on this controller, just before it shuts down.
// The shutdown has discarded the queued events that would have moved them, and the next controller
// would take this one for a broker that is down.
func (kc *controller) repairAssignments() error {
	if !kc.cfg.isBrokerless() || !kc.isActive() {
		return nil
	}

	// Ignore changes to the brokers before unregistering, because no event may follow the shutdown.
	kc.zk.unregisterZNodeChildChangeHandler(znode.BrokerIDsPath)
	kc.unregisterBrokerless()

	// Read the brokers again, because a BrokerChange event may have been discarded too.
	brokers, err := kc.zk.getAllBrokerAndEpochsInCluster()
	if err != nil {
		return err
	}
	topics, err := kc.zk.getChildren(znode.TopicsPath, false)
	if err != nil {
		return err
	}

	// The process may exit before this work is done, so start with the few topics that are likely
	// to need it: those that the controller hasn't seen yet.
	var unseen, known []string
	for _, topic := range topics {
		if kc.ctx.KnowsTopic(topic) {
			known = append(known, topic)
		} else {
			unseen = append(unseen, topic)
		}
	}
	if err := kc.repairTopics(unseen, brokers); err != nil {
		return err
	}
	return kc.repairTopics(known, brokers)
}

func (kc *controller) repairTopics(names []string, brokers []model.Broker) error {
	topics, err := kc.readValidTopics(names)
	if err != nil {
		return err
	}
	return kc.moveReplicasOffSelf(topics, brokers)
}

// readValidTopics reads the named topics' assignments from ZooKeeper, without setting watches. It
// skips a topic that is missing or unreadable, so that the others can still be repaired.
func (kc *controller) readValidTopics(names []string) ([]topicZnode, error) {
	ops := make([]model.Op, len(names))
	for i, name := range names {
		ops[i] = model.Op{Kind: model.OpGet, Path: znode.TopicPath(name)}
	}
	results, err := kc.zk.retryRequestsUntilConnected("get_topic", ops)
	if err != nil {
		return nil, err
	}

	var topics []topicZnode
	for i, result := range results {
		assignment, _, err := znode.DecodeTopic(ops[i].Path, result.Data)
		if result.Code != model.CodeOK || err != nil {
			continue
		}
		topics = append(topics, topicZnode{name: names[i], TopicAssignment: assignment, zkVersion: result.Stat.Version})
	}
	return topics, nil
}

// moveReplicasOffSelf moves the replicas of new partitions from this controller to live brokers. It
// updates both the topics' znodes and the elements of topics. The controller calls it before the
// partitions leave the NonExistent state.
func (kc *controller) moveReplicasOffSelf(topics []topicZnode, brokers []model.Broker) error {
	if !kc.cfg.isBrokerless() {
		return nil
	}

	// Repeat until no write conflicts with somebody else's.
	for {
		// Correct the assignments in memory, and prepare a write for each changed topic.
		var changed []*topicZnode
		var writes []model.Op // writes[i] is for changed[i]
		for i := range topics {
			topic := &topics[i]
			movable, err := kc.newPartitionsOnSelf(topic)
			if err != nil {
				return err
			}
			if len(movable) == 0 {
				continue
			}

			replaced := kc.replaceSelf(topic, movable, brokers)
			if replaced {
				changed = append(changed, topic)
				writes = append(writes, model.Op{
					Kind:    model.OpSet,
					Path:    znode.TopicPath(topic.name),
					Version: topic.zkVersion,
					Data:    znode.EncodeTopic(topic.TopicAssignment),
				})
			}
		}

		results, err := kc.zk.writeFenced("leave_out_controller", writes)
		if err != nil {
			return err
		}

		hadConflict := false
		for i, topic := range changed {
			switch code := results[i].Code; code {
			case model.CodeOK:
				topic.zkVersion = results[i].Stat.Version
			case model.CodeNoNode, model.CodeBadVersion:
				// The topic has been deleted or modified since it was read.
				hadConflict = true
				if err := kc.readTopicAgain(topic); err != nil {
					return err
				}
			default:
				return &keeperError{code: code, operation: "set " + writes[i].Path}
			}
		}
		if !hadConflict {
			return nil
		}
	}
}

// readTopicAgain replaces t with the current contents of its znode. If the znode is gone, t is left
// without partitions.
func (kc *controller) readTopicAgain(t *topicZnode) error {
	path := znode.TopicPath(t.name)
	data, stat, exists, err := kc.zk.get("get_topic", path)
	if err != nil {
		return err
	}

	*t = topicZnode{name: t.name}
	if !exists {
		return nil
	}
	t.zkVersion = stat.Version
	t.TopicAssignment, _, err = znode.DecodeTopic(path, data)
	return err
}

// newPartitionsOnSelf returns the set of t's partitions that have a replica on this controller,
// aren't being reassigned and have never had a leader. A partition that has had a leader needs a
// proper reassignment, because a leader ignores new replicas that come without a new leader epoch.
func (kc *controller) newPartitionsOnSelf(t *topicZnode) (map[int32]bool, error) {
	var onSelf []int32
	var ops []model.Op // ops[i] is for onSelf[i]
	for _, p := range t.Partitions {
		if slices.Contains(p.Replicas, kc.cfg.ID) && !p.IsBeingReassigned() {
			statePath := znode.TopicPartitionStatePath(model.TP(t.name, p.Partition))
			onSelf = append(onSelf, p.Partition)
			ops = append(ops, model.Op{Kind: model.OpExists, Path: statePath})
		}
	}
	if len(ops) == 0 {
		return nil, nil
	}

	results, err := kc.zk.retryRequestsUntilConnected("exists_state", ops)
	if err != nil {
		return nil, err
	}

	// A partition gets its state znode with its first leader.
	isNew := map[int32]bool{}
	for i, result := range results {
		if result.Code == model.CodeNoNode {
			isNew[onSelf[i]] = true
		}
	}
	return isNew, nil
}

// replaceSelf replaces this controller with a live broker in each of t's movable partitions. If
// every live broker already has a replica, it just removes the controller, unless that would leave
// the partition without replicas. It changes only t, not ZooKeeper, and reports whether it did.
func (kc *controller) replaceSelf(t *topicZnode, movable map[int32]bool, brokers []model.Broker) bool {
	live := model.Without(model.BrokerIDs(brokers), kc.ctx.ShuttingDown())
	rackOf := map[int32]string{}
	for _, broker := range brokers {
		rackOf[broker.ID] = broker.Rack
	}
	load := map[int32]int{} // how many of t's replicas each broker has
	for _, p := range t.Partitions {
		for _, broker := range p.Replicas {
			load[broker]++
		}
	}

	// The slices in t may be shared, so they are cloned before they are modified.
	t.Partitions = slices.Clone(t.Partitions)
	changed := false
	for i := range t.Partitions {
		p := &t.Partitions[i]
		selfIndex := slices.Index(p.Replicas, kc.cfg.ID)
		if selfIndex < 0 || !movable[p.Partition] {
			continue
		}

		p.Replicas = slices.Clone(p.Replicas)
		candidates := model.Without(live, p.Replicas)
		switch {
		case len(candidates) > 0:
			replacement := chooseReplacementBroker(candidates, p.Replicas, rackOf, load)
			load[replacement]++
			p.Replicas[selfIndex] = replacement
		case len(p.Replicas) > 1:
			p.Replicas = slices.Delete(p.Replicas, selfIndex, selfIndex+1)
		default:
			kc.logf(controllerLogger, model.Warn,
				"%s-%d is assigned only to this controller, and no broker can replace it", t.name, p.Partition)
			continue
		}

		changed = true
		kc.logf(controllerLogger, model.Info,
			"%s-%d was assigned to this controller, which has no replicas; it is now on [%s]",
			t.name, p.Partition, model.JoinIDs(p.Replicas))
	}
	return changed
}

// chooseReplacementBroker returns the candidate whose rack holds the fewest of a partition's
// replicas. A tie goes to the broker with the lowest load, and then to the first one.
func chooseReplacementBroker(candidates, replicas []int32, rackOf map[int32]string, load map[int32]int) int32 {
	replicasInRack := map[string]int{}
	for _, broker := range replicas {
		replicasInRack[rackOf[broker]]++
	}

	return slices.MinFunc(candidates, func(a, b int32) int {
		return cmp.Or(
			cmp.Compare(replicasInRack[rackOf[a]], replicasInRack[rackOf[b]]),
			cmp.Compare(load[a], load[b]),
		)
	})
}
