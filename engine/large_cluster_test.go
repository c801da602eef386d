package engine_test

import (
	"fmt"
	"iter"
	"testing"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file builds clusters of any size, for the tests and benchmarks that measure what the controller costs.

// storeWithTopics is a tree with topics of 100 partitions each.
func storeWithTopics(t testing.TB, topics int) *server.Store { return newLargeStore(t, topics, 100) }

// newLargeStore is a tree with topics of that many partitions. There are 6 registered
// brokers, 3 replicas of each partition, and every state znode.
func newLargeStore(t testing.TB, topics int, partitions int32) *server.Store {
	store := server.NewStore(server.Options{FirstZxid: 1})
	var znodes []server.Znode
	add := func(path string, data []byte) { znodes = append(znodes, server.Znode{Path: path, Data: data}) }
	for _, p := range model.PersistentPaths() {
		add(p, nil)
	}
	add(model.ControllerEpochPath, []byte("1"))
	for b := int32(1); b <= 6; b++ {
		znodes = append(znodes, server.Znode{Path: model.BrokerIDPath(b), Owner: int64(100 + b), Czxid: int64(b), Data: engine.BrokerZnode(model.Broker{ID: b,
			Endpoints: engine.LocalEndpoints(9092 + b)})})
	}

	for i := range topics {
		topic := fmt.Sprintf("topic-%05d", i)
		a := model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i >> 8), byte(i)}}
		for p := int32(0); p < partitions; p++ {
			r := []int32{1 + (p+int32(i))%6, 1 + (p+int32(i)+1)%6, 1 + (p+int32(i)+2)%6}
			a.Partitions = append(a.Partitions, model.PartitionAssignment{
				Partition:         p,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: r},
			})
			add(model.TopicPartitionStatePath(model.TP(topic, p)), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr: model.LeaderAndIsr{Leader: r[0], ISR: r}, ControllerEpoch: 1}))
		}
		add(model.TopicPath(topic), model.EncodeTopic(a))
	}

	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	return store
}

// stepsUntilIdle runs an engine until it is idle, and yields each step after performing it.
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

// largeCluster is a controller at rest, in a cluster whose brokers answer.
type largeCluster struct {
	t             *testing.T
	store         *server.Store
	world         *world.World
	engine        *engine.Engine
	lastRequestID uint64
	steps         int
}

func newLargeCluster(t *testing.T, partitions int32) *largeCluster {
	w := &largeCluster{t: t, store: newLargeStore(t, 10, partitions)}
	w.world = world.New(world.Options{Store: w.store, Respond: world.Obey})
	cfg := engine.DefaultConfig(1000)
	cfg.AutoRebalance = false
	w.engine = engine.New(cfg)
	w.world.Push(&model.Started{})
	w.run()
	if !w.engine.IsActive() {
		t.Fatal("no take-over")
	}
	return w
}

func (w *largeCluster) run() {
	for range stepsUntilIdle(w.world, w.engine) {
		w.steps++
	}
	w.world.Sent = nil
	w.world.Replies = nil
}

func (w *largeCluster) send(a model.Request) {
	w.lastRequestID++
	w.world.Push(&model.Asked{ID: w.lastRequestID, From: "a test", Request: a})
}

func (w *largeCluster) write(op server.Op) {
	if r, _ := w.store.Apply(0, op); r.Code != server.OK {
		w.t.Fatalf("%s: %v", op.Path, r.Code)
	}
}

func (w *largeCluster) proposeISR(tp model.TopicPartition, isr []int32) {
	v := w.engine.View()
	l := v.Leadership(tp)
	w.send(&model.AlterPartition{Version: 3, BrokerID: l.Leader, BrokerEpoch: v.Broker(l.Leader).Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			TopicID:        v.Topic(tp.Topic).ID,
			ISR:            isr,
			LeaderEpoch:    l.LeaderEpoch,
			PartitionEpoch: l.PartitionEpoch,
		}}})
}
