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

// reporter has the methods of a test that a stage needs. *testing.T and *rapid.T have them.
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
	initialConfig engine.Config
	checker       *invariants.Checker
	session       map[int32]int64 // the ZooKeeper session of each broker that is up
	lastRequestID uint64
	seq           int // the sequence number of the latest notification znode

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

// callFault is a fault. It hits the n-th call after arm, or the first call with this
// purpose.
type callFault struct {
	at      int
	purpose string
	on      *simulation
	act     func(c *model.Call) *model.Result
	struck  string // the call that it hit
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

// newSimulation has these brokers and an active controller.
func newSimulation(t reporter, change func(*engine.Config), brokers ...int32) *simulation {
	s := newEmptySimulation(t, change)
	for _, p := range model.PersistentPaths() {
		s.putZnode(p, nil)
	}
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
	cfg := engine.DefaultConfig(1000)
	cfg.AutoRebalance = false
	if change != nil {
		change(&cfg)
	}
	s.engine, s.initialConfig = engine.New(cfg), cfg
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
			out = append(out, server.Znode{Path: path, Data: slices.Clone(data), Owner: stat.EphemeralOwner, Version: stat.Version, Czxid: stat.Czxid})
		}
		return true
	})
	return out
}

func (s *simulation) readZnode(path string) ([]byte, model.Stat, bool) {
	data, stat, code := s.store.Get(path)
	return data, stat.Stat, code == server.OK
}

func (s *simulation) interceptCall(c *model.Call) *model.Result {
	s.calls = append(s.calls, c)
	if s.fault == nil || len(s.calls) != s.fault.at && (s.fault.purpose == "" || s.fault.purpose != c.Purpose) {
		return nil
	}
	f := s.fault
	s.fault = nil
	f.struck = c.Purpose + ": " + c.String()
	return f.act(c)
}

// setFault prepares a fault. It counts the calls from now on.
func (s *simulation) setFault(f *callFault) { s.calls, s.fault = nil, f }

func (s *simulation) respond(broker int32, r model.ControlRequest) (model.ControlResponse, bool) {
	if s.holdResponses {
		s.heldRequests = append(s.heldRequests, world.Sent{Broker: broker, Request: r})
		return model.ControlResponse{}, false
	}
	return s.brokerResponse(broker, r), true
}

// brokerResponse is the answer of a broker: success, or the error that the test has set.
func (s *simulation) brokerResponse(broker int32, r model.ControlRequest) model.ControlResponse {
	out := model.ControlResponse{Error: s.requestError}
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		for _, e := range r.Entries {
			p := model.PartitionError{TopicPartition: e.TopicPartition}
			if s.offlineDirs[model.Replica{TopicPartition: e.TopicPartition, Broker: broker}] {
				p.Error = model.ErrKafkaStorageError
			}
			out.Partitions = append(out.Partitions, p)
		}
	case *model.StopReplicaRequest:
		for _, e := range r.Entries {
			p := model.PartitionError{TopicPartition: e.TopicPartition}
			if e.Delete {
				p.Error = s.deletionErrors[broker]
			}
			if s.requestError != model.ErrNone {
				p.Error = s.requestError
			}
			out.Partitions = append(out.Partitions, p)
		}
	}
	return out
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
	s.cannotStart = slices.ContainsFunc(why, func(l *model.Log) bool { _, ok := engine.NeverLed(l.Err); return ok })
	if !s.cannotStart {
		s.t.Fatalf("the controller does not come to rest; at %v; the last errors: %v", s.engine.At(), why)
	}
}

// lastLoggedErrors are the last errors in the controller's log.
func (s *simulation) lastLoggedErrors() []*model.Log {
	var out []*model.Log
	for _, x := range slices.Backward(s.steps) {
		if l, ok := x.(*model.Log); ok && l.Level == model.Error {
			if out = append(out, l); len(out) == 5 {
				break
			}
		}
	}
	return out
}

// runAtMost takes at most limit steps, and tells whether the controller came to rest.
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
			s.tape = append(s.tape, played{input: in})
		}
		if asides := s.engine.Asides(); len(asides) > 0 {
			r := s.world.Perform(asides[0].Step)
			s.transcribe("aside", asides[0].Step, r)
			s.recordStep(asides[0].Step)
			s.engine.SettleAside(asides[0].ID, r)
			s.tape = append(s.tape, played{aside: asides[0].ID, step: asides[0].Step, result: r})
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
		s.tape = append(s.tape, played{step: step, result: r})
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

// The functions below are what others do: brokers, clients and operators.

func (s *simulation) apply(op server.Op) server.Code {
	r, _ := s.store.Apply(0, op)
	return r.Code
}

func (s *simulation) putZnode(path string, data []byte) {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			s.apply(server.Create(path[:i], nil, 0))
		}
	}
	if s.apply(server.Create(path, data, 0)) == server.NodeExists && data != nil {
		s.apply(server.Set(path, data, server.AnyVersion))
	}
}

func (s *simulation) deleteZnode(path string) {
	kids, _, _ := s.store.Children(path)
	for _, k := range kids {
		s.deleteZnode(path + "/" + k)
	}
	s.apply(server.Delete(path, server.AnyVersion))
}

func (s *simulation) isUp(b int32) bool { return s.session[b] != 0 }

func (s *simulation) startBroker(b int32) {
	id, _ := s.store.CreateSession(time.Hour)
	s.session[b] = id
	s.store.Multi(id, []server.Op{server.Create(model.BrokerIDPath(b), nil, server.Ephemeral), server.Set(model.BrokerIDPath(b), brokerData(b, 9092), 0)})
}

func brokerData(b, port int32) []byte {
	return engine.BrokerZnode(model.Broker{ID: b, Endpoints: engine.LocalEndpoints(port + b)})
}

func (s *simulation) killBroker(b int32) {
	s.store.Expire(s.session[b])
	delete(s.session, b)
}

func (s *simulation) bounceBroker(b int32) {
	s.killBroker(b)
	s.startBroker(b)
}

func topicAssignment(topic string, replicas ...[]int32) model.TopicAssignment {
	a := model.TopicAssignment{Version: 3}
	copy(a.ID[:], topic)
	for i, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(i), ReplicaAssignment: model.ReplicaAssignment{Replicas: r}})
	}
	return a
}

func (s *simulation) putTopic(topic string, replicas ...[]int32) {
	s.putZnode(model.TopicPath(topic), model.EncodeTopic(topicAssignment(topic, replicas...)))
}

// addPartitions adds partitions to the topic's znode.
func (s *simulation) addPartitions(topic string, replicas ...[]int32) {
	data, _, ok := s.readZnode(model.TopicPath(topic))
	if !ok {
		return
	}
	a, _, err := model.DecodeTopic(model.TopicPath(topic), data)
	if err != nil {
		s.t.Fatalf("%v", err)
	}
	for _, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(len(a.Partitions)), ReplicaAssignment: model.ReplicaAssignment{Replicas: r}})
	}
	s.apply(server.Set(model.TopicPath(topic), model.EncodeTopic(a), server.AnyVersion))
}

func (s *simulation) markForDeletion(topic string) { s.putZnode(model.DeleteTopicPath(topic), nil) }

func (s *simulation) setTopicConfig(topic, key, value string) {
	s.putZnode(model.TopicConfigPath(topic), model.EncodeConfig(map[string]string{key: value}))
}

func (s *simulation) send(a model.Request) uint64 {
	s.lastRequestID++
	s.world.Push(&model.Asked{ID: s.lastRequestID, Request: a})
	return s.lastRequestID
}

// notify creates a notification with a sequence number.
func (s *simulation) notify(parent, prefix string, data []byte) {
	s.seq++
	s.putZnode(fmt.Sprintf("%s/%s%010d", parent, prefix, s.seq), data)
}

// proposeISR lets the leader of a partition propose an ISR. The leader knows the current
// state.
func (s *simulation) proposeISR(tp model.TopicPartition, isr []int32) {
	v := s.engine.View()
	l, t := v.Leadership(tp), v.Topic(tp.Topic)
	if l == nil || t == nil || v.Broker(l.Leader) == nil || len(isr) == 0 {
		return
	}
	s.send(&model.AlterPartition{Version: 2, BrokerID: l.Leader, BrokerEpoch: v.Broker(l.Leader).Epoch, Partitions: []model.AlterPartitionEntry{{
		TopicPartition: tp, TopicID: t.ID, ISR: isr, LeaderEpoch: l.LeaderEpoch, PartitionEpoch: l.PartitionEpoch}}})
}

// writeISRAsLeader writes an ISR and a notification, as leaders with an old inter-broker protocol
// do.
func (s *simulation) writeISRAsLeader(tp model.TopicPartition, isr []int32) {
	path := model.TopicPartitionStatePath(tp)
	data, stat, ok := s.readZnode(path)
	if !ok {
		return
	}
	if l, present, err := model.DecodePartitionState(path, data); err == nil && present && slices.Contains(isr, l.Leader) {
		l.ISR = isr
		s.apply(server.Set(path, model.EncodePartitionState(l), stat.Version))
		s.notify(model.IsrChangeNotificationPath, "isr_change_", model.EncodeIsrChange([]model.TopicPartition{tp}))
	}
}

// failOver gives the controller a new session: it resigns and tries to get elected again.
func (s *simulation) failOver() {
	s.world.Expire()
	s.run()
	s.world.Renew()
	s.run()
}
func brokerRegistration(b int32, e model.Endpoint, rack string, features map[string]model.VersionRange) []byte {
	return engine.BrokerZnode(model.Broker{ID: b, Endpoints: []model.Endpoint{e}, Rack: rack, Features: features})
}

func localEndpoint(b int32) model.Endpoint {
	return model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + b}
}

// engineID is the node ID of the engine under test. Brokers have small IDs.
const engineID = 1000

// absentBroker is a broker that never starts. A partition that is only on it never gets a leader.
const absentBroker = 9

// otherListener is an endpoint that the controller can't use.
var otherListener = model.Endpoint{Listener: "OTHER", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}

// failWith returns a fault that makes each operation of a call fail with code.
func failWith(code model.Code) func(*model.Call) *model.Result {
	return func(call *model.Call) *model.Result {
		return &model.Result{Ops: slices.Repeat([]model.OpResult{{Code: code}}, len(call.Ops))}
	}
}

// wantFailoverLoop runs a controller that is starting, and checks that it fails over and over and says so.
func (s *simulation) wantFailoverLoop() {
	s.t.Helper()
	if idle := s.runAtMost(2000); idle {
		s.t.Fatalf("the controller became idle, want it to fail again and again")
	}
	s.wantSteps("no controller can start")
}
