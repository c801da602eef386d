package engine_test

import (
	"fmt"
	"hash/fnv"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests make ZooKeeper fail the controller in many ways. They run each script of sweep_scripts_test.go on
// a simulation, once for each of its ZooKeeper calls and each failure mode of sweep_faults_test.go. Every time,
// the controller must become idle, keep its invariants, and work again in a new session.

// runScript runs a script in a new simulation. If fault isn't nil, it applies to the script's action.
func runScript(t *testing.T, sc script, fault *callFault) *simulation {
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

	s.stateUpdates = 0
	s.setFault(fault)
	if fault != nil {
		fault.sim = s
	}
	sc.action(s)
	s.checkInvariants(sc.name)
	return s
}

func TestHistoriesWithoutFaults(t *testing.T) {
	for _, sc := range scripts {
		t.Run(sc.name, func(t *testing.T) {
			s := runScript(t, sc, nil)
			defer s.engine.Close()
			for id := range s.lastRequestID {
				if s.responseCounts[id+1] != 1 {
					t.Errorf("request %d got %d responses, want one", id+1, s.responseCounts[id+1])
				}
			}
			s.checkRecovers()
		})
	}
}

// isSampled selects about one in n runs, by their names. With all rounds enabled, it selects every run.
func isSampled(name string, n uint32) bool {
	history := fnv.New32a()
	history.Write([]byte(name))
	return rounds.All() || history.Sum32()%n == 0
}

func TestEveryCallFailsInEveryWay(t *testing.T) {
	for _, sc := range scripts {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			base := runScript(t, sc, nil)
			defer base.engine.Close()
			calls := slices.Clone(base.calls)
			wantUpdates := base.stateUpdates

			runs := 0
			defer func() { t.Logf("%d runs, %d calls", runs, len(calls)) }()
			for _, mode := range failureModes() {
				for i, c := range calls {
					name := fmt.Sprintf("%s: %s at call %d", sc.name, mode.name, i+1)
					if mode.canHit(c) && isSampled(name, 16) {
						runs++
						runWithFailure(t, sc, mode, i+1, name, wantUpdates)
					}
				}
			}
		})
	}
}

// runWithFailure runs a script in which the call with the given number fails. wantUpdates is the number of
// state znodes that the script overwrites without a failure.
func runWithFailure(t *testing.T, sc script, mode failureMode, at int, name string, wantUpdates int) {
	t.Helper()
	var failedCall *model.Call
	var failedEvent model.Event
	fault := &callFault{callNumber: at}
	fault.act = func(call *model.Call) *model.Result {
		failedCall = call
		if q := fault.sim.engine.Current(); q != nil {
			failedEvent = q.Event
		}
		fault.sim.checker.Fault(name)
		return mode.inject(fault.sim, call, func(i int) bool { return !mode.oneOp || i == len(call.Ops)/2 })
	}

	defer func() {
		if t.Failed() {
			t.Logf("%s: %s", name, fault.hitCall)
		}
	}()

	s := runScript(t, sc, fault)
	defer s.engine.Close()
	if failedCall == nil {
		return
	}

	// After a version conflict, the controller rereads the state and repeats the write, so it must end up with
	// as many updates as without the conflict. Only AlterPartition leaves the retry to the leader.
	isConflict := mode.name == model.CodeBadVersion.String() && failedCall.Purpose == "update_state"
	_, isAlterPartition := failedEvent.(*model.AlterPartitionReceived)
	if isConflict && !isAlterPartition && s.stateUpdates != wantUpdates {
		t.Fatalf("got %d updates of state znodes, want %d as without the conflict", s.stateUpdates, wantUpdates)
	}

	s.checkRecovers()
}
