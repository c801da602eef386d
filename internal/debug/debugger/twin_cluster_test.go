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

// This file has the cluster of the twin test: its ZooKeeper, its controllers, and what is judged in it. The brokers are
// in twin_brokers_test.go, and the clients in twin_clients_test.go.

const twinBrokers = 4

// twinCluster is a cluster in memory whose brokers keep records. Its methods must be called within apply.
type twinCluster struct {
	*fakeCluster
	consents
	deathEndsPause bool
	protocol       model.InterBrokerProtocol
	successor      *engine.Engine // nil while the session is the controller
	partitions     []model.TopicPartition
	brokers        [twinBrokers]twinBroker
	acked          map[model.TopicPartition][]int
	lastRecord     int

	pendingCalls  map[uint64]*clientCall // that wait for an answer, by request id
	lastRequestID uint64

	uncleanByDefault bool
	uncleanRequested bool
	uncleanEnabled   bool // somebody has switched it on
	uncleanChoices   map[model.TopicPartition]model.Strategy
	uncleanElections map[model.TopicPartition]model.Strategy // the choices that were written
	violations       []string                                // writes that no controller would make on the cluster as it is
}

func newTwinCluster(random *rand.Rand) *twinCluster {
	c := &twinCluster{
		fakeCluster:      &fakeCluster{store: server.NewStore(server.Options{FirstZxid: 1})},
		protocol:         pick(random, model.IBP_2_4_IV1, model.IBP_3_9_IV0),
		consents:         consents{awaitingConsent: map[string]int64{}, erasedTopicCzxids: map[string]int64{}, erasures: map[string]erasure{}},
		acked:            map[model.TopicPartition][]int{},
		pendingCalls:     map[uint64]*clientCall{},
		uncleanChoices:   map[model.TopicPartition]model.Strategy{},
		uncleanElections: map[model.TopicPartition]model.Strategy{},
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

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func randomReplicas(random *rand.Rand) (ids []int32) {
	for _, id := range random.Perm(twinBrokers)[:1+random.IntN(3)] {
		ids = append(ids, int32(id))
	}
	return ids
}

func (c *twinCluster) newEngine(id int32) *engine.Engine {
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance = false
	cfg.IBP = c.protocol
	cfg.Fix.HalfDeletedTopics = true // or, as in Kafka, no controller starts after the move of a partition that never had a leader
	cfg.Self = &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9000}}}
	cfg.BrokerConfig = engine.WithUnclean(nil, fmt.Sprint(c.uncleanByDefault))
	return engine.New(cfg)
}

// update changes the cluster. A successor then does all that there is to do; a session does so on its own goroutine.
func (c *twinCluster) update(change func()) {
	c.change(func() {
		change()
		for c.successor != nil {
			if call, ok := c.successor.At().(*model.Call); ok {
				c.checkStateWrites(call)
			}
			step, _ := c.world.TakeStep(c.successor)
			if step == nil {
				return
			}
			c.observe(step)
		}
	})
}

// Perform implements debugger.Environment.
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

// observe looks at a step that a controller has taken.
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

// electSuccessor ends the session of the last controller, and elects a new one at once.
func (c *twinCluster) electSuccessor() {
	c.world.Expire()
	c.world = world.New(world.Options{Store: c.store, Respond: c.handleControlRequest})
	c.successor = c.newEngine(1001)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.resendPendingCalls()
}

func (c *twinCluster) setZnode(path string, data []byte) {
	c.createZnode(path, data)
	c.store.Apply(0, server.Set(path, data, server.AnyVersion))
}

func (c *twinCluster) znode(path string) model.Znode {
	data, stat, code := c.store.Get(path)
	return model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
}

func (c *twinCluster) topicExists(topic string) bool { return !c.znode(model.TopicPath(topic)).Missing }
func (c *twinCluster) isMarkedForDeletion(topic string) bool {
	return !c.znode(model.DeleteTopicPath(topic)).Missing
}

func (c *twinCluster) createTopic(topic string, assignments ...[]int32) {
	if c.topicExists(topic) {
		return
	}
	c.partitions = slices.DeleteFunc(c.partitions, func(tp model.TopicPartition) bool { return tp.Topic == topic })
	maps.DeleteFunc(c.acked, func(tp model.TopicPartition, _ []int) bool { return tp.Topic == topic })
	delete(c.erasures, topic)
	a := model.TopicAssignment{Version: 3}
	copy(a.ID[1:], topic)
	c.createZnode(model.TopicConfigPath(topic), model.EncodeConfig(nil))
	c.createZnode(model.TopicPath(topic), model.EncodeTopic(c.withPartitions(topic, a, assignments...)))
}

func (c *twinCluster) addPartition(topic string, replicas []int32) {
	if c.topicExists(topic) && !c.isMarkedForDeletion(topic) {
		c.setZnode(model.TopicPath(topic), model.EncodeTopic(c.withPartitions(topic, c.topic(topic), replicas)))
	}
}

func (c *twinCluster) withPartitions(topic string, a model.TopicAssignment, assignments ...[]int32) model.TopicAssignment {
	for _, replicas := range assignments {
		n := int32(len(a.Partitions))
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
		c.partitions = append(c.partitions, model.TP(topic, n))
	}
	return a
}

func (c *twinCluster) topic(name string) model.TopicAssignment {
	z := c.znode(model.TopicPath(name))
	a, _, _ := model.DecodeTopic(z.Path, z.Data)
	return a
}

func (c *twinCluster) assignment(tp model.TopicPartition) model.ReplicaAssignment {
	topic := c.topic(tp.Topic)
	a, _ := topic.Assignment(tp.Partition)
	return a
}

// state is nil if the partition has none in ZooKeeper.
func (c *twinCluster) state(tp model.TopicPartition) *model.LeaderAndIsr {
	z := c.znode(model.TopicPartitionStatePath(tp))
	if z.Missing {
		return nil
	}
	l, _, _ := model.DecodePartitionState(z.Path, z.Data)
	l.PartitionEpoch = z.Stat.Version
	return &l.LeaderAndIsr
}

// setUnclean changes the setting of a topic, or with "" the default. An empty value removes that of a topic.
func (c *twinCluster) setUnclean(topic, value string) {
	switch {
	case topic == "":
		c.uncleanByDefault = value == "true"
	case !c.topicExists(topic):
		return
	case value == "":
		c.setZnode(model.TopicConfigPath(topic), model.EncodeConfig(nil))
	default:
		c.setZnode(model.TopicConfigPath(topic), model.EncodeConfig(engine.WithUnclean(nil, value)))
	}
	if c.allowsUnclean(topic) {
		c.uncleanEnabled = true
		c.world.Push(&model.UncleanEnabled{Topic: topic})
	} else if topic == "" {
		c.world.Push(&model.UncleanDisabled{})
	}
}

func (c *twinCluster) allowsUnclean(topic string) bool {
	defaults := engine.WithUnclean(nil, fmt.Sprint(c.uncleanByDefault))
	allowed, _ := engine.UncleanAllowed(defaults, c.znode(model.TopicConfigPath(topic)))
	return allowed
}

// checkStateWrites looks for mistakes in the states that a controller is about to write. A twin cannot show them all: its
// controller has acted before the cluster changed.
func (c *twinCluster) checkStateWrites(call *model.Call) {
	for _, op := range call.Ops {
		ref := model.ParsePath(op.Path)
		if op.Kind != model.OpSet || ref.Kind != model.PartitionStateZnode {
			continue
		}
		tp := ref.TopicPartition()
		was := c.state(tp)
		if was == nil || was.PartitionEpoch != op.Version {
			continue // ZooKeeper refuses it
		}
		next, _, _ := model.DecodePartitionState(op.Path, op.Data)
		added := model.Without(next.ISR, was.ISR)
		if _, chosen := c.uncleanChoices[tp]; chosen && slices.Equal(added, next.ISR) {
			c.judgeUncleanElection(tp, was.ISR)
		} else {
			c.judgeAdmissions(tp, added, was.ISR)
		}
	}
}

func (c *twinCluster) judgeUncleanElection(tp model.TopicPartition, isr []int32) {
	strategy := c.uncleanChoices[tp]
	c.uncleanElections[tp] = strategy
	mayLead := func(id int32) bool { return c.isHealthy(id) && !c.brokers[id].stopping }
	if slices.ContainsFunc(isr, mayLead) {
		c.mistakef("%s has an unclean election, although a broker of the ISR %v is up", tp, isr)
	}
	if strategy == model.OfflineStrategy && !c.allowsUnclean(tp.Topic) {
		c.mistakef("%s has an unclean election, although that is forbidden", tp)
	}
}

// judgeAdmissions passes over a broker that has gone. The controller has yet to take it out, and the twin judges that.
func (c *twinCluster) judgeAdmissions(tp model.TopicPartition, added, isr []int32) {
	for _, id := range added {
		lacksMore := func(other int32) bool { return len(c.missingOn(id, tp)) > len(c.missingOn(other, tp)) }
		if !c.brokers[id].lostSession && slices.ContainsFunc(isr, lacksMore) {
			c.mistakef("broker %d enters the ISR of %s, although it lacks records", id, tp)
		}
	}
}

func (c *twinCluster) mistakef(format string, args ...any) {
	c.violations = slices.Compact(append(c.violations, fmt.Sprintf(format, args...)))
}

// outcome is what has become of a partition once all brokers are back.
type outcome struct {
	exists          bool
	offline         bool
	lostRecords     int            // acknowledged records
	uncleanElection model.Strategy // of an unclean election since the pause began; 0 if there was none
	replicas        []int32
}

func (c *twinCluster) outcomeOf(tp model.TopicPartition) outcome {
	o := outcome{exists: c.topicExists(tp.Topic), offline: true, uncleanElection: c.uncleanElections[tp], replicas: c.assignment(tp).Target()}
	if s := c.state(tp); s != nil && c.actsAsLeader(s.Leader, tp) {
		o.offline = false
		o.lostRecords = len(c.missingOn(s.Leader, tp))
	}
	return o
}

// missingOn returns the acknowledged records that a replica lacks.
func (c *twinCluster) missingOn(id int32, tp model.TopicPartition) []int {
	isStored := func(record int) bool { return slices.Contains(c.brokers[id].logs[tp], record) }
	return slices.DeleteFunc(slices.Clone(c.acked[tp]), isStored)
}
