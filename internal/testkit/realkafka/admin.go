package realkafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	adminTimeout = 60 * time.Second
	// createMillis is how long the controller may wait until a new topic has leaders.
	createMillis = 20000
	// deleteMillis is short, because a topic with a dead replica is not deleted anyway.
	deleteMillis = 2000
)

// Client returns a Kafka client for the cluster, for any kind of request. It finds the
// controller by itself, even after the controller has moved. It is closed at the end of
// the test.
func (c *Cluster) Client() *kgo.Client {
	c.t.Helper()
	if len(c.clients) == 0 {
		cl, err := kgo.NewClient(c.ClientOptions()...)
		if err != nil {
			c.t.Fatalf("make a Kafka client for %s: %v", c.Bootstrap(), err)
		}
		c.t.Cleanup(cl.Close)
		c.clients = append(c.clients, cl)
	}
	return c.clients[0]
}

// CreateTopic creates a topic with the given settings. The first entry of assignment
// lists the brokers of partition 0, and so on.
func (c *Cluster) CreateTopic(topic string, assignment [][]int32, config map[string]string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = createMillis
	rt := kmsg.NewCreateTopicsRequestTopic()
	rt.Topic, rt.NumPartitions, rt.ReplicationFactor = topic, -1, -1
	for p, replicas := range assignment {
		a := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		a.Partition, a.Replicas = int32(p), replicas
		rt.ReplicaAssignment = append(rt.ReplicaAssignment, a)
	}
	for _, k := range slices.Sorted(maps.Keys(config)) {
		kv := kmsg.NewCreateTopicsRequestTopicConfig()
		kv.Name, kv.Value = k, kmsg.StringPtr(config[k])
		rt.Configs = append(rt.Configs, kv)
	}
	req.Topics = append(req.Topics, rt)
	resp, err := req.RequestWith(ctx, c.Client())
	if err == nil {
		err = oneTopic(len(resp.Topics), func() error { return answered(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage) })
	}
	if err != nil {
		c.t.Fatalf("create topic %s: %v", topic, err)
	}
}

// DeleteTopic marks a topic for deletion and waits up to two seconds until it is deleted.
// If it still exists then, for example because a replica is dead, DeleteTopic returns
// kerr.RequestTimedOut. It also returns any other error from the controller.
func (c *Cluster) DeleteTopic(topic string) error {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = deleteMillis
	req.TopicNames = []string{topic} // up to version 5
	rt := kmsg.NewDeleteTopicsRequestTopic()
	rt.Topic = kmsg.StringPtr(topic)
	req.Topics = append(req.Topics, rt) // from version 6 on
	resp, err := req.RequestWith(ctx, c.Client())
	if err == nil {
		err = oneTopic(len(resp.Topics), func() error { return answered(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage) })
	}
	if err != nil {
		return fmt.Errorf("delete topic %s: %w", topic, err)
	}
	return nil
}

// AddPartitions adds one partition for each entry of assignment. before is the current
// number of partitions. It returns the controller's error, if any.
func (c *Cluster) AddPartitions(topic string, before int, assignment [][]int32) error {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	req := kmsg.NewPtrCreatePartitionsRequest()
	req.TimeoutMillis = createMillis
	rt := kmsg.NewCreatePartitionsRequestTopic()
	rt.Topic, rt.Count = topic, int32(before+len(assignment))
	for _, replicas := range assignment {
		a := kmsg.NewCreatePartitionsRequestTopicAssignment()
		a.Replicas = replicas
		rt.Assignment = append(rt.Assignment, a)
	}
	req.Topics = append(req.Topics, rt)
	resp, err := req.RequestWith(ctx, c.Client())
	if err == nil {
		err = oneTopic(len(resp.Topics), func() error { return answered(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage) })
	}
	if err != nil {
		return fmt.Errorf("add partitions to topic %s: %w", topic, err)
	}
	return nil
}

// oneTopic calls read if the answer is about exactly one topic, and returns an error
// otherwise.
func oneTopic(n int, read func() error) error {
	if n != 1 {
		return fmt.Errorf("the answer is about %d topics", n)
	}
	return read()
}

func answered(code int16, message *string) error {
	err := kerr.ErrorForCode(code)
	if err != nil && message != nil {
		return fmt.Errorf("%w: %s", err, *message)
	}
	return err
}

// Put creates a znode, as an operator's tool does. The path is without the chroot, for
// example /admin/....
func (c *Cluster) Put(path, data string) {
	c.t.Helper()
	if _, err := c.Conn.Create(c.Chroot+path, []byte(data), 0, zk.WorldACL(zk.PermAll)); err != nil {
		c.t.Fatalf("create %s%s: %v", c.Chroot, path, err)
	}
}

// queued returns nil if err only says that the topic is not deleted yet, and err
// otherwise.
func queued(err error) error {
	if errors.Is(err, kerr.RequestTimedOut) {
		return nil
	}
	return err
}
