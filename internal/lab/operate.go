package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// startTimeout limits how long a broker may take to start. A shutdown needs no limit
// here: the broker gives up after some attempts.
const startTimeout = 30 * time.Second

// shutdownTimeout is how long a broker waits for the answer to ControlledShutdown. With Kafka's 30 seconds, it would
// ask again and then give up while the operator still reads the steps.
const shutdownTimeout = 10 * time.Minute

// Operate executes an operator command, such as killing a broker, and returns a description of what it did.
func (l *Lab) Operate(ctx context.Context, c model.Command) (string, error) {
	text, err := l.operate(ctx, c)
	if err != nil && l.opt.Host != nil { // what could not be read would be said not to exist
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

func (l *Lab) startBroker(ctx context.Context, id int32) (string, error) {
	ctx, cancel := l.opt.Clock.WithTimeout(ctx, startTimeout)
	defer cancel()
	if id < 0 {
		l.mu.Lock()
		next := int64(l.highestID) + 1
		if next == int64(l.reservedID) {
			next++
		}
		l.mu.Unlock()
		if next > math.MaxInt32 {
			return "", fmt.Errorf("there is not a broker id beyond %d", math.MaxInt32)
		}
		id = int32(next)
	}
	if err := l.addBroker(id); err != nil {
		return "", err
	}
	if err := l.brokers.Start(ctx, id); err != nil {
		return "", err
	}
	return fmt.Sprintf("broker %d started", id), nil
}

func (l *Lab) shutDown(ctx context.Context, id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}
	how, err := b.Stop(ctx)
	switch {
	case err != nil:
		return "", err
	case !how.Controlled:
		err = fmt.Errorf("broker %d shut down, but the controller did not agree in %d attempts: %w", id, how.Attempts, how.Err)
	}
	return fmt.Sprintf("broker %d shut down", id), err
}

// restartBroker starts the broker even if the controller did not agree to its shutdown.
func (l *Lab) restartBroker(ctx context.Context, id int32) (string, error) {
	b, err := l.broker(id)
	if err == nil && b.Status().Up {
		_, err = b.Stop(ctx)
	}
	if err == nil {
		_, err = l.startBroker(ctx, id)
	}
	if err != nil {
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

// liveBrokers lists the ids of the registered brokers, in order.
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

// createTopic writes the config znode and then the topic znode, as a broker does.
func (l *Lab) createTopic(c model.CreateTopic) (string, error) {
	if err := model.ValidateTopicName(c.Topic); err != nil {
		return "", err
	}
	for _, other := range l.topics() {
		if other == c.Topic {
			return "", fmt.Errorf("topic %s already exists", c.Topic)
		}
		if model.TopicNamesCollide(other, c.Topic) {
			return "", fmt.Errorf("topic %s collides with topic %s", c.Topic, other)
		}
	}
	if _, code := l.zk.Exists(model.DeleteTopicPath(c.Topic)); code == server.OK {
		return "", fmt.Errorf("topic %s is marked for deletion", c.Topic)
	}
	if c.Assignment == nil {
		var err error
		if c.Assignment, err = assignRoundRobin(l.liveBrokers(), 0, c.Partitions, c.ReplicationFactor); err != nil {
			return "", fmt.Errorf("topic %s: %w", c.Topic, err)
		}
	}
	a := model.TopicAssignment{Version: 3}
	_, _ = l.random.Read(a.ID[:])
	for i, replicas := range c.Assignment {
		for _, id := range replicas {
			if err := l.addBroker(id); err != nil {
				return "", fmt.Errorf("topic %s: %w", c.Topic, err)
			}
		}
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(i), ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
	}
	if err := l.ensureZnode(model.TopicConfigPath(c.Topic), model.EncodeConfig(c.Config)); err != nil {
		return "", err
	}
	if r, _ := l.zk.Apply(0, server.Create(model.TopicPath(c.Topic), model.EncodeTopic(a), 0)); r.Code != server.OK {
		if r.Code == model.CodeQuotaExceeded {
			l.zk.Apply(0, server.Delete(model.TopicConfigPath(c.Topic), server.AnyVersion))
		}
		return "", writeError("create", model.TopicPath(c.Topic), r.Code)
	}
	return fmt.Sprintf("topic %s created with %s", c.Topic, model.Plural(len(a.Partitions), "partition")), nil
}

// assignRoundRobin assigns replicas to the brokers in turn. first is the number of the first new
// partition.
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
	switch code {
	case server.OK:
	case server.NoNode:
		return model.TopicAssignment{}, fmt.Errorf("topic %s does not exist", topic)
	default:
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
	factor := 1
	if have > 0 {
		factor = len(a.Partitions[0].Replicas)
	}
	more, err := assignRoundRobin(l.liveBrokers(), have, c.Total-have, factor)
	if err != nil {
		return "", fmt.Errorf("topic %s: %w", c.Topic, err)
	}
	for i, replicas := range more {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(have + i), ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
	}
	if r, _ := l.zk.Apply(0, server.Set(model.TopicPath(c.Topic), model.EncodeTopic(a), server.AnyVersion)); r.Code != server.OK {
		return "", writeError("set", model.TopicPath(c.Topic), r.Code)
	}
	return fmt.Sprintf("topic %s grown to %d partitions", c.Topic, c.Total), nil
}

func (l *Lab) deleteTopic(topic string) (string, error) {
	if _, code := l.zk.Exists(model.TopicPath(topic)); code != server.OK {
		return "", fmt.Errorf("topic %s does not exist", topic)
	}
	r, _ := l.zk.Apply(0, server.Create(model.DeleteTopicPath(topic), nil, 0))
	switch r.Code {
	case server.OK:
		return topic + " marked for deletion", nil
	case server.NodeExists:
		return "", fmt.Errorf("topic %s is already marked for deletion", topic)
	}
	return "", fmt.Errorf("create %s: %s", model.DeleteTopicPath(topic), r.Code)
}

// ensureZnode creates a znode and its missing parents. It does not change znodes that exist.
func (l *Lab) ensureZnode(path string, data []byte) error {
	r, _ := l.zk.Apply(0, server.Create(path, data, 0))
	if parent := model.ParentPath(path); r.Code == server.NoNode && len(parent) > 1 {
		if err := l.ensureZnode(parent, nil); err != nil {
			return err
		}
		r, _ = l.zk.Apply(0, server.Create(path, data, 0))
	}
	if r.Code != server.OK && r.Code != server.NodeExists {
		return writeError("create", path, r.Code)
	}
	return nil
}
