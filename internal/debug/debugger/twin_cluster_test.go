package debugger_test

import (
	"math/rand/v2"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the simulated cluster of the twin test (see twin_test.go), and runs its controllers. Its data
// in ZooKeeper is in twin_znodes_test.go, its brokers in twin_brokers_test.go, and its clients in
// twin_clients_test.go.

const twinBrokers = 4

var initialTopics = []string{"a", "b", "c"}

// The IDs of a cluster's two controllers.
const (
	debuggerID  = 1000
	successorID = 1001
)

// A twinCluster is an in-memory cluster whose brokers store records. Its first controller runs in the debugger,
// which can pause it. Once that has stopped, the successor takes over: a plain controller that is never paused.
//
// While the debugger may be running, call the methods that read or change the cluster within withLock.
type twinCluster struct {
	// fakeCluster provides the lock (mu), ZooKeeper's data (store), and world, which performs a controller's
	// steps and queues its inputs.
	*fakeCluster
	protocol  model.InterBrokerProtocol
	successor *engine.Engine // nil while the debugger runs the controller

	brokers          [twinBrokers]twinBroker
	partitions       []model.TopicPartition
	uncleanByDefault bool // the brokers' unclean.leader.election.enable

	// pauseOutlastsFailures says that the operator has chosen to stay paused when a broker dies, with
	// a breakpoint. Otherwise kstate resumes at once, to handle the failure.
	pauseOutlastsFailures bool

	acked      map[model.TopicPartition][]int // the records that were acknowledged to producers
	lastRecord int

	pendingCalls  map[uint64]*clientCall // by request ID
	lastRequestID uint64

	// What the test's checks have seen (see twin_history*_test.go), and what they have found.
	unclean    uncleanHistory
	erased     erasureHistory
	operator   operatorHistory
	violations violationList
}

// newTwinCluster returns a cluster with the initialTopics, which each have two partitions on random brokers.
// A third of the topics allow unclean elections.
func newTwinCluster(random *rand.Rand) *twinCluster {
	c := &twinCluster{
		fakeCluster:  &fakeCluster{store: server.NewStore(server.Options{FirstZxid: 1})},
		protocol:     pick(random, model.IBP_2_4_IV1, model.IBP_3_9_IV0), // without and with AlterPartition
		acked:        map[model.TopicPartition][]int{},
		pendingCalls: map[uint64]*clientCall{},
		unclean:      newUncleanHistory(),
		erased:       newErasureHistory(),
		operator:     newOperatorHistory(),
	}
	c.world = world.New(world.Options{Store: c.store, Respond: c.handleControlRequest})
	for _, path := range znode.PersistentPaths() {
		c.createZnode(path, nil)
	}

	for id := range int32(twinBrokers) {
		c.brokers[id].logs = map[model.TopicPartition][]int{}
		c.start(id)
	}
	for _, topic := range initialTopics {
		c.createTopic(topic, randomReplicas(random), randomReplicas(random))
		if random.IntN(3) == 0 {
			c.setZnode(znode.TopicConfigPath(topic), znode.EncodeConfig(engine.WithUnclean(nil, "true")))
		}
	}
	return c
}

func (c *twinCluster) newEngine(id int32) *engine.Engine {
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance = false
	cfg.IBP = c.protocol
	cfg.Self = &model.Broker{ID: id, Endpoints: localEndpoints(9000)}
	cfg.BrokerConfig = c.brokerConfig()

	// In Kafka, no controller can start while a partition without a state znode is being reassigned. Among
	// other things, this fix makes the controller skip such a reassignment.
	cfg.Fix.HalfDeletedTopics = true
	return engine.New(cfg)
}

// electSuccessor expires the last controller's ZooKeeper session, and starts a new controller at once.
func (c *twinCluster) electSuccessor() {
	c.world.Expire()
	c.world = world.New(world.Options{Store: c.store, Respond: c.handleControlRequest})
	c.successor = c.newEngine(successorID)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.resendPendingCalls()
}

// withLock calls f with the cluster locked, and tells the controller of any changes. A successor reacts
// before withLock returns, whereas the debugger reacts on its own goroutine.
func (c *twinCluster) withLock(f func()) {
	c.change(func() {
		f()
		if c.successor != nil {
			c.runSuccessorUntilIdle()
		}
	})
}

func (c *twinCluster) runSuccessorUntilIdle() {
	for {
		if call, ok := c.successor.At().(*model.Call); ok {
			c.beforeCall(call)
		}
		step, _ := c.world.TakeStep(c.successor)
		if step == nil {
			return
		}
		c.afterStep(step)
	}
}

// Perform implements debugger.Environment. It has the debugger's steps checked like those of a successor.
func (c *twinCluster) Perform(step model.Step) model.Result {
	c.mu.Lock()
	defer c.mu.Unlock()
	if call, ok := step.(*model.Call); ok {
		c.beforeCall(call)
	}
	result := c.world.Perform(step)
	c.afterStep(step)
	c.deliverInputs()
	return result
}
