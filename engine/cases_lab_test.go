package engine_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A lab is a simulated cluster on which TestCases replays scenarios that were recorded with Kafka's
// own controller (see cases_trace_test.go). It has an in-memory ZooKeeper and two kinds of nodes:
//   - A fakeBroker registers in ZooKeeper and responds to the controller (cases_broker_test.go).
//   - A candidate is a broker that also runs an engine, so it can become the controller
//     (cases_candidate_test.go).
//
// Nothing runs in the background. The caller changes the cluster, and then lets the engines react:
//
//	l := newLab(t)
//	l.startCandidate(0)
//	l.startBroker(1)
//	l.runUntilIdle()
//	view := l.active().engine.View()
type lab struct {
	t          labReporter
	store      *server.Store     // the znodes
	config     map[string]string // server.properties, for the candidates that start from now on
	candidates []*candidate      // in the order in which they started
	brokers    map[int32]*fakeBroker

	maxSteps  int             // how many steps an engine may take before it counts as stuck
	intercept callInterceptor // if set, sees each ZooKeeper call first

	// What has happened.
	brokerEpochs     map[int32]int64             // by broker, as last read from ZooKeeper
	received         map[int32][]receivedRequest // by broker, during the current step of the case
	pending          []sentRequest               // requests whose responses a later step checks
	uncleanElections int                         // includes failed attempts, like Kafka's meter
	endlessLoop      string                      // describes the loop, if the cluster never became idle
	lastTopicID      uint64
	lastRequestID    uint64
}

// A callInterceptor returns a result to use instead of ZooKeeper's, or nil to let the call proceed.
type callInterceptor func(*candidate, *model.Call) *model.Result

// A labReporter is the part of *testing.T that a lab needs.
type labReporter interface {
	reporter
	Cleanup(func())
}

// newLab returns a lab without brokers, whose ZooKeeper has only Kafka's root znodes.
func newLab(t labReporter) *lab {
	fixedClock := func() time.Time { return time.UnixMilli(1) }
	l := &lab{
		t:            t,
		store:        server.NewStore(server.Options{FirstZxid: 1, Now: fixedClock}),
		config:       map[string]string{},
		brokers:      map[int32]*fakeBroker{},
		maxSteps:     1_000_000,
		brokerEpochs: map[int32]int64{},
		received:     map[int32][]receivedRequest{},
	}
	t.Cleanup(l.close)

	for _, path := range znode.PersistentPaths() {
		l.putZnode(path, nil)
	}
	return l
}

// close frees the engines. It may be called more than once.
func (l *lab) close() {
	for _, c := range l.candidates {
		c.engine.Close()
	}
	l.candidates = nil
}

// runUntilIdle runs the candidates in turn until none has anything left to do.
func (l *lab) runUntilIdle() {
	l.t.Helper()
	const maxRounds = 1000
	for range maxRounds {
		progressed := false
		for _, c := range slices.Clone(l.candidates) {
			if c.run() {
				progressed = true
			}
		}
		if !progressed {
			return
		}
	}
	l.failWithEndlessLoop(fmt.Sprintf("the candidates are still busy after %d rounds", maxRounds))
}

// failWithEndlessLoop records that the cluster never becomes idle, and ends the test.
func (l *lab) failWithEndlessLoop(description string) {
	l.t.Helper()
	l.endlessLoop = description
	l.t.Fatalf("the cluster never becomes idle: %s", description)
}

// Znodes.

// putZnode creates a znode and its missing parents, or sets its data if it exists.
func (l *lab) putZnode(path string, data []byte) {
	l.t.Helper()
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			l.store.Apply(0, server.Create(path[:i], nil, server.Persistent))
		}
	}

	result, _ := l.store.Apply(0, server.Create(path, data, server.Persistent))
	if result.Code == server.NodeExists {
		result, _ = l.store.Apply(0, server.Set(path, data, server.AnyVersion))
	}
	if result.Code != server.OK {
		l.t.Fatalf("writing %s: %v", path, result.Code)
	}
}

// deleteTree deletes a znode and everything below it.
func (l *lab) deleteTree(path string) {
	children, _, _ := l.store.Children(path)
	for _, child := range children {
		l.deleteTree(path + "/" + child)
	}
	l.store.Apply(0, server.Delete(path, server.AnyVersion))
}

// writeStateAsLeader rewrites a partition's state znode, as its leader would. A nil isr keeps the
// ISR, so that only the znode's version changes.
func (l *lab) writeStateAsLeader(tp model.TopicPartition, isr []int32) {
	path := znode.TopicPartitionStatePath(tp)
	data, _, _ := l.store.Get(path)
	state, ok, err := znode.DecodePartitionState(path, data)
	if !ok || err != nil {
		l.t.Fatalf("decoding the state of %s from %q: %v", tp, data, err)
	}

	if isr != nil {
		state.ISR = isr
	}
	l.store.Apply(0, server.Set(path, znode.EncodePartitionState(state), server.AnyVersion))
}

// controllerInZnode returns the broker ID in /controller, or false if there is none.
func (l *lab) controllerInZnode() (int32, bool) {
	data, _, code := l.store.Get(znode.ControllerPath)
	if code != server.OK {
		return 0, false
	}
	id, ok, err := znode.DecodeController(znode.ControllerPath, data)
	return id, ok && err == nil
}

// newTopicID returns a topic ID that is unique in this lab, and the same in each run.
func (l *lab) newTopicID() model.Uuid {
	l.lastTopicID++
	id := model.Uuid{1}
	binary.BigEndian.PutUint64(id[8:], l.lastTopicID)
	return id
}

// Candidates.

// active returns the candidate that believes it is the controller, or nil. If several do, it
// prefers the one that /controller names.
func (l *lab) active() *candidate {
	var found *candidate
	elected, _ := l.controllerInZnode()
	for _, c := range l.candidates {
		if c.engine.IsActive() && (found == nil || c.id == elected) {
			found = c
		}
	}
	return found
}

// candidate returns the running candidate with the given broker ID, or nil.
func (l *lab) candidate(id int32) *candidate {
	for _, c := range l.candidates {
		if c.id == id {
			return c
		}
	}
	return nil
}

// startCandidate registers a broker and starts an engine in the same ZooKeeper session.
func (l *lab) startCandidate(id int32) error {
	cfg, err := l.engineConfig(id)
	if err != nil {
		return err
	}
	broker := l.broker(id)
	cfg.Registration = broker.registration()

	c := &candidate{
		lab:       l,
		id:        id,
		engine:    engine.New(cfg),
		world:     world.New(world.Options{Store: l.store}),
		channels:  map[int32]*brokerChannel{},
		responses: map[uint64]model.Response{},
	}
	l.register(broker, c.world.Session)
	l.candidates = append(l.candidates, c)
	c.world.Push(&model.Started{})
	return nil
}

// stopCandidate shuts down a candidate's engine, and then its broker.
func (l *lab) stopCandidate(c *candidate) {
	l.stopEngine(c)

	broker := l.broker(c.id)
	broker.up = false
	broker.session = 0
	l.store.CloseSession(c.world.Session)
}

// stopEngine shuts down a candidate's engine. Its broker stays registered.
func (l *lab) stopEngine(c *candidate) {
	c.paused = false
	c.world.Push(&model.Stopping{})
	for c.run() {
		// Let the engine finish shutting down.
	}

	l.candidates = slices.DeleteFunc(l.candidates, func(other *candidate) bool { return other == c })
	c.engine.Close()
	l.store.Unwatch(c.world)
}

// engineConfig converts l.config to the configuration of a candidate's engine.
func (l *lab) engineConfig(id int32) (engine.Config, error) {
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance = false
	cfg.BrokerConfig = maps.Clone(l.config)

	for key, value := range l.config {
		var err error
		switch key {
		case "inter.broker.protocol.version":
			cfg.IBP, err = model.ParseInterBrokerProtocol(value)
		case "unclean.leader.election.enable":
			// The engine reads it from BrokerConfig.
		case "delete.topic.enable":
			cfg.DeleteTopicEnable = value == "true"
		case "auto.leader.rebalance.enable":
			cfg.AutoRebalance = value == "true"
		case "leader.imbalance.per.broker.percentage":
			_, err = fmt.Sscan(value, &cfg.ImbalancePercentage)
		default:
			// Accept any other broker setting, but a name without a dot can't be one.
			if !strings.Contains(key, ".") {
				err = fmt.Errorf("unknown setting %q", key)
			}
		}
		if err != nil {
			return cfg, err
		}
	}
	return cfg, nil
}
