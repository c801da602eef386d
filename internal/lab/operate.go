package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// startTimeout limits how long a broker may take to start. A shutdown needs no limit
// here: the broker gives up after some attempts.
const startTimeout = 30 * time.Second

// Operate executes an operator command, such as killing a broker, and returns a description of what it did.
func (l *Lab) Operate(ctx context.Context, c model.Command) (string, error) {
	text, err := l.operate(ctx, c)

	// If the host is down, err may wrongly claim that something doesn't exist.
	if err != nil && l.isHosted() {
		err = cmp.Or(l.opt.Host.Unreachable(), err)
	}
	return text, err
}

func (l *Lab) operate(ctx context.Context, c model.Command) (string, error) {
	switch c := c.(type) {
	case model.KillBroker:
		b, err := l.broker(c.Broker)
		if err != nil {
			return "", err
		}
		b.Kill()
		return fmt.Sprintf("broker %d killed", c.Broker), nil
	case model.StartBroker:
		return l.startBroker(ctx, c.Broker)
	case model.ShutDownBroker:
		return l.shutDown(ctx, c.Broker)
	case model.RestartBroker:
		return l.restartBroker(ctx, c.Broker)
	case model.CreateTopic:
		return l.createTopic(c)
	case model.AddPartitions:
		return l.addPartitions(c)
	case model.DeleteTopic:
		return l.deleteTopic(c.Topic)
	case model.Produce:
		return l.produce(c)
	}
	return l.injectFailure(c)
}

// startBroker starts a broker, creating it if necessary. A negative ID selects a new broker.
func (l *Lab) startBroker(ctx context.Context, id int32) (string, error) {
	ctx, cancel := l.opt.Clock.WithTimeout(ctx, startTimeout)
	defer cancel()

	if id < 0 {
		var err error
		if id, err = l.nextBrokerID(); err != nil {
			return "", err
		}
	}
	if err := l.addBroker(id); err != nil {
		return "", err
	}
	if err := l.brokers.Start(ctx, id); err != nil {
		return "", err
	}
	return fmt.Sprintf("broker %d started", id), nil
}

// shutDown stops a broker with a controlled shutdown. If the controller doesn't agree, the broker
// stops anyway, and shutDown returns both a description and an error.
func (l *Lab) shutDown(ctx context.Context, id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}

	result, err := b.Stop(ctx)
	if err != nil {
		return "", err
	}
	if !result.Controlled {
		err = fmt.Errorf("broker %d shut down, but the controller did not agree in %d attempts: %w", id, result.Attempts, result.Err)
	}
	return fmt.Sprintf("broker %d shut down", id), err
}

// restartBroker starts the broker even if the controller did not agree to its shutdown.
func (l *Lab) restartBroker(ctx context.Context, id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}

	if b.Status().Up {
		if _, err := b.Stop(ctx); err != nil {
			return "", err
		}
	}
	if _, err := l.startBroker(ctx, id); err != nil {
		return "", err
	}
	return fmt.Sprintf("broker %d restarted", id), nil
}

func (l *Lab) produce(c model.Produce) (string, error) {
	leader, end, err := l.brokers.Produce(c.TopicPartition, int64(c.Records), int64(c.Size))
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s written to %s; the log of broker %d ends at %d", model.Plural(c.Records, "record"), c.TopicPartition, leader, end), nil
}

func (l *Lab) topics() []string {
	names, _, _ := l.zk.Children(model.TopicsPath)
	return names
}

// liveBrokers returns the sorted IDs of the registered brokers.
func (l *Lab) liveBrokers() []int32 {
	names, _, _ := l.zk.Children(model.BrokerIDsPath)
	var out []int32
	for _, n := range names {
		if id, ok := model.ParseID(n); ok {
			out = append(out, id)
		}
	}
	slices.Sort(out)
	return out
}

// createTopic writes the config znode and then the topic znode, as a broker does. It creates any
// broker that the assignment names but the lab doesn't have.
func (l *Lab) createTopic(c model.CreateTopic) (string, error) {
	if err := l.checkNewTopic(c.Topic); err != nil {
		return "", err
	}
	if c.Assignment == nil {
		assignment, err := assignRoundRobin(l.liveBrokers(), 0, c.Partitions, c.ReplicationFactor)
		if err != nil {
			return "", fmt.Errorf("topic %s: %w", c.Topic, err)
		}
		c.Assignment = assignment
	}

	const versionWithTopicID = 3
	a := model.TopicAssignment{Version: versionWithTopicID}
	_, _ = l.random.Read(a.ID[:])
	for _, replicas := range c.Assignment {
		for _, id := range replicas {
			if err := l.addBroker(id); err != nil {
				return "", fmt.Errorf("topic %s: %w", c.Topic, err)
			}
		}
		appendPartition(&a, replicas)
	}

	if err := l.ensureZnode(model.TopicConfigPath(c.Topic), model.EncodeConfig(c.Config)); err != nil {
		return "", err
	}
	code := l.write(server.Create(model.TopicPath(c.Topic), model.EncodeTopic(a), server.Persistent))
	if code == model.CodeQuotaExceeded { // leave no config behind on a host
		l.write(server.Delete(model.TopicConfigPath(c.Topic), server.AnyVersion))
	}
	if code != server.OK {
		return "", writeError("create", model.TopicPath(c.Topic), code)
	}
	return fmt.Sprintf("topic %s created with %s", c.Topic, model.Plural(len(a.Partitions), "partition")), nil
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
	if _, code := l.zk.Exists(model.DeleteTopicPath(topic)); code == server.OK {
		return fmt.Errorf("topic %s is marked for deletion", topic)
	}
	return nil
}

// appendPartition adds a partition with the next number to a.
func appendPartition(a *model.TopicAssignment, replicas []int32) {
	a.Partitions = append(a.Partitions, model.PartitionAssignment{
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
		return nil, fmt.Errorf("%s need as many brokers, but only %d are up", model.Plural(factor, "replica"), len(brokers))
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

func (l *Lab) readTopic(topic string) (model.TopicAssignment, error) {
	path := model.TopicPath(topic)
	data, _, code := l.zk.Get(path)
	if code == server.NoNode {
		return model.TopicAssignment{}, fmt.Errorf("topic %s does not exist", topic)
	}
	if code != server.OK {
		return model.TopicAssignment{}, fmt.Errorf("get %s: %s", path, code)
	}

	a, present, err := model.DecodeTopic(path, data)
	if err == nil && !present {
		err = fmt.Errorf("%s is not JSON", path)
	}
	return a, err
}

// addPartitions rewrites the topic znode with more partitions, as a broker does.
func (l *Lab) addPartitions(c model.AddPartitions) (string, error) {
	a, err := l.readTopic(c.Topic)
	if err != nil {
		return "", err
	}
	have := len(a.Partitions)
	if c.Total <= have {
		return "", fmt.Errorf("topic %s already has %s: choose a larger number", c.Topic, model.Plural(have, "partition"))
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

	code := l.write(server.Set(model.TopicPath(c.Topic), model.EncodeTopic(a), server.AnyVersion))
	if code != server.OK {
		return "", writeError("set", model.TopicPath(c.Topic), code)
	}
	return fmt.Sprintf("topic %s grown to %d partitions", c.Topic, c.Total), nil
}

func (l *Lab) deleteTopic(topic string) (string, error) {
	if _, code := l.zk.Exists(model.TopicPath(topic)); code != server.OK {
		return "", fmt.Errorf("topic %s does not exist", topic)
	}

	code := l.write(server.Create(model.DeleteTopicPath(topic), nil, server.Persistent))
	switch code {
	case server.OK:
		return topic + " marked for deletion", nil
	case server.NodeExists:
		return "", fmt.Errorf("topic %s is already marked for deletion", topic)
	}
	return "", fmt.Errorf("create %s: %s", model.DeleteTopicPath(topic), code)
}

// ensureZnode creates a znode and its missing parents. It does not change znodes that exist.
func (l *Lab) ensureZnode(path string, data []byte) error {
	code := l.write(server.Create(path, data, server.Persistent))

	parent := model.ParentPath(path)
	if code == server.NoNode && len(parent) > len("/") {
		if err := l.ensureZnode(parent, nil); err != nil {
			return err
		}
		code = l.write(server.Create(path, data, server.Persistent))
	}

	if code != server.OK && code != server.NodeExists {
		return writeError("create", path, code)
	}
	return nil
}
