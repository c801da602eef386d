package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/debug/invariants"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A reporter is the part of *testing.T and *rapid.T that a testbed needs.
type reporter interface {
	Helper()
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// A simulation is a deterministic cluster in which a test can make things go wrong: ZooKeeper calls can
// fail, and brokers can delay or reject requests. Each step of an event goes to a checker of the
// controller's invariants. A test acts as brokers and operators do (see simulation_actions_test.go), runs
// the controller until it is idle, and uses the checks of testbed:
//
//	s := newSimulation(t, nil, 1, 2, 3)
//	s.putTopic("orders", []int32{1, 2})
//	s.run()
//	s.wantLeader(orders0, 1)
type simulation struct {
	testbed
	initialConfig    engine.Config
	checker          *invariants.Checker
	session          map[int32]int64 // the ZooKeeper session of each broker that is up
	lastRequestID    uint64
	lastNotification int // the sequence number of the latest notification znode

	// How the brokers respond.
	holdResponses  bool                       // whether requests wait in heldRequests
	heldRequests   []world.Sent               // oldest first
	requestError   model.KafkaError           // the top-level error of all responses
	deletionErrors map[int32]model.KafkaError // by broker, the error for each replica that it should delete
	offlineDirs    map[model.Replica]bool     // the replicas for which LeaderAndIsr returns a storage error

	// Faults.
	fault         *callFault // the pending fault, if any
	renewWhenIdle bool       // whether a fault has expired the session, and run must open a new one
	rivalSession  int64      // the session of a rival controller, or 0

	// What has happened.
	calls          []*model.Call             // the ZooKeeper calls since setFault
	events         int                       // how many events have ended
	eventErrors    []error                   // the errors with which events have ended
	responses      map[uint64]model.Response // by request ID
	responseCounts map[uint64]int            // by request ID
	stateUpdates   int                       // successful writes to existing state znodes
	tape           tape                      // all inputs and steps, for replaying
	transcript     *strings.Builder          // if set, the same as text
	cannotStart    bool                      // whether every new controller fails, so that run has given up
}

// fixedRandom replaces the random source, so that the results are always the same.
type fixedRandom struct{}

func (fixedRandom) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(i + 1)
	}
	return len(p), nil
}

var stageClock = time.Date(2024, 10, 25, 0, 0, 0, 0, time.UTC)

// newSimulation returns a cluster with the given brokers and an active controller. change may be nil.
func newSimulation(t reporter, change func(*engine.Config), brokers ...int32) *simulation {
	s := newEmptySimulation(t, change)
	s.createRootZnodes()
	for _, b := range brokers {
		s.startBroker(b)
	}
	s.startController()
	return s
}

// newEmptySimulation has an empty ZooKeeper and a controller that has not started.
func newEmptySimulation(t reporter, change func(*engine.Config)) *simulation {
	s := &simulation{
		testbed:        testbed{t: t},
		session:        map[int32]int64{},
		deletionErrors: map[int32]model.KafkaError{},
		offlineDirs:    map[model.Replica]bool{},
		responseCounts: map[uint64]int{},
		responses:      map[uint64]model.Response{},
	}
	s.store = server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return stageClock }, Random: fixedRandom{}})
	s.world = world.New(world.Options{Store: s.store, Respond: s.respond, Fault: s.interceptCall})
	cfg := engine.DefaultConfig(engineID)
	cfg.AutoRebalance = false
	if change != nil {
		change(&cfg)
	}
	s.engine = engine.New(cfg)
	s.initialConfig = cfg
	s.checker = invariants.New(s.engine, s.readZnode)
	return s
}

func (s *simulation) startController() {
	s.world.Push(&model.Started{Session: s.world.Session})
	s.run()
}

// allZnodes is everything that is in ZooKeeper now.
func (s *simulation) allZnodes() []server.Znode {
	var out []server.Znode
	s.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		if path != "/" && !strings.HasPrefix(path, "/zookeeper") {
			out = append(out, server.Znode{
				Path:    path,
				Data:    slices.Clone(data),
				Owner:   stat.EphemeralOwner,
				Version: stat.Version,
				Czxid:   stat.Czxid,
			})
		}
		return true
	})
	return out
}

func (s *simulation) readZnode(path string) ([]byte, model.Stat, bool) {
	data, stat, code := s.store.Get(path)
	return data, stat.Stat, code == server.OK
}

// release answers the n-th pending request. If the same broker has an older one, it
// answers that instead.
func (s *simulation) release(n int) {
	broker := s.heldRequests[n].Broker
	n = slices.IndexFunc(s.heldRequests, func(x world.Sent) bool { return x.Broker == broker })
	x := s.heldRequests[n]
	s.heldRequests = slices.Delete(s.heldRequests, n, n+1)
	s.world.Push(&model.Responded{Broker: x.Broker, Request: x.Request, Response: s.brokerResponse(x.Broker, x.Request)})
}

// stepLimit is more than any history here needs until the controller is at rest.
const stepLimit = 20_000

func (s *simulation) run() {
	s.t.Helper()
	if s.cannotStart || s.runAtMost(stepLimit) {
		return
	}

	// In some situations, as in Kafka, every new controller fails on the same znode.
	why := s.lastLoggedErrors()
	s.cannotStart = slices.ContainsFunc(why, func(l *model.Log) bool {
		_, ok := engine.NeverLed(l.Err)
		return ok
	})
	if !s.cannotStart {
		s.t.Fatalf("the controller does not come to rest; at %v; the last errors: %v", s.engine.At(), why)
	}
}

// lastLoggedErrors are the last errors in the controller's log.
func (s *simulation) lastLoggedErrors() []*model.Log {
	var out []*model.Log
	for _, x := range slices.Backward(s.steps) {
		if l, ok := x.(*model.Log); ok && l.Level == model.Error {
			out = append(out, l)
			if len(out) == 5 {
				break
			}
		}
	}
	return out
}

// runAtMost takes up to limit steps, and reports whether the controller became idle.
func (s *simulation) runAtMost(limit int) bool {
	s.t.Helper()
	for range limit {
		for {
			in, ok := s.world.Next()
			if !ok {
				break
			}
			s.engine.Accept(in)
			s.transcribe("input", in.Of, model.Result{})
			s.tape = append(s.tape, tapeEntry{input: in})
		}
		if asides := s.engine.Asides(); len(asides) > 0 {
			r := s.world.Perform(asides[0].Step)
			s.transcribe("aside", asides[0].Step, r)
			s.recordStep(asides[0].Step)
			s.engine.SettleAside(asides[0].ID, r)
			s.tape = append(s.tape, tapeEntry{aside: asides[0].ID, step: asides[0].Step, result: r})
			continue
		}
		step := s.engine.At()
		if step == nil && s.renewWhenIdle {
			s.renewWhenIdle = false
			s.world.Renew()
			continue
		}
		if step == nil {
			return true
		}
		r := s.world.Perform(step)
		s.engine.Settle(r)
		s.transcribe("step", step, r)
		s.tape = append(s.tape, tapeEntry{step: step, result: r})
		s.recordStep(step)
		if l, ok := step.(*model.Link); ok && !l.Up {
			s.heldRequests = slices.DeleteFunc(s.heldRequests, func(x world.Sent) bool { return x.Broker == l.Broker.ID })
		}
		s.countStep(step, r)
		s.checker.CheckStep(step, r)
	}
	return false
}

func (s *simulation) countStep(step model.Step, r model.Result) {
	switch x := step.(type) {
	case *model.End:
		s.events++
		if x.Err != nil {
			s.eventErrors = append(s.eventErrors, x.Err)
		}
	case *model.Call:
		for i := range r.Ops {
			if x.Purpose == "update_state" && r.Ops[i].Code == model.CodeOK {
				s.stateUpdates++
			}
		}
	}
}

func (s *simulation) recordStep(step model.Step) {
	s.steps = append(s.steps, step)
	if r, ok := step.(*model.Reply); ok {
		s.responseCounts[r.RequestID]++
		s.responses[r.RequestID] = r.Response
	}
}

func (s *simulation) transcribe(kind string, what fmt.Stringer, r model.Result) {
	if s.transcript != nil {
		fmt.Fprintf(s.transcript, "%s %s %d %v\n", kind, describeFully(what), r.At, r.Ops)
	}
}

// describeFully is an input or a step, with the data that a call writes.
func describeFully(what fmt.Stringer) string {
	c, ok := what.(*model.Call)
	if !ok {
		return what.String()
	}

	var b strings.Builder
	b.WriteString(c.String())
	for i := range c.Ops {
		fmt.Fprintf(&b, " %q", c.Ops[i].Data)
	}
	return b.String()
}

// checkInvariants checks the invariants so far.
func (s *simulation) checkInvariants(doing string) {
	s.t.Helper()
	if b := s.checker.Violations(); len(b) > 0 {
		s.t.Fatalf("%s:\n%s", doing, strings.Join(b, "\n"))
	}

	for id, n := range s.responseCounts {
		if n > 1 {
			s.t.Fatalf("%s: request %d was answered %d times", doing, id, n)
		}
	}
}
