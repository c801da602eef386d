package engine_test

import (
	"fmt"
	"hash/fnv"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// This file takes a set of histories, and lets every call to ZooKeeper fail in every
// possible way. Each time the event must end, the controller must continue with the next
// ones, and the invariants must hold.

// brokerEpoch is a broker's epoch in the controller's memory.
func (s *simulation) brokerEpoch(b int32) int64 {
	if known := s.engine.View().Broker(b); known != nil {
		return known.Epoch
	}
	return -1
}

// runScript plays a history, with a fault if f is not nil.
func runScript(t *testing.T, p script, f *callFault) *simulation {
	t.Helper()
	var s *simulation
	if p.znodes == nil {
		s = newSimulation(t, p.configure, 1, 2, 3, 4)
	} else {
		s = newEmptySimulation(t, p.configure)
		if err := s.store.Load(p.znodes); err != nil {
			t.Fatal(err)
		}
	}
	if p.setUp != nil {
		p.setUp(s)
	}
	s.checkInvariants(p.name + ", before")
	s.stateUpdates = 0
	s.setFault(f)
	if f != nil {
		f.sim = s
	}
	p.action(s)
	s.checkInvariants(p.name)
	return s
}

func TestHistoriesWithoutFaults(t *testing.T) {
	for _, p := range scripts {
		t.Run(p.name, func(t *testing.T) {
			s := runScript(t, p, nil)
			defer s.engine.Close()
			for id := range s.lastRequestID {
				if s.responseCounts[id+1] != 1 {
					t.Errorf("request %d was answered %d times", id+1, s.responseCounts[id+1])
				}
			}
			s.checkRecovers()
		})
	}
}

// isSampled chooses one of n runs by its name, or all of them.
func isSampled(name string, n uint32) bool {
	h := fnv.New32a()
	h.Write([]byte(name))
	return rounds.All() || h.Sum32()%n == 0
}

func TestEveryCallFailsInEveryWay(t *testing.T) {
	for _, p := range scripts {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			base := runScript(t, p, nil)
			defer base.engine.Close()
			calls, written := slices.Clone(base.calls), base.stateUpdates
			runs := 0
			defer func() { t.Logf("%d runs, %d calls", runs, len(calls)) }()
			for _, x := range failureModes() {
				for i, c := range calls {
					name := fmt.Sprintf("%s: %s at call %d", p.name, x.name, i+1)
					if x.canHit(c) && isSampled(name, 16) {
						runs++
						runWithFailure(t, p, x, i+1, name, written)
					}
				}
			}
		})
	}
}

// runWithFailure plays a history in which one call fails.
func runWithFailure(t *testing.T, p script, x failureMode, at int, name string, written int) {
	t.Helper()
	var struck *model.Call
	var during model.Event
	f := &callFault{callNumber: at}
	f.act = func(c *model.Call) *model.Result {
		struck = c
		if q := f.sim.engine.Current(); q != nil {
			during = q.Event
		}
		f.sim.checker.Fault(name)
		return x.inject(f.sim, c, func(i int) bool { return !x.oneOp || i == len(c.Ops)/2 })
	}
	defer func() {
		if t.Failed() {
			t.Logf("%s: %s", name, f.hitCall)
		}
	}()
	s := runScript(t, p, f)
	defer s.engine.Close()
	if struck == nil {
		return
	}
	_, proposed := during.(*model.AlterPartitionReceived) // the controller does not repeat the writes of this event
	if x.name == model.CodeBadVersion.String() && struck.Purpose == "update_state" && !proposed && s.stateUpdates != written {
		t.Fatalf("INV34: %d state znodes were written over, %d without the conflict", s.stateUpdates, written)
	}
	s.checkRecovers()
}
