package source_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A busyCluster is an in-memory ZooKeeper that tests change while kstate reads it. It starts with
// brokers 1 to 3 and six topics, each on a single broker. Reads are limited to 100 a second of
// simulated time, so a snapshot takes long enough for changes to land in the middle of it.
//
// Each change is one transaction, and leaves every partition online and in sync. So a partition that
// looks otherwise in a snapshot was read partly before and partly after a change.
//
// The methods that end in Ops return the operations for a change, to be passed to commit:
//
//	c.commit(c.moveTopicOps(topicName(1), 3)...)
type busyCluster struct {
	t       *testing.T
	store   *server.Store
	session int64
	live    source.Live

	brokers       []int32          // those that are up
	brokerOf      map[string]int32 // by existing topic
	topicsCreated int              // including those deleted since
}

const busyPartitionsPerTopic = 10

// withBusyCluster runs test on a simulated clock. ZooKeeper's clock is ahead of kstate's by skew.
func withBusyCluster(t *testing.T, skew time.Duration, test func(*testing.T, *busyCluster)) {
	synctest.Test(t, func(t *testing.T) {
		skewedNow := func() time.Time { return time.Now().Add(skew) }
		c := &busyCluster{t: t, brokerOf: map[string]int32{}}
		c.store = server.NewStore(server.Options{FirstZxid: 1, Now: skewedNow})
		c.session, _ = c.store.CreateSession(time.Hour)
		c.populate()

		zk := server.NewServer(c.store, server.ServerOptions{})
		defer time.Sleep(time.Minute) // let the ZooKeeper client's goroutines end
		defer zk.Close()
		dial := func(context.Context, string, string) (net.Conn, error) { return zk.Dial("kstate") }
		c.live.ZooKeeper = zkwatch.Options{Servers: placeholderAddress, Dialer: dial, ReadRate: 100}

		test(t, c)
	})
}

func (c *busyCluster) populate() {
	parents := []string{
		znode.BrokersPath, znode.BrokerIDsPath, znode.TopicsPath,
		znode.AdminPath, znode.DeleteTopicsPath,
		znode.ConfigPath, znode.ConfigTopicsPath,
	}
	for _, path := range parents {
		c.commit(createEmpty(path))
	}

	c.commit(
		c.addBrokerOp(),
		c.addBrokerOp(),
		c.addBrokerOp(),
		server.Create(znode.ControllerEpochPath, []byte("1"), 0),
		server.Create(znode.ControllerPath, []byte(`{"version":1,"brokerid":1,"timestamp":"1"}`), server.Ephemeral),
	)

	const initialBroker = 2
	for range 6 {
		c.commit(c.createTopicOps(initialBroker)...)
	}
}

func (c *busyCluster) mustSnapshot() *state.Snapshot {
	c.t.Helper()
	snap, err := c.live.Snapshot(c.t.Context(), source.ControllerZnodes)
	if err != nil {
		c.t.Fatal(err)
	}
	return snap
}

// commit runs the operations as one transaction.
func (c *busyCluster) commit(ops ...server.Op) {
	results, _ := c.store.Multi(c.session, ops)
	for i, result := range results {
		if result.Code != server.OK {
			c.t.Errorf("operation %d of a transaction: got %v, want OK", i, result.Code)
		}
	}
}

// changeAtRandom creates, deletes or moves a topic, or replaces a broker.
func (c *busyCluster) changeAtRandom(r *rand.Rand) {
	topic := topicName(r.IntN(c.topicsCreated))
	broker := c.brokers[r.IntN(len(c.brokers))]
	kind := r.IntN(4)

	_, topicExists := c.brokerOf[topic]
	switch {
	case kind == 0 || !topicExists:
		c.commit(c.createTopicOps(broker)...)
	case kind == 1:
		c.commit(c.deleteTopicOps(topic)...)
	case kind == 2:
		c.commit(c.moveTopicOps(topic, broker)...)
	default:
		c.commit(c.replaceBrokerOps(broker)...)
	}
}

// addBrokerOp registers a broker with the next ID.
func (c *busyCluster) addBrokerOp() server.Op {
	id := int32(1)
	if len(c.brokers) > 0 {
		id = slices.Max(c.brokers) + 1
	}
	c.brokers = append(c.brokers, id)

	registration := fmt.Appendf(nil, `{"version":1,"host":"b%d","port":9092,"jmx_port":-1}`, id)
	return server.Create(znode.BrokerIDPath(id), registration, server.Ephemeral)
}

// replaceBrokerOps stops a broker and moves its topics to a new one.
func (c *busyCluster) replaceBrokerOps(old int32) []server.Op {
	ops := []server.Op{c.addBrokerOp(), server.Delete(znode.BrokerIDPath(old), server.AnyVersion)}
	replacement := slices.Max(c.brokers)
	c.brokers = model.Without(c.brokers, []int32{old})

	for topic, broker := range c.brokerOf {
		if broker == old {
			ops = append(ops, c.moveTopicOps(topic, replacement)...)
		}
	}
	return ops
}

func (c *busyCluster) createTopicOps(broker int32) (ops []server.Op) {
	topic := topicName(c.topicsCreated)
	c.topicsCreated++
	for _, path := range topicPaths(topic) {
		ops = append(ops, createEmpty(path))
	}
	return append(ops, c.moveTopicOps(topic, broker)...)
}

func (c *busyCluster) deleteTopicOps(topic string) (ops []server.Op) {
	delete(c.brokerOf, topic)
	for _, path := range slices.Backward(topicPaths(topic)) {
		ops = append(ops, server.Delete(path, server.AnyVersion))
	}
	return ops
}

func (c *busyCluster) moveTopicOps(topic string, broker int32) (ops []server.Op) {
	c.brokerOf[topic] = broker
	assignment, partitionState := encodeTopicOn([]int32{broker}, busyPartitionsPerTopic)
	for n := range int32(busyPartitionsPerTopic) {
		statePath := znode.TopicPartitionStatePath(model.TP(topic, n))
		ops = append(ops, server.Set(statePath, partitionState, server.AnyVersion))
	}
	return append(ops, server.Set(znode.TopicPath(topic), assignment, server.AnyVersion))
}

// topicPaths returns the paths of a topic's znodes, parents first.
func topicPaths(topic string) []string {
	paths := []string{znode.TopicConfigPath(topic), znode.TopicPath(topic), znode.TopicPartitionsPath(topic)}
	for n := range int32(busyPartitionsPerTopic) {
		tp := model.TP(topic, n)
		paths = append(paths, znode.TopicPartitionPath(tp), znode.TopicPartitionStatePath(tp))
	}
	return paths
}

// createEmpty returns the operation that creates a persistent znode without data.
func createEmpty(path string) server.Op { return server.Create(path, nil, 0) }
