package debugger_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the simulated cluster of the twin test (see twin_test.go): its controllers and its data in
// ZooKeeper. The brokers are in twin_brokers_test.go, and the clients in twin_clients_test.go.

const twinBrokers = 4

// A twinCluster is an in-memory cluster whose brokers store records. Its first controller is the debugger's
// session. Once that has stopped, the successor takes over: a plain engine that is never paused.
//
// While the session may be running, call the methods that read or change the cluster within update.
type twinCluster struct {
	*fakeCluster
	oracleState
	protocol       model.InterBrokerProtocol
	successor      *engine.Engine // nil while the session is the controller
	deathEndsPause bool           // false with --dead-man, and after a stop at a breakpoint

	brokers          [twinBrokers]twinBroker
	partitions       []model.TopicPartition
	uncleanByDefault bool // the brokers' unclean.leader.election.enable

	acked      map[model.TopicPartition][]int // the records that were acknowledged to producers
	lastRecord int

	pendingCalls  map[uint64]*clientCall // by request ID
	lastRequestID uint64
}

// newTwinCluster returns a cluster with the topics a, b and c, which each have two partitions on random
// brokers. A third of the topics allow unclean elections.
func newTwinCluster(random *rand.Rand) *twinCluster {
	c := &twinCluster{
		fakeCluster:  &fakeCluster{store: server.NewStore(server.Options{FirstZxid: 1})},
		oracleState:  newOracleState(),
		protocol:     pick(random, model.IBP_2_4_IV1, model.IBP_3_9_IV0),
		acked:        map[model.TopicPartition][]int{},
		pendingCalls: map[uint64]*clientCall{},
	}
	c.world = world.New(world.Options{Store: c.store, Respond: c.handleControlRequest})
	for _, path := range model.PersistentPaths() {
		c.createZnode(path, nil)
	}

	for id := range int32(twinBrokers) {
		c.brokers[id].logs = map[model.TopicPartition][]int{}
		c.start(id)
	}
	for _, topic := range []string{"a", "b", "c"} {
		c.createTopic(topic, randomReplicas(random), randomReplicas(random))
		if random.IntN(3) == 0 {
			c.setZnode(model.TopicConfigPath(topic), model.EncodeConfig(engine.WithUnclean(nil, "true")))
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

	// Without this fix, as in Kafka, no controller can start after the reassignment of a partition that
	// never had a leader.
	cfg.Fix.HalfDeletedTopics = true
	return engine.New(cfg)
}

// electSuccessor expires the last controller's ZooKeeper session, and starts a new controller at once.
func (c *twinCluster) electSuccessor() {
	c.world.Expire()
	c.world = world.New(world.Options{Store: c.store, Respond: c.handleControlRequest})
	c.successor = c.newEngine(1001)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.resendPendingCalls()
}

// update calls f with the cluster locked. A successor reacts before update returns, whereas the session
// reacts on its own goroutine.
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
			c.checkStateWrites(call)
		}
		step, _ := c.world.TakeStep(c.successor)
		if step == nil {
			return
		}
		c.observe(step)
	}
}

// Perform implements debugger.Environment. It checks the session's steps like those of a successor.
func (c *twinCluster) Perform(step model.Step) model.Result {
	c.mu.Lock()
	defer c.mu.Unlock()
	if call, ok := step.(*model.Call); ok {
		c.checkStateWrites(call)
	}
	result := c.world.Perform(step)
	c.observe(step)
	c.deliverInputs()
	return result
}

// observe shows the clients and the oracles a step that a controller has taken.
func (c *twinCluster) observe(step model.Step) {
	switch step := step.(type) {
	case *model.Reply:
		c.receive(step)
	case *model.Send:
		switch request := step.Request.(type) {
		case *model.StopReplicaRequest:
			c.checkLogErasure(request)
		case *model.UpdateMetadataRequest:
			c.trackOffsetErasure(request)
		}
	case *model.Call:
		if step.Ops[0].Path == model.DeleteTopicsPath {
			c.forgetCancelledDeletions()
		}
	case *model.Elect:
		if step.Verdict.Unclean {
			c.uncleanChoices[step.TopicPartition] = step.Verdict.Strategy
		}
	}
}

// Znodes.

func (c *twinCluster) znode(path string) model.Znode {
	data, stat, code := c.store.Get(path)
	return model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
}

// czxid returns the transaction that created a znode, which tells it from an earlier one at the same path.
func (c *twinCluster) czxid(path string) int64 { return c.znode(path).Stat.Czxid }

// setZnode creates or overwrites a znode.
func (c *twinCluster) setZnode(path string, data []byte) {
	c.createZnode(path, data)
	c.store.Apply(0, server.Set(path, data, server.AnyVersion))
}

func (c *twinCluster) deleteZnode(path string) {
	c.store.Apply(0, server.Delete(path, server.AnyVersion))
}

// Topics and partitions, as stored in ZooKeeper.

func (c *twinCluster) topicExists(topic string) bool {
	return !c.znode(model.TopicPath(topic)).Missing
}

func (c *twinCluster) isMarkedForDeletion(topic string) bool {
	return !c.znode(model.DeleteTopicPath(topic)).Missing
}

func (c *twinCluster) topic(name string) model.TopicAssignment {
	znode := c.znode(model.TopicPath(name))
	topic, _, _ := model.DecodeTopic(znode.Path, znode.Data)
	return topic
}

func (c *twinCluster) assignment(tp model.TopicPartition) model.ReplicaAssignment {
	topic := c.topic(tp.Topic)
	assignment, _ := topic.Assignment(tp.Partition)
	return assignment
}

// state returns the leader and ISR of tp, or nil if it has no state znode.
func (c *twinCluster) state(tp model.TopicPartition) *model.LeaderAndIsr {
	znode := c.znode(model.TopicPartitionStatePath(tp))
	if znode.Missing {
		return nil
	}
	state, _, _ := model.DecodePartitionState(znode.Path, znode.Data)
	state.PartitionEpoch = znode.Stat.Version
	return &state.LeaderAndIsr
}

// createTopic creates a topic with one partition for each replica list, unless the topic exists.
func (c *twinCluster) createTopic(name string, replicaLists ...[]int32) {
	if c.topicExists(name) {
		return
	}

	// Forget any deleted topic of the same name.
	c.partitions = slices.DeleteFunc(c.partitions, func(tp model.TopicPartition) bool { return tp.Topic == name })
	maps.DeleteFunc(c.acked, func(tp model.TopicPartition, _ []int) bool { return tp.Topic == name })
	delete(c.erasures, name)

	topic := model.TopicAssignment{Version: 3}
	copy(topic.ID[1:], name)
	for _, replicas := range replicaLists {
		c.appendPartition(name, &topic, replicas)
	}
	c.createZnode(model.TopicConfigPath(name), model.EncodeConfig(nil))
	c.createZnode(model.TopicPath(name), model.EncodeTopic(topic))
}

// addPartition adds a partition to a topic, unless the topic is missing or being deleted.
func (c *twinCluster) addPartition(name string, replicas []int32) {
	if !c.topicExists(name) || c.isMarkedForDeletion(name) {
		return
	}
	topic := c.topic(name)
	c.appendPartition(name, &topic, replicas)
	c.setZnode(model.TopicPath(name), model.EncodeTopic(topic))
}

// appendPartition adds the next partition to topic and to c.partitions. The caller writes the znode.
func (c *twinCluster) appendPartition(name string, topic *model.TopicAssignment, replicas []int32) {
	n := int32(len(topic.Partitions))
	assignment := model.ReplicaAssignment{Replicas: replicas}
	topic.Partitions = append(topic.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
	c.partitions = append(c.partitions, model.TP(name, n))
}

// The config unclean.leader.election.enable.

// clusterDefault, in place of a topic's name, stands for the brokers' default.
const clusterDefault = ""

// setUnclean sets the config of a topic or the clusterDefault to "true" or "false". An empty value removes it.
func (c *twinCluster) setUnclean(topic, value string) {
	switch {
	case topic == clusterDefault:
		c.uncleanByDefault = value == "true"
	case !c.topicExists(topic):
		return
	case value == "":
		c.setZnode(model.TopicConfigPath(topic), model.EncodeConfig(nil))
	default:
		c.setZnode(model.TopicConfigPath(topic), model.EncodeConfig(engine.WithUnclean(nil, value)))
	}

	// Tell the controller, as its config watcher would.
	if c.allowsUnclean(topic) {
		c.uncleanEnabled = true
		c.world.Push(&model.UncleanEnabled{Topic: topic})
	} else if topic == clusterDefault {
		c.world.Push(&model.UncleanDisabled{})
	}
}

func (c *twinCluster) allowsUnclean(topic string) bool {
	allowed, _ := engine.UncleanAllowed(c.brokerConfig(), c.znode(model.TopicConfigPath(topic)))
	return allowed
}

func (c *twinCluster) brokerConfig() map[string]string {
	return engine.WithUnclean(nil, fmt.Sprint(c.uncleanByDefault))
}
