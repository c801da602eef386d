package debugger_test

import (
	"context"
	"fmt"
	"sync"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// noZKSession is the ZooKeeper session ID for a write that creates no ephemeral znode.
const noZKSession = 0

// A fakeCluster is a debugger.Environment with an in-memory ZooKeeper and three brokers, 0 to 2, that
// accept every request. startSession runs a controller on it.
type fakeCluster struct {
	controller *debugger.Session // receives the cluster's inputs, such as watch events

	mu       sync.Mutex
	store    *server.Store // ZooKeeper's data
	world    *world.World  // performs the controller's steps on store
	renewals int           // how often the controller was given a new ZooKeeper session
}

// newFakeCluster returns a cluster with the given number of topics, named t0, t1 and so on.
func newFakeCluster(topics int) *fakeCluster {
	c := &fakeCluster{store: server.NewStore(server.Options{FirstZxid: 1})}
	c.world = world.New(world.Options{Store: c.store, Respond: worldtest.Obey})
	for _, path := range znode.PersistentPaths() {
		c.createZnode(path, nil)
	}

	for id := range int32(3) {
		zkSession, _ := c.store.CreateSession(time.Hour)
		register := server.Create(znode.BrokerIDPath(id), brokerRegistration(id), server.Ephemeral)
		c.store.Multi(zkSession, []server.Op{register})
	}
	for i := range topics {
		c.createTopicLocked(fmt.Sprintf("t%d", i))
	}
	return c
}

// brokerRegistration returns the data of a broker's znode under /brokers/ids.
func brokerRegistration(id int32) []byte {
	const version, noJMXPort, timestamp = 5, -1, 1
	broker := &model.Broker{ID: id, Endpoints: localEndpoints(9092 + id)}
	return znode.EncodeBroker(broker, version, noJMXPort, timestamp)
}

func localEndpoints(port int32) []model.Endpoint {
	return []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: port}}
}

// rivalRegistration returns the data of a /controller znode that names broker 1.
func rivalRegistration() []byte {
	const version, broker, timestamp, noKRaftEpoch = 1, 1, 1, -1
	return znode.EncodeController(version, broker, timestamp, noKRaftEpoch)
}

// newEngine returns a controller with ID 1000 and without automatic leader rebalancing.
func newEngine() *engine.Engine {
	cfg := engine.DefaultConfig(1000)
	cfg.AutoRebalance = false
	return engine.New(cfg)
}

// sessionOptions returns the options for a new controller of c, in lab mode.
func (c *fakeCluster) sessionOptions() debugger.Options {
	return debugger.Options{Engine: newEngine(), Env: c, Mode: frame.LabMode, Source: "memory"}
}

// change calls f with the cluster locked, and then passes the resulting inputs to the controller.
func (c *fakeCluster) change(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
	c.deliverInputs()
}

func (c *fakeCluster) deliverInputs() {
	for in, ok := c.world.Next(); ok; in, ok = c.world.Next() {
		c.controller.Input(in.Of)
	}
}

// createTopics creates topics that each have one partition, with the replicas 0, 1 and 2.
func (c *fakeCluster) createTopics(names ...string) {
	c.change(func() {
		for _, name := range names {
			c.createTopicLocked(name)
		}
	})
}

func (c *fakeCluster) createTopicLocked(name string) {
	partition := znode.PartitionAssignment{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{0, 1, 2}}}
	topic := znode.TopicAssignment{Version: 3, Partitions: []znode.PartitionAssignment{partition}}
	copy(topic.ID[1:], name)
	c.createZnode(znode.TopicPath(name), znode.EncodeTopic(topic))
}

// createZnode creates a znode and any missing parents. Once a controller runs, c.mu must be held.
func (c *fakeCluster) createZnode(path string, data []byte) {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			c.store.Apply(noZKSession, server.Create(path[:i], nil, 0))
		}
	}
	c.store.Apply(noZKSession, server.Create(path, data, 0))
}

// killBroker deletes a broker's registration.
func (c *fakeCluster) killBroker(id int32) {
	c.change(func() { c.store.Apply(noZKSession, server.Delete(znode.BrokerIDPath(id), server.AnyVersion)) })
}

// readZnode returns the current state of a znode.
func (c *fakeCluster) readZnode(path string) model.Znode {
	c.mu.Lock()
	defer c.mu.Unlock()
	data, stat, code := c.store.Get(path)
	return model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
}

// snapshotZnodes serves as debugger.Options.Znodes.
func (c *fakeCluster) snapshotZnodes() history.Znodes {
	c.mu.Lock()
	defer c.mu.Unlock()
	return new(c.store.Znodes())
}

// The following methods implement debugger.Environment.

func (c *fakeCluster) Perform(step model.Step) model.Result {
	var result model.Result
	c.change(func() { result = c.world.Perform(step) })
	return result
}

func (c *fakeCluster) EventEnded(event model.Event, _ *model.View, _ bool) {
	if _, isExpiry := event.(*model.Expire); isExpiry {
		c.change(func() {
			c.renewals++
			c.world.Renew()
		})
	}
}

func (c *fakeCluster) ExpireSession() error {
	c.change(c.world.Expire)
	return nil
}

func (c *fakeCluster) Connection() frame.Connection               { return frame.Connection{Connected: true} }
func (c *fakeCluster) Channels() []model.Channel                  { return nil }
func (c *fakeCluster) Brokers(*model.View) []history.BrokerStatus { return nil }

// A fakeLab turns an Environment into a debugger.Lab whose commands call the test's functions.
type fakeLab struct {
	debugger.Environment
	operate func(context.Context, command.Command) (string, error)
	restart func(command.Command) (*engine.Engine, debugger.Environment, error)
}

func (l *fakeLab) Operate(ctx context.Context, c command.Command) (string, error) {
	return l.operate(ctx, c)
}

func (l *fakeLab) Restart(_ context.Context, c command.Command) (*engine.Engine, debugger.Environment, error) {
	return l.restart(c)
}

func (l *fakeLab) LoseConnection(model.Op, bool)         {}
func (l *fakeLab) Disk(int32) []frame.LogDir             { return nil }
func (l *fakeLab) Scenario(*frame.Frame) *frame.Scenario { return nil }
