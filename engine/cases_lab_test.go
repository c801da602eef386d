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
)

// This file defines the lab, the cluster on which the cases of level "controller" in testdata/scenarios run. It
// has an in-memory ZooKeeper and two kinds of nodes:
//   - a fakeBroker registers in ZooKeeper and responds to the controller's requests.
//   - a candidate is a broker that also runs an engine, and so can become the controller.
//
// cases_trace_test.go applies a case's steps to a lab, and cases_candidate_test.go runs the engines.

// lab is a cluster for the traces of testdata/scenarios. It has a ZooKeeper in memory,
// several processes that can become the controller, each with its own session, and
// brokers that answer every request.
type lab struct {
	t                labReporter
	maxSteps         int                                                // how many steps a controller may take before it counts as stuck
	intercept        func(c *candidate, call *model.Call) *model.Result // may answer a call instead of ZooKeeper; can be nil
	store            *server.Store
	config           map[string]string // of controllers that start later
	candidates       []*candidate      // in the order of their start
	brokers          map[int32]*fakeBroker
	brokerEpochs     map[int32]int64 // of each broker's registration, as last read between two steps
	received         map[int32][]receivedRequest
	uncleanElections int // unclean elections, with failed attempts, as Kafka's meter counts them
	lastTopicID      uint64
	lastRequestID    uint64
	pending          []sentRequest // requests whose answers a later step wants to see
}

// candidate is a process that can become the controller. It is also the environment of
// its engine.
type candidate struct {
	lab              *lab
	id               int32
	engine           *engine.Engine
	world            *world.World
	channels         map[int32]*brokerChannel
	responses        map[uint64]model.Response
	paused           bool
	lastEventError   error // of the last event that failed
	sessionExpired   bool  // the next session begins when the Expire event has ended
	faults           []*zkFault
	concurrentWrites []*concurrentWrite
}

// brokerChannel is the queue of requests for one broker. Only one request is sent at a time.
type brokerChannel struct {
	queue        []model.ControlRequest
	heldResponse *model.Responded // the answer that the broker delays
}

// zkFault makes the next calls of one kind fail.
type zkFault struct {
	zkOp, errorName string
	remaining       int
}

// concurrentWrite lets a leader write its state just before the controller does.
type concurrentWrite struct {
	tp        model.TopicPartition
	isr       []int32 // nil: unchanged
	remaining int
}

// labReporter has the methods of a test that a lab needs.
type labReporter interface {
	Helper()
	Cleanup(func())
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

func newLab(t labReporter) *lab {
	l := &lab{
		t:            t,
		maxSteps:     1_000_000,
		config:       map[string]string{},
		brokers:      map[int32]*fakeBroker{},
		brokerEpochs: map[int32]int64{},
		received:     map[int32][]receivedRequest{},
	}
	l.store = server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(1) }})
	for _, p := range model.PersistentPaths() {
		l.putZnode(p, nil)
	}
	t.Cleanup(func() {
		for _, c := range l.candidates {
			c.engine.Close()
		}
	})
	return l
}

// putZnode creates a znode and its missing parents, or sets its data if it exists.
func (l *lab) putZnode(path string, data []byte) {
	l.t.Helper()
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			l.store.Apply(0, server.Create(path[:i], nil, server.Persistent))
		}
	}

	r, _ := l.store.Apply(0, server.Create(path, data, server.Persistent))
	if r.Code == server.NodeExists {
		r, _ = l.store.Apply(0, server.Set(path, data, server.AnyVersion))
	}
	if r.Code != server.OK {
		l.t.Fatalf("write %s: %v", path, r.Code)
	}
}

// runUntilIdle runs everything until there is nothing left to do.
func (l *lab) runUntilIdle() {
	l.t.Helper()
	for range 1000 {
		progressed := false
		for _, c := range slices.Clone(l.candidates) {
			progressed = c.run() || progressed
		}
		if !progressed {
			return
		}
	}
	l.t.Fatalf("the cluster does not come to rest")
}

// active is the active controller: the one that /controller names, or else one that still
// believes it is active, or nil.
func (l *lab) active() *candidate {
	var found *candidate
	holder, _ := l.controllerInZnode()
	for _, c := range l.candidates {
		if c.engine.IsActive() && (found == nil || c.id == holder) {
			found = c
		}
	}
	return found
}

// controllerInZnode is the id in /controller.
func (l *lab) controllerInZnode() (int32, bool) {
	data, _, code := l.store.Get(model.ControllerPath)
	if code != server.OK {
		return 0, false
	}

	id, ok, err := model.DecodeController(model.ControllerPath, data)
	return id, ok && err == nil
}

func (l *lab) candidate(id int32) *candidate {
	for _, c := range l.candidates {
		if c.id == id {
			return c
		}
	}
	return nil
}

func (l *lab) newTopicID() (id model.Uuid) {
	l.lastTopicID++
	id[0] = 1
	binary.BigEndian.PutUint64(id[8:], l.lastTopicID)
	return id
}

func (l *lab) startCandidate(id int32) error {
	cfg, err := l.engineConfig(id)
	if err != nil {
		return err
	}

	s := l.broker(id)
	cfg.Registration = s.registration()
	c := &candidate{lab: l, id: id, engine: engine.New(cfg), world: world.New(world.Options{Store: l.store}),
		channels: map[int32]*brokerChannel{}, responses: map[uint64]model.Response{}}
	l.register(s, c.world.Session)
	l.candidates = append(l.candidates, c)
	c.world.Push(&model.Started{})
	return nil
}

// stopCandidate lets the controller resign, and then ends its session.
func (l *lab) stopCandidate(c *candidate) {
	l.stopEngine(c)
	broker := l.broker(c.id)
	broker.up = false
	broker.session = 0
	l.store.CloseSession(c.world.Session)
}

// stopEngine stops a controller, but not the session of its broker.
func (l *lab) stopEngine(c *candidate) {
	c.paused = false
	c.world.Push(&model.Stopping{})
	for c.run() {
	}
	l.candidates = slices.DeleteFunc(l.candidates, func(x *candidate) bool { return x == c })
	c.engine.Close()
	l.store.Unwatch(c.world)
}

// engineConfig reads the settings of a controller, which have the names of
// server.properties.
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
		case "delete.topic.enable":
			cfg.DeleteTopicEnable = value == "true"
		case "auto.leader.rebalance.enable":
			cfg.AutoRebalance = value == "true"
		case "leader.imbalance.per.broker.percentage":
			_, err = fmt.Sscan(value, &cfg.ImbalancePercentage)
		default:
			if !strings.Contains(key, ".") { // all broker settings have a dot; those that a controller does not use are ignored
				err = fmt.Errorf("no setting %s", key)
			}
		}
		if err != nil {
			return cfg, err
		}
	}
	return cfg, nil
}
