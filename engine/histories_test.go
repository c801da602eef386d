package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"kstate/engine"
	"kstate/internal/testkit/property"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests play random histories on a simulation (see simulation_test.go). In a history, operators, brokers
// and clients make moves in any order, optionally with faults. histories_moves_test.go generates them. The
// controller's invariants must hold throughout, and each test adds a property of its own.

// Once all brokers are healthy again, every deletion must finish, and the controller's memory must equal that
// of a new controller.
func TestRandomHistoriesWithoutFaults(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		s := playHistory(rt, genHistory(withoutFaults).Draw(rt, "history"), withoutFaults, nil)
		defer s.engine.Close()
		s.heal()
		if s.cannotStart {
			return
		}
		s.checkDeletionsFinished()
		s.checkSameAsAfterFailover()
	})
}

// Whatever has failed, the engine must work again in a new session.
func TestRandomHistoriesWithFaults(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		s := playHistory(rt, genHistory(true).Draw(rt, "history"), withFaults, nil)
		defer s.engine.Close()
		s.fault = nil
		if !s.cannotStart {
			s.run()
			s.checkRecovers()
		}
	})
}

// The same history always gives the same steps, byte for byte.
func TestHistoriesRepeat(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		history := genHistory(withFaults).Draw(rt, "history")
		var first, second strings.Builder
		playHistory(rt, history, withFaults, &first).engine.Close()
		playHistory(rt, history, withFaults, &second).engine.Close()

		want := strings.Split(first.String(), "\n")
		got := strings.Split(second.String(), "\n")
		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				rt.Fatalf("line %d of the second run:\n got %s\nwant %s", i, got[i], want[i])
			}
		}
		wantEqual(rt, "lines of the second run", len(got), len(want))
	})
}

// playHistory plays a history in a new simulation, and checks the invariants as it goes. If lines isn't nil, it
// receives a transcript of all inputs and steps.
func playHistory(t reporter, history randomHistory, faults bool, lines *strings.Builder) *simulation {
	s := newSimulation(t, func(c *engine.Config) {
		historyConfigs[history.config](c)
		c.Fix.ClearBatches = faults
	}, 1, 2, 3)
	s.transcript = lines
	if faults {
		s.checker.Fault("faults are part of this history")
	}
	s.putTopic("topic-0", []int32{1, 2, 3}, []int32{2, 3, 1})
	s.run()
	for n, m := range history.moves {
		if s.cannotStart {
			return s
		}
		if act := moves[m.kind]; act != nil {
			act(s, m)
		} else {
			faultMoves[m.kind](s, m)
		}
		if m.runAfter {
			s.run()
			s.checkInvariants(fmt.Sprintf("move %d, %s", n, m))
		}
	}
	s.run()
	s.checkInvariants("in the end")
	return s
}

// heal ends all faults, restarts the brokers, and lets all replicas catch up, so that pending reassignments and
// deletions can finish.
func (s *simulation) heal() {
	s.fault = nil
	s.releaseAllResponses()
	clear(s.deletionErrors)
	clear(s.offlineDirs)
	s.run()
	if s.hasReplicaWithoutState() {
		s.failOver()
	}

	for _, b := range historyBrokers {
		if s.isUp(b) {
			s.killBroker(b)
			s.run()
		}
		s.startBroker(b)
		s.run()
	}

	for range 3 {
		catchUpAllReplicas(s)
	}

	// The controller does not notice if this znode was overwritten, but a new one
	// would read it.
	s.deleteZnode(model.ReassignPartitionsPath)
	s.run()
	if s.isDeletingReassignedTopic() {
		s.failOver()
		s.run()
	}
	s.checkInvariants("healed")
}

// isDeletingReassignedTopic tells whether a topic is queued for deletion while a partition of it
// is being reassigned that has never had a leader. Whenever a broker of that
// partition starts, the reassignment fails, and the event ends before it can resume the
// deletion. Only a new controller can continue.
func (s *simulation) isDeletingReassignedTopic() bool {
	view := s.engine.View()
	for t := range view.TopicsToBeDeleted.All() {
		for n := range view.Topic(t).Partitions() {
			if view.IsBeingReassigned(model.TP(t, n)) {
				return true
			}
		}
	}
	return false
}

// hasReplicaWithoutState tells whether there are added replicas without a state, because a partition
// was reassigned that never had a leader. Only a new controller gives them one.
// Until then the topic can't be deleted.
func (s *simulation) hasReplicaWithoutState() bool {
	for t := range s.engine.View().Topics() {
		for _, partition := range t.Partitions() {
			for _, b := range partition.Assignment.Replicas {
				if r, _ := partition.Replica(b); r.State == model.NoReplicaState || r.State == model.NonExistentReplica {
					return true
				}
			}
		}
	}
	return false
}

// checkDeletionsFinished checks that every queued topic gets deleted.
func (s *simulation) checkDeletionsFinished() {
	view := s.engine.View()
	if view.TopicsToBeDeleted.Len() > 0 {
		for t := range view.TopicsToBeDeleted.All() {
			for n, p := range view.Topic(t).Partitions() {
				s.t.Fatalf("%s is still queued (ineligible: %q); %s-%d: %v %+v %v", t, view.IneligibleReason(t), t, n, p.State, *p.Assignment, p.Replicas)
			}
			s.t.Fatalf("%s is still queued", t)
		}
	}

	left, _, _ := s.store.Children(model.DeleteTopicsPath)
	if len(left) > 0 {
		s.t.Fatalf("markers %v are left", left)
	}
}

// checkSameAsAfterFailover compares the controller's memory with that of a new controller, which
// knows only the znodes.
func (s *simulation) checkSameAsAfterFailover() {
	other := newEmptySimulation(s.t, func(c *engine.Config) {
		*c = s.engine.Config()
		c.ID = 2000
	})
	var tree []server.Znode
	for _, z := range s.allZnodes() {
		if z.Path != model.ControllerPath {
			tree = append(tree, z)
		}
	}

	if err := other.store.Load(tree); err != nil {
		s.t.Fatalf("%v", err)
	}
	other.startController()
	defer other.engine.Close()
	other.checkInvariants("failover")

	before := s.engine.View()
	after := other.engine.View()
	for t := range before.Topics() {
		if before.IsQueued(t.Name) {
			continue
		}
		for n, partition := range t.Partitions() {
			q := after.Partition(model.TP(t.Name, n))
			if q == nil || q.Assignment == nil {
				s.t.Fatalf("a failover does not know %s-%d", t.Name, n)
			}
			inMemory := describePartition(partition)
			reloaded := describePartition(q)
			if inMemory != reloaded {
				s.t.Fatalf("%s-%d: memory has %s, a failover makes %s", t.Name, n, inMemory, reloaded)
			}
		}
	}
	if before.OfflinePartitionCount != after.OfflinePartitionCount || before.TopicCount != after.TopicCount {
		s.t.Fatalf("memory has %d offline partitions of %d topics, a failover %d of %d", before.OfflinePartitionCount, before.TopicCount, after.OfflinePartitionCount, after.TopicCount)
	}
}

// describePartition has everything about a partition that must be the same after a failover. The
// leader epoch is left out during a reassignment, since each new controller raises it.
func describePartition(p *model.Partition) string {
	s := fmt.Sprint(p.State, *p.Assignment, p.Reassigning)
	if l := p.Leadership; l != nil {
		s += fmt.Sprint(" leader ", l.Leader, " isr ", l.ISR, " ", l.Recovery)
		if !p.Reassigning {
			s += fmt.Sprint(" epoch ", l.LeaderEpoch)
		}
	}

	for _, r := range p.Replicas {
		if slices.Contains(p.Assignment.Replicas, r.Broker) { // old states of other replicas may remain
			s += fmt.Sprint(" ", r.Broker, ":", r.State)
		}
	}
	return s
}
