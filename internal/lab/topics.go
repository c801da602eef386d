package lab

import (
	"errors"
	"fmt"

	"kstate/internal/util/text"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The simulated brokers reject requests to create, grow or delete a topic, so the lab itself makes
// the writes to ZooKeeper that a real broker would make.

const firstPartition = 0

// createTopic writes the config znode and then the topic znode, as a broker does. It creates any
// broker that the assignment names but the lab doesn't have.
func (l *Lab) createTopic(c command.CreateTopic) (string, error) {
	if err := l.checkNewTopic(c.Topic); err != nil {
		return "", err
	}
	if c.Assignment == nil {
		assignment, err := assignRoundRobin(l.liveBrokers(), firstPartition, c.Partitions, c.ReplicationFactor)
		if err != nil {
			return "", fmt.Errorf("topic %s: %w", c.Topic, err)
		}
		c.Assignment = assignment
	}

	const versionWithTopicID = 3
	a := znode.TopicAssignment{Version: versionWithTopicID}
	_, _ = l.random.Read(a.ID[:]) // never fails
	for _, replicas := range c.Assignment {
		for _, id := range replicas {
			if err := l.addBroker(id); err != nil {
				return "", fmt.Errorf("topic %s: %w", c.Topic, err)
			}
		}
		appendPartition(&a, replicas)
	}

	if err := l.ensureZnode(znode.TopicConfigPath(c.Topic), znode.EncodeConfig(c.Config)); err != nil {
		return "", err
	}
	code := l.write(server.Create(znode.TopicPath(c.Topic), znode.EncodeTopic(a), server.Persistent))
	if code == model.CodeQuotaExceeded { // leave no config behind on a host
		l.write(server.Delete(znode.TopicConfigPath(c.Topic), server.AnyVersion))
	}
	if code != server.OK {
		return "", writeError("create", znode.TopicPath(c.Topic), code)
	}
	return fmt.Sprintf("topic %s created with %s", c.Topic, text.Plural(len(a.Partitions), "partition")), nil
}

// checkNewTopic returns an error if no topic can be created with the given name.
func (l *Lab) checkNewTopic(topic string) error {
	if err := model.ValidateTopicName(topic); err != nil {
		return err
	}
	for _, other := range l.topics() {
		if other == topic {
			return fmt.Errorf("topic %s already exists", topic)
		}
		if model.TopicNamesCollide(other, topic) {
			return fmt.Errorf("topic %s collides with topic %s", topic, other)
		}
	}
	if _, code := l.zk.Exists(znode.DeleteTopicPath(topic)); code == server.OK {
		return fmt.Errorf("topic %s is marked for deletion", topic)
	}
	return nil
}

// appendPartition adds a partition with the next number to a.
func appendPartition(a *znode.TopicAssignment, replicas []int32) {
	a.Partitions = append(a.Partitions, znode.PartitionAssignment{
		Partition:         int32(len(a.Partitions)),
		ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
	})
}

// assignRoundRobin returns the replicas for new partitions, which are numbered from first. Partition p
// gets factor consecutive brokers, starting with the one at index p and wrapping around.
func assignRoundRobin(brokers []int32, first, partitions, factor int) ([][]int32, error) {
	switch {
	case partitions < 1:
		return nil, errors.New("at least one partition is needed")
	case factor < 1:
		return nil, errors.New("at least one replica is needed")
	case factor > len(brokers):
		return nil, fmt.Errorf("%s need as many brokers, but only %d are up",
			text.Plural(factor, "replica"), len(brokers))
	}

	var out [][]int32
	for p := first; p < first+partitions; p++ {
		var replicas []int32
		for r := range factor {
			replicas = append(replicas, brokers[(p+r)%len(brokers)])
		}
		out = append(out, replicas)
	}
	return out, nil
}

func (l *Lab) readTopic(topic string) (znode.TopicAssignment, error) {
	path := znode.TopicPath(topic)
	data, _, code := l.zk.Get(path)
	if code == server.NoNode {
		return znode.TopicAssignment{}, fmt.Errorf("topic %s does not exist", topic)
	}
	if code != server.OK {
		return znode.TopicAssignment{}, fmt.Errorf("get %s: %s", path, code)
	}

	a, present, err := znode.DecodeTopic(path, data)
	if err == nil && !present {
		err = fmt.Errorf("%s is not JSON", path)
	}
	return a, err
}

// addPartitions rewrites the topic znode with more partitions, as a broker does.
func (l *Lab) addPartitions(c command.AddPartitions) (string, error) {
	a, err := l.readTopic(c.Topic)
	if err != nil {
		return "", err
	}
	have := len(a.Partitions)
	if c.Total <= have {
		return "", fmt.Errorf("topic %s already has %s: choose a larger number",
			c.Topic, text.Plural(have, "partition"))
	}

	// The new partitions get the replication factor of the first existing one.
	factor := 1
	if have > 0 {
		factor = len(a.Partitions[0].Replicas)
	}
	more, err := assignRoundRobin(l.liveBrokers(), have, c.Total-have, factor)
	if err != nil {
		return "", fmt.Errorf("topic %s: %w", c.Topic, err)
	}
	for _, replicas := range more {
		appendPartition(&a, replicas)
	}

	code := l.write(server.Set(znode.TopicPath(c.Topic), znode.EncodeTopic(a), server.AnyVersion))
	if code != server.OK {
		return "", writeError("set", znode.TopicPath(c.Topic), code)
	}
	return fmt.Sprintf("topic %s grown to %d partitions", c.Topic, c.Total), nil
}

func (l *Lab) deleteTopic(topic string) (string, error) {
	if _, code := l.zk.Exists(znode.TopicPath(topic)); code != server.OK {
		return "", fmt.Errorf("topic %s does not exist", topic)
	}

	code := l.write(server.Create(znode.DeleteTopicPath(topic), nil, server.Persistent))
	switch code {
	case server.OK:
		return topic + " marked for deletion", nil
	case server.NodeExists:
		return "", fmt.Errorf("topic %s is already marked for deletion", topic)
	}
	return "", fmt.Errorf("create %s: %s", znode.DeleteTopicPath(topic), code)
}

func (l *Lab) topics() []string {
	names, _, _ := l.zk.Children(znode.TopicsPath)
	return names
}
