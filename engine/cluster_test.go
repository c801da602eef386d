package engine_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A cluster is a controller with an in-memory ZooKeeper, and with brokers that accept every request at
// once. A test changes ZooKeeper or sends a request, runs the controller until it is idle, and uses the
// checks of testbed (see testbed_test.go):
//
//	c := newCluster(t, 1, 2, 3)
//	c.putTopic("orders", []int32{1, 2})
//	c.run()
//	c.wantLeader(orders0, 1)
type cluster struct {
	testbed
	session       map[int32]int64 // the ZooKeeper session of each broker
	lastRequestID uint64
}

// newCluster returns a cluster with the given brokers and an active controller.
func newCluster(t testing.TB, brokers ...int32) *cluster {
	c := newClusterWithoutController(t, brokers...)
	c.startController()
	return c
}

// newBrokerlessCluster is like newCluster, but the controller is brokerless (see startBrokerless).
func newBrokerlessCluster(t testing.TB, brokers ...int32) *cluster {
	c := newClusterWithoutController(t, brokers...)
	c.startBrokerless()
	return c
}

// newClusterWithoutController returns a cluster with the given brokers, in which a test can prepare
// znodes before it calls startController or startBrokerless.
func newClusterWithoutController(t testing.TB, brokers ...int32) *cluster {
	store := server.NewStore(server.Options{FirstZxid: 1})
	c := &cluster{testbed: testbed{t: t, store: store}, session: map[int32]int64{}}
	t.Cleanup(func() {
		if c.engine != nil {
			c.engine.Close()
		}
	})

	for _, path := range znode.PersistentPaths() {
		c.putZnode(path, nil)
	}
	c.world = world.New(world.Options{Store: store, Respond: worldtest.Obey})
	for _, broker := range brokers {
		c.startBroker(broker)
	}
	return c
}

// The controller.

// startController starts the engine, with the given changes to its config, and runs it until it is idle.
func (c *cluster) startController(changes ...func(*engine.Config)) {
	cfg := engine.DefaultConfig(engineID)
	cfg.AutoRebalance = false
	for _, change := range changes {
		change(&cfg)
	}

	c.engine = engine.New(cfg)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.run()
}

const brokerlessPort = 9999

// startBrokerless is like startController for a controller that is not a broker.
func (c *cluster) startBrokerless(changes ...func(*engine.Config)) {
	asBrokerless := func(cfg *engine.Config) {
		cfg.Self = &model.Broker{ID: engineID, Endpoints: engine.LocalEndpoints(brokerlessPort)}
	}
	c.startController(slices.Insert(changes, 0, asBrokerless)...)
}

// run runs the controller until it is idle, and records its steps.
func (c *cluster) run() {
	c.t.Helper()
	const maxSteps = 1_000_000
	for range maxSteps {
		step, _ := c.world.TakeStep(c.engine)
		if step == nil {
			return
		}
		c.steps = append(c.steps, step)
	}
	c.t.Fatalf("the controller is still busy after %d steps, at %v", maxSteps, c.engine.At())
}

// deliverInputs lets the controller queue the events for what has happened, but takes none of their steps.
func (c *cluster) deliverInputs() {
	for input, ok := c.world.Next(); ok; input, ok = c.world.Next() {
		c.engine.Accept(input)
	}
}

// stepsStartingWith returns the text of each recorded step that has this prefix.
func (c *cluster) stepsStartingWith(prefix string) []string {
	var texts []string
	for _, step := range c.steps {
		if text := step.String(); strings.HasPrefix(text, prefix) {
			texts = append(texts, text)
		}
	}
	return texts
}

// Znodes, brokers and topics. These actions don't run the controller.

// apply performs a ZooKeeper operation outside any session.
func (c *cluster) apply(op server.Op) server.Code {
	const noSession = 0
	result, _ := c.store.Apply(noSession, op)
	return result.Code
}

// putZnode creates a znode and its parents, unless they exist.
func (c *cluster) putZnode(path string, data []byte) {
	c.t.Helper()
	if parent := znode.ParentPath(path); parent != "/" {
		c.putZnode(parent, nil)
	}

	code := c.apply(server.Create(path, data, server.Persistent))
	if code != server.OK && code != server.NodeExists {
		c.t.Fatalf("creating %s: %v", path, code)
	}
}

func (c *cluster) setZnode(path string, data []byte) {
	c.apply(server.Set(path, data, server.AnyVersion))
}

func (c *cluster) deleteZnode(path string) {
	c.apply(server.Delete(path, server.AnyVersion))
}

// deleteTree deletes a znode, which must exist, and everything below it.
func (c *cluster) deleteTree(path string) {
	c.t.Helper()
	children, _, _ := c.store.Children(path)
	for _, child := range children {
		c.deleteTree(path + "/" + child)
	}
	if code := c.apply(server.Delete(path, server.AnyVersion)); code != server.OK {
		c.t.Fatalf("deleting %s: %v", path, code)
	}
}

func (c *cluster) startBroker(id int32) {
	c.startBrokerAs(model.Broker{ID: id, Endpoints: engine.LocalEndpoints(9092 + id)})
}

// startBrokerAs registers a broker in a new session. Like Kafka, it creates the znode empty and sets its
// data in the same transaction.
func (c *cluster) startBrokerAs(broker model.Broker) {
	session, _ := c.store.CreateSession(time.Hour)
	c.session[broker.ID] = session

	path := znode.BrokerIDPath(broker.ID)
	c.store.Multi(session, []server.Op{
		server.Create(path, nil, server.Ephemeral),
		server.Set(path, engine.BrokerZnode(broker), 0),
	})
}

func (c *cluster) killBroker(id int32) { c.store.Expire(c.session[id]) }

// putTopic creates the znode of a topic, with one partition for each list of replicas.
func (c *cluster) putTopic(topic string, replicaLists ...[]int32) {
	c.putZnode(znode.TopicPath(topic), znode.EncodeTopic(topicAssignment(topic, replicaLists...)))
}

func (c *cluster) markForDeletion(topic string) { c.putZnode(znode.DeleteTopicPath(topic), nil) }

// Requests.

// call sends a request, runs the controller, and returns the response, or nil if there is none yet.
func (c *cluster) call(request model.Request) model.Response {
	id := c.send(request)
	c.run()
	return c.response(id)
}

// callWithoutEventLoop is like call, but takes only the steps of an admin request, which bypasses
// the event queue.
func (c *cluster) callWithoutEventLoop(request model.Request) model.Response {
	id := c.send(request)
	c.deliverInputs()
	for len(c.engine.AdminSteps()) > 0 {
		adminStep := c.engine.AdminSteps()[0]
		c.engine.SettleAdminStep(adminStep.ID, c.world.Perform(adminStep.Step))
	}
	return c.response(id)
}

// send queues a request for the controller, and returns its ID. The IDs count from 1.
func (c *cluster) send(request model.Request) uint64 {
	c.lastRequestID++
	c.world.Push(&model.Asked{ID: c.lastRequestID, From: "client", Request: request})
	return c.lastRequestID
}

// sendAndRun queues a request under an ID that the caller chooses, and runs the controller.
func (c *cluster) sendAndRun(id uint64, request model.Request) {
	c.world.Push(&model.Asked{ID: id, From: "client", Request: request})
	c.run()
}

// response returns the response to the request with this ID, or nil if there is none yet.
func (c *cluster) response(id uint64) model.Response {
	for _, reply := range c.world.Replies {
		if reply.RequestID == id {
			return reply.Response
		}
	}
	return nil
}
