package realkafka

import (
	"context"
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
	// createTimeoutMillis is how long the controller may wait for new partitions to get leaders.
	createTimeoutMillis = 20000
	// deleteTimeoutMillis is short, because a topic with a dead replica is not deleted anyway.
	deleteTimeoutMillis = 2000
)

// Client returns a Kafka client for the cluster, for any kind of request. It finds the
// controller by itself, even after the controller has moved. It is closed at the end of
// the test.
func (c *Cluster) Client() *kgo.Client {
	c.t.Helper()
	if c.client == nil {
		client, err := kgo.NewClient(c.ClientOptions()...)
		if err != nil {
			c.t.Fatalf("make a Kafka client for %s: %v", c.Bootstrap(), err)
		}
		c.t.Cleanup(client.Close)
		c.client = client
	}
	return c.client
}

// CreateTopic creates a topic with the given configs. assignment[p] lists the replicas of partition p.
func (c *Cluster) CreateTopic(topic string, assignment [][]int32, config map[string]string) {
	c.t.Helper()
	reqTopic := kmsg.NewCreateTopicsRequestTopic()
	reqTopic.Topic = topic
	reqTopic.NumPartitions = -1 // both must be -1 if there is an assignment
	reqTopic.ReplicationFactor = -1
	for p, replicas := range assignment {
		partition := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: replicas}
		reqTopic.ReplicaAssignment = append(reqTopic.ReplicaAssignment, partition)
	}
	for _, name := range slices.Sorted(maps.Keys(config)) {
		entry := kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: new(config[name])}
		reqTopic.Configs = append(reqTopic.Configs, entry)
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = createTimeoutMillis
	req.Topics = append(req.Topics, reqTopic)

	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	resp, err := req.RequestWith(ctx, c.Client())
	if err != nil {
		c.t.Fatalf("create topic %s: %v", topic, err)
	}
	if len(resp.Topics) != 1 {
		c.t.Fatalf("create topic %s: the response has %d topics, want 1", topic, len(resp.Topics))
	}
	if err := responseError(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage); err != nil {
		c.t.Fatalf("create topic %s: %v", topic, err)
	}
}

// DeleteTopic marks a topic for deletion and waits up to two seconds until it is deleted.
// If it still exists then, for example because a replica is dead, DeleteTopic returns
// kerr.RequestTimedOut. It also returns any other error from the controller.
func (c *Cluster) DeleteTopic(topic string) error {
	c.t.Helper()
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = deleteTimeoutMillis
	req.TopicNames = []string{topic}                              // up to version 5
	req.Topics = []kmsg.DeleteTopicsRequestTopic{{Topic: &topic}} // from version 6 on

	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	resp, err := req.RequestWith(ctx, c.Client())
	if err != nil {
		return fmt.Errorf("delete topic %s: %w", topic, err)
	}
	if len(resp.Topics) != 1 {
		return fmt.Errorf("delete topic %s: the response has %d topics, want 1", topic, len(resp.Topics))
	}
	if err := responseError(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage); err != nil {
		return fmt.Errorf("delete topic %s: %w", topic, err)
	}
	return nil
}

// AddPartitions adds one partition for each entry of assignment to a topic that has currentCount
// partitions. It returns the controller's error, if any.
func (c *Cluster) AddPartitions(topic string, currentCount int, assignment [][]int32) error {
	c.t.Helper()
	reqTopic := kmsg.NewCreatePartitionsRequestTopic()
	reqTopic.Topic = topic
	reqTopic.Count = int32(currentCount + len(assignment))
	for _, replicas := range assignment {
		partition := kmsg.CreatePartitionsRequestTopicAssignment{Replicas: replicas}
		reqTopic.Assignment = append(reqTopic.Assignment, partition)
	}
	req := kmsg.NewPtrCreatePartitionsRequest()
	req.TimeoutMillis = createTimeoutMillis
	req.Topics = append(req.Topics, reqTopic)

	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	resp, err := req.RequestWith(ctx, c.Client())
	if err != nil {
		return fmt.Errorf("add partitions to topic %s: %w", topic, err)
	}
	if len(resp.Topics) != 1 {
		return fmt.Errorf("add partitions to topic %s: the response has %d topics, want 1", topic, len(resp.Topics))
	}
	if err := responseError(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage); err != nil {
		return fmt.Errorf("add partitions to topic %s: %w", topic, err)
	}
	return nil
}

// responseError returns the error for a response's error code and optional message, or nil.
func responseError(code int16, message *string) error {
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
