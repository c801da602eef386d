package engine_test

import (
	"encoding/binary"
	"fmt"
	"iter"
	"testing"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file builds clusters of any size, for the tests and benchmarks that measure what the controller costs.

// storeWithTopics returns a large store whose topics have 100 partitions each.
func storeWithTopics(t testing.TB, topics int) *server.Store { return newLargeStore(t, topics, 100) }

const largeClusterBrokers = 6

// newLargeStore returns the znodes of a healthy cluster in controller epoch 1, without a controller. It has the
// brokers 1 to 6, and the topics "topic-00000", "topic-00001" and so on, with three replicas per partition.
func newLargeStore(t testing.TB, topics int, partitionsPerTopic int32) *server.Store {
	var znodes []server.Znode
	for _, path := range znode.PersistentPaths() {
		znodes = append(znodes, server.Znode{Path: path})
	}
	znodes = append(znodes, server.Znode{Path: znode.ControllerEpochPath, Data: []byte("1")})
	for id := int32(1); id <= largeClusterBrokers; id++ {
		znodes = append(znodes, registeredBroker(id))
	}
	for number := range topics {
		znodes = append(znodes, healthyTopicZnodes(number, partitionsPerTopic)...)
	}

	store := server.NewStore(server.Options{FirstZxid: 1})
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	return store
}

func registeredBroker(id int32) server.Znode {
	return server.Znode{
		Path:  znode.BrokerIDPath(id),
		Data:  engine.BrokerZnode(model.Broker{ID: id, Endpoints: engine.LocalEndpoints(9092 + id)}),
		Owner: int64(100 + id), // a session of its own
		Czxid: int64(id),       // its broker epoch
	}
}

// healthyTopicZnodes returns the znodes of the topic with the given number. All replicas are in sync, and the
// preferred ones lead.
func healthyTopicZnodes(number int, partitions int32) []server.Znode {
	name := fmt.Sprintf("topic-%05d", number)
	topic := znode.TopicAssignment{Version: 3, ID: numberedTopicID(number)}

	var znodes []server.Znode
	for partition := range partitions {
		replicas := consecutiveBrokers(int32(number) + partition)
		topic.Partitions = append(topic.Partitions, engine.AssignPartition(partition, replicas...))

		state := model.LeaderIsrAndControllerEpoch{
			LeaderAndIsr:    model.LeaderAndIsr{Leader: replicas[0], ISR: replicas},
			ControllerEpoch: 1,
		}
		path := znode.TopicPartitionStatePath(model.TP(name, partition))
		znodes = append(znodes, server.Znode{Path: path, Data: znode.EncodePartitionState(state)})
	}
	return append(znodes, server.Znode{Path: znode.TopicPath(name), Data: znode.EncodeTopic(topic)})
}

func numberedTopicID(number int) model.Uuid {
	id := model.Uuid{1} // the zero ID means that a topic has none
	binary.BigEndian.PutUint16(id[1:], uint16(number))
	return id
}

// consecutiveBrokers returns three brokers in round-robin order: 1,2,3 for offset 0, and 6,1,2 for offset 5.
func consecutiveBrokers(offset int32) []int32 {
	brokers := make([]int32, 3)
	for i := range brokers {
		brokers[i] = 1 + (offset+int32(i))%largeClusterBrokers
	}
	return brokers
}

// stepsUntilIdle runs an engine until it is idle, and yields each step after performing it. A World performs
// an engine's steps on an in-memory ZooKeeper.
func stepsUntilIdle(w *world.World, e *engine.Engine) iter.Seq[model.Step] {
	return func(yield func(model.Step) bool) {
		for {
			step, _ := w.TakeStep(e)
			if step == nil || !yield(step) {
				return
			}
		}
	}
}

// takeoverSteps is like stepsUntilIdle for a new engine, which it starts on the given znodes.
func takeoverSteps(e *engine.Engine, store *server.Store) iter.Seq[model.Step] {
	w := world.New(world.Options{Store: store})
	w.Push(&model.Started{})
	return stepsUntilIdle(w, e)
}

// takeOver starts a controller on the given znodes, and runs it until it is idle.
func takeOver(t testing.TB, store *server.Store) (e *engine.Engine, steps int) {
	e = engine.New(engine.DefaultConfig(engineID))
	for range takeoverSteps(e, store) {
		steps++
	}
	if !e.IsActive() {
		t.Fatalf("the engine did not become the controller; it is at %v", e.At())
	}
	return e, steps
}

// A largeCluster is an active controller on a large store, with brokers that accept every request at once.
type largeCluster struct {
	t             *testing.T
	store         *server.Store
	world         *world.World
	engine        *engine.Engine
	lastRequestID uint64
	steps         int // how many the controller has taken
}

// newLargeCluster returns a cluster with ten topics, whose controller is idle.
func newLargeCluster(t *testing.T, partitionsPerTopic int32) *largeCluster {
	const topics = 10
	store := newLargeStore(t, topics, partitionsPerTopic)
	cfg := engine.DefaultConfig(engineID)
	cfg.AutoRebalance = false
	c := &largeCluster{
		t:      t,
		store:  store,
		world:  world.New(world.Options{Store: store, Respond: worldtest.Obey}),
		engine: engine.New(cfg),
	}

	c.world.Push(&model.Started{})
	c.run()
	if !c.engine.IsActive() {
		t.Fatal("the engine did not become the controller")
	}
	return c
}

// run runs the controller until it is idle. To save memory, it then forgets the requests and responses.
func (c *largeCluster) run() {
	for range stepsUntilIdle(c.world, c.engine) {
		c.steps++
	}
	c.world.Sent = nil
	c.world.Replies = nil
}

// send queues a request for the controller.
func (c *largeCluster) send(request model.Request) {
	c.lastRequestID++
	c.world.Push(&model.Asked{ID: c.lastRequestID, From: "a test", Request: request})
}

// write performs a ZooKeeper operation that must succeed.
func (c *largeCluster) write(op server.Op) {
	const noSession = 0
	result, _ := c.store.Apply(noSession, op)
	if result.Code != server.OK {
		c.t.Fatalf("writing %s: %v", op.Path, result.Code)
	}
}

// proposeISR queues an AlterPartition request from a partition's leader, with the current epochs.
func (c *largeCluster) proposeISR(tp model.TopicPartition, isr []int32) {
	view := c.engine.View()
	current := view.Leadership(tp)
	c.send(&model.AlterPartition{
		Version:     3,
		BrokerID:    current.Leader,
		BrokerEpoch: view.Broker(current.Leader).Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			TopicID:        view.Topic(tp.Topic).ID,
			ISR:            isr,
			LeaderEpoch:    current.LeaderEpoch,
			PartitionEpoch: current.PartitionEpoch,
		}},
	})
}
