package engine_test

import (
	"fmt"
	"hash/fnv"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests make the controller's ZooKeeper calls fail in many ways. A script (see sweep_scripts_test.go) is a
// set-up and an action, such as creating a topic. The sweep runs each script on a simulation, once for each
// ZooKeeper call of its action and each failure mode (see sweep_faults_test.go). Every time, the controller must
// become idle, keep its invariants, and work again in a new session.

// Without a failure, each request of a script must also get exactly one response.
func TestHistoriesWithoutFaults(t *testing.T) {
	for _, sc := range allScripts(t) {
		t.Run(sc.name, func(t *testing.T) {
			s := sc.prepare(t)
			defer s.engine.Close()

			sc.perform(s)

			for id := uint64(1); id <= s.lastRequestID; id++ {
				wantEqual(t, fmt.Sprintf("responses to request %d", id), s.responseCounts[id], 1)
			}
			s.checkRecovers()
		})
	}
}

func TestEveryCallFailsInEveryWay(t *testing.T) {
	const oneRunIn = 16
	for _, sc := range allScripts(t) {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()

			// A run without failures shows which calls the action makes.
			baseline := sc.prepare(t)
			defer baseline.engine.Close()
			sc.perform(baseline)

			runs := 0
			for _, mode := range failureModes() {
				for i, call := range baseline.calls {
					run := failingRun{script: sc, mode: mode, callNumber: i + 1}
					if mode.canFail(call) && isSampled(run.name(), oneRunIn) {
						run.check(t, baseline.stateUpdates)
						runs++
					}
				}
			}
			t.Logf("%d runs, %d calls", runs, len(baseline.calls))
		})
	}
}

// isSampled selects about one in n runs, by a hash of their names. With all rounds enabled, it selects every run.
func isSampled(name string, n uint32) bool {
	hash := fnv.New32a()
	hash.Write([]byte(name))
	return rounds.All() || hash.Sum32()%n == 0
}

// prepare returns a new simulation in the script's starting situation. Its records of ZooKeeper calls and of
// updates to state znodes begin there.
func (sc script) prepare(t *testing.T) *simulation {
	t.Helper()
	var s *simulation
	if sc.znodes == nil {
		s = newSimulation(t, sc.configure, 1, 2, 3, 4)
	} else {
		s = newEmptySimulation(t, sc.configure)
		if err := s.store.Load(sc.znodes); err != nil {
			t.Fatal(err)
		}
	}
	if sc.setUp != nil {
		sc.setUp(s)
	}
	s.checkInvariants(sc.name + ", before")

	s.calls = nil
	s.stateUpdates = 0
	return s
}

// perform runs the script's action, and checks the invariants.
func (sc script) perform(s *simulation) {
	s.t.Helper()
	sc.action(s)
	s.checkInvariants(sc.name)
}

// A failingRun is a run of a script in which one ZooKeeper call fails.
type failingRun struct {
	script     script
	mode       failureMode
	callNumber int // counting from 1
}

func (r failingRun) name() string {
	return fmt.Sprintf("%s: %s at call %d", r.script.name, r.mode.name, r.callNumber)
}

// check performs the run. baselineUpdates is how many state znodes the script updates without a failure.
func (r failingRun) check(t *testing.T, baselineUpdates int) {
	t.Helper()
	s := r.script.prepare(t)
	defer s.engine.Close()

	var failedCall *model.Call
	var failedEvent model.Event
	s.setFault(&callFault{callNumber: r.callNumber, act: func(call *model.Call) *model.Result {
		failedCall = call
		if running := s.engine.Current(); running != nil {
			failedEvent = running.Event
		}
		s.relaxInvariants(r.name())
		middleOp := len(call.Ops) / 2
		return r.mode.fail(s, call, middleOp)
	}})
	defer func() {
		if t.Failed() {
			t.Logf("%s: the call was %v", r.name(), failedCall)
		}
	}()

	r.script.perform(s)

	if failedCall == nil {
		t.Fatalf("the script made fewer than %d calls, unlike its run without failures", r.callNumber)
	}

	// After a version conflict, the controller rereads the state and repeats the write, so it must end up with
	// as many updates as without the conflict. Only AlterPartition leaves the retry to the leader.
	isConflict := r.mode.name == "BADVERSION" && failedCall.Purpose == "update_state"
	_, isAlterPartition := failedEvent.(*model.AlterPartitionReceived)
	if isConflict && !isAlterPartition && s.stateUpdates != baselineUpdates {
		t.Fatalf("got %d updates of state znodes, want %d as without the conflict", s.stateUpdates, baselineUpdates)
	}

	s.checkRecovers()
}
