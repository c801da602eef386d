package debugger_test

import (
	"maps"
	"slices"
	"strconv"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads and writes what a simulated cluster of the twin test (see twin_cluster_test.go) keeps in
// ZooKeeper: its topics, its partitions' states and its configs.

// Znodes.

func (c *twinCluster) znode(path string) model.Znode {
	data, stat, code := c.store.Get(path)
	return model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
}

// czxid returns the transaction that created a znode, which tells it from an earlier one at the same path.
func (c *twinCluster) czxid(path string) int64 { return c.znode(path).Stat.Czxid }

// setZnode creates or overwrites a znode.
func (c *twinCluster) setZnode(path string, data []byte) {
	c.createZnode(path, data)
	c.store.Apply(noZKSession, server.Set(path, data, server.AnyVersion))
}

func (c *twinCluster) deleteZnode(path string) {
	c.store.Apply(noZKSession, server.Delete(path, server.AnyVersion))
}

// Topics and partitions, as stored in ZooKeeper.

func (c *twinCluster) topicExists(topic string) bool {
	return !c.znode(znode.TopicPath(topic)).Missing
}

func (c *twinCluster) isMarkedForDeletion(topic string) bool {
	return !c.znode(znode.DeleteTopicPath(topic)).Missing
}

func (c *twinCluster) topic(name string) znode.TopicAssignment {
	node := c.znode(znode.TopicPath(name))
	topic, _, _ := znode.DecodeTopic(node.Path, node.Data)
	return topic
}

func (c *twinCluster) assignment(tp model.TopicPartition) model.ReplicaAssignment {
	topic := c.topic(tp.Topic)
	assignment, _ := topic.Assignment(tp.Partition)
	return assignment
}

// firstControllerEpoch is for state znodes that the test writes. Any controller may overwrite those.
const firstControllerEpoch = 1

// state returns the leader and ISR of tp, or nil if it has no state znode.
func (c *twinCluster) state(tp model.TopicPartition) *model.LeaderAndIsr {
	node := c.znode(znode.TopicPartitionStatePath(tp))
	if node.Missing {
		return nil
	}
	state, _, _ := znode.DecodePartitionState(node.Path, node.Data)
	state.PartitionEpoch = node.Stat.Version
	return &state.LeaderAndIsr
}

// createTopic creates a topic with one partition for each replica list, unless the topic exists.
func (c *twinCluster) createTopic(name string, replicaLists ...[]int32) {
	if c.topicExists(name) {
		return
	}

	// Forget any deleted topic of the same name.
	c.partitions = slices.DeleteFunc(c.partitions, func(tp model.TopicPartition) bool { return tp.Topic == name })
	maps.DeleteFunc(c.acked, func(tp model.TopicPartition, _ []int) bool { return tp.Topic == name })
	delete(c.erased.byTopic, name)

	topic := znode.TopicAssignment{Version: 3}
	copy(topic.ID[1:], name)
	for _, replicas := range replicaLists {
		c.appendPartition(name, &topic, replicas)
	}
	c.createZnode(znode.TopicConfigPath(name), znode.EncodeConfig(nil))
	c.createZnode(znode.TopicPath(name), znode.EncodeTopic(topic))
}

// addPartition adds a partition to a topic, unless the topic is missing or being deleted.
func (c *twinCluster) addPartition(name string, replicas []int32) {
	if !c.topicExists(name) || c.isMarkedForDeletion(name) {
		return
	}
	topic := c.topic(name)
	c.appendPartition(name, &topic, replicas)
	c.setZnode(znode.TopicPath(name), znode.EncodeTopic(topic))
}

// appendPartition adds the next partition to topic and to c.partitions. The caller writes the znode.
func (c *twinCluster) appendPartition(name string, topic *znode.TopicAssignment, replicas []int32) {
	n := int32(len(topic.Partitions))
	assignment := model.ReplicaAssignment{Replicas: replicas}
	topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
	c.partitions = append(c.partitions, model.TP(name, n))
}

// The config unclean.leader.election.enable.

func (c *twinCluster) setDefaultUnclean(enabled bool) {
	c.uncleanByDefault = enabled

	// Tell the controller, as its config watcher would.
	if enabled {
		c.unclean.enabledByConfig = true
		c.world.Push(&model.UncleanEnabled{})
	} else {
		c.world.Push(&model.UncleanDisabled{})
	}
}

func (c *twinCluster) setTopicUnclean(topic string, enabled bool) {
	c.setTopicConfig(topic, engine.WithUnclean(nil, strconv.FormatBool(enabled)))
}

func (c *twinCluster) unsetTopicUnclean(topic string) { c.setTopicConfig(topic, nil) }

// setTopicConfig replaces a topic's config, if the topic exists.
func (c *twinCluster) setTopicConfig(topic string, config map[string]string) {
	if !c.topicExists(topic) {
		return
	}
	c.setZnode(znode.TopicConfigPath(topic), znode.EncodeConfig(config))

	// Tell the controller, as its config watcher would.
	if c.allowsUnclean(topic) {
		c.unclean.enabledByConfig = true
		c.world.Push(&model.UncleanEnabled{Topic: topic})
	}
}

func (c *twinCluster) allowsUnclean(topic string) bool {
	allowed, _ := engine.UncleanAllowed(c.brokerConfig(), c.znode(znode.TopicConfigPath(topic)))
	return allowed
}

func (c *twinCluster) brokerConfig() map[string]string {
	return engine.WithUnclean(nil, strconv.FormatBool(c.uncleanByDefault))
}
