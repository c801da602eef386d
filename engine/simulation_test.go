package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/invariants"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A simulation is a deterministic cluster in which a test can make things go wrong: ZooKeeper calls
// can fail, and brokers can delay or reject requests. It checks the controller's invariants at each
// step of an event. A test acts as brokers and operators do, runs the controller until it is idle,
// and uses the checks of testbed:
//
//	s := newSimulation(t, defaultConfig, 1, 2, 3)
//	s.putTopic("orders", []int32{1, 2})
//	s.run()
//	s.wantLeader(orders0, 1)
//
// This file creates and runs a simulation. The actions are in simulation_actions_test.go, the faults
// in simulation_faults_test.go, and common starting points in simulation_setups_test.go.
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

// A reporter is the part of *testing.T and *rapid.T that a testbed needs.
type reporter interface {
	Helper()
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// engineID is the node ID of the engine under test. Brokers have small IDs.
const engineID = 1000

// newSimulation returns a cluster with the given brokers and an active controller. configure may be nil.
func newSimulation(t reporter, configure func(*engine.Config), brokers ...int32) *simulation {
	s := newEmptySimulation(t, configure)
	s.createRootZnodes()
	for _, id := range brokers {
		s.startBroker(id)
	}
	s.startController()
	return s
}

// newEmptySimulation returns a cluster with an empty ZooKeeper and a controller that hasn't started.
func newEmptySimulation(t reporter, configure func(*engine.Config)) *simulation {
	cfg := engine.DefaultConfig(engineID)
	cfg.AutoRebalance = false
	if configure != nil {
		configure(&cfg)
	}
	fixedClock := func() time.Time { return time.Date(2024, 10, 25, 0, 0, 0, 0, time.UTC) }
	store := server.NewStore(server.Options{FirstZxid: 1, Now: fixedClock, Random: fixedRandom{}})

	s := &simulation{
		testbed:        testbed{t: t, store: store, engine: engine.New(cfg)},
		initialConfig:  cfg,
		session:        map[int32]int64{},
		deletionErrors: map[int32]model.KafkaError{},
		offlineDirs:    map[model.Replica]bool{},
		responseCounts: map[uint64]int{},
		responses:      map[uint64]model.Response{},
	}
	s.world = world.New(world.Options{Store: store, Respond: s.respond, Fault: s.interceptCall})
	s.checker = invariants.New(s.engine, s.readZnode)
	return s
}

// fixedRandom replaces ZooKeeper's source of randomness, so that every run is the same.
type fixedRandom struct{}

func (fixedRandom) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(i + 1)
	}
	return len(p), nil
}

// startController starts the engine and runs it.
func (s *simulation) startController() {
	s.world.Push(&model.Started{Session: s.world.Session})
	s.run()
}

// stepLimit is more steps than the controller needs to become idle in any of these tests.
const stepLimit = 20_000

// run runs the controller until it is idle, and ends the test if that never happens.
//
// One endless loop is tolerated, because Kafka has it too: if a partition is reassigned before it has
// ever had a leader, every new controller fails to start. run then sets cannotStart, and does nothing
// from then on.
func (s *simulation) run() {
	s.t.Helper()
	if s.cannotStart {
		return
	}
	if idle := s.runAtMost(stepLimit); idle {
		return
	}

	logged := s.lastLoggedErrors(5)
	for _, line := range logged {
		if _, neverLed := engine.NeverLed(line.Err); neverLed {
			s.cannotStart = true
			return
		}
	}
	s.t.Fatalf("the controller is still busy after %d steps, at %v; its last errors: %v", stepLimit, s.engine.At(), logged)
}

// lastLoggedErrors returns up to limit errors from the controller's log, newest first.
func (s *simulation) lastLoggedErrors(limit int) []*model.Log {
	var found []*model.Log
	for _, line := range slices.Backward(engine.OfType[*model.Log](s.steps)) {
		if line.Level == model.Error && len(found) < limit {
			found = append(found, line)
		}
	}
	return found
}

// runAtMost takes up to limit steps, and reports whether the controller became idle.
func (s *simulation) runAtMost(limit int) bool {
	s.t.Helper()
	for range limit {
		s.deliverInputs()
		if s.takeAdminStep() || s.takeEventStep() {
			continue
		}
		if !s.renewWhenIdle {
			return true
		}
		s.renewWhenIdle = false
		s.world.Renew()
	}
	return false
}

// deliverInputs passes the queued inputs, such as fired watches, to the engine.
func (s *simulation) deliverInputs() {
	for input, ok := s.world.Next(); ok; input, ok = s.world.Next() {
		s.engine.Accept(input)
		s.transcribe("input", input.Of, model.Result{})
		s.tape = append(s.tape, tapeEntry{input: input})
	}
}

// takeAdminStep performs one step of an admin request, which runs outside the event queue.
// It returns false if there is none.
func (s *simulation) takeAdminStep() bool {
	adminSteps := s.engine.AdminSteps()
	if len(adminSteps) == 0 {
		return false
	}
	adminStep := adminSteps[0]
	result := s.world.Perform(adminStep.Step)
	s.engine.SettleAdminStep(adminStep.ID, result)

	s.transcribe("admin step", adminStep.Step, result)
	s.tape = append(s.tape, tapeEntry{adminRequestID: adminStep.ID, step: adminStep.Step, result: result})
	s.recordStep(adminStep.Step)
	return true
}

// takeEventStep performs the next step of the event loop. It returns false if there is none.
func (s *simulation) takeEventStep() bool {
	step := s.engine.At()
	if step == nil {
		return false
	}
	result := s.world.Perform(step)
	s.engine.Settle(result)

	s.transcribe("step", step, result)
	s.tape = append(s.tape, tapeEntry{step: step, result: result})
	s.recordStep(step)
	switch step := step.(type) {
	case *model.Link:
		if !step.Up { // the controller has closed its channel to the broker
			s.dropHeldRequests(step.Broker.ID)
		}
	case *model.End:
		s.events++
		if step.Err != nil {
			s.eventErrors = append(s.eventErrors, step.Err)
		}
	case *model.Call:
		for _, op := range result.Ops {
			if step.Purpose == "update_state" && op.Code == model.CodeOK {
				s.stateUpdates++
			}
		}
	}

	s.checker.CheckStep(step, result)
	return true
}

func (s *simulation) recordStep(step model.Step) {
	s.steps = append(s.steps, step)
	if reply, ok := step.(*model.Reply); ok {
		s.responseCounts[reply.RequestID]++
		s.responses[reply.RequestID] = reply.Response
	}
}

// transcribe adds a line for an input or a step to the transcript, if the test keeps one.
func (s *simulation) transcribe(kind string, inputOrStep fmt.Stringer, result model.Result) {
	if s.transcript != nil {
		fmt.Fprintf(s.transcript, "%s %s %d %v\n", kind, describeFully(inputOrStep), result.At, result.Ops)
	}
}

// describeFully is like String, but adds the data that a ZooKeeper call writes.
func describeFully(inputOrStep fmt.Stringer) string {
	var text strings.Builder
	text.WriteString(inputOrStep.String())
	if call, ok := inputOrStep.(*model.Call); ok {
		for _, op := range call.Ops {
			fmt.Fprintf(&text, " %q", op.Data)
		}
	}
	return text.String()
}

// checkInvariants ends the test if the controller has violated an invariant so far, or has responded
// to a request more than once. The message starts with context.
func (s *simulation) checkInvariants(context string) {
	s.t.Helper()
	if violations := s.checker.Violations(); len(violations) > 0 {
		s.t.Fatalf("%s:\n%s", context, strings.Join(violations, "\n"))
	}
	for id, count := range s.responseCounts {
		if count > 1 {
			s.t.Fatalf("%s: request %d got %d responses, want at most one", context, id, count)
		}
	}
}
