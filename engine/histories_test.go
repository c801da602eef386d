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
	"kstate/model/znode"
)

// These tests play random histories on a simulation (see simulation_test.go). In a history, operators, brokers
// and clients make moves in any order, optionally with faults (see histories_generator_test.go). The
// controller's invariants must hold throughout, and each test adds a property of its own.
//
// Like Kafka, the engine has states in which no controller can start any more. If a history reaches one, the
// simulation sets cannotStart, and the test has nothing more to check.

// Once all brokers are healthy again, every deletion must finish, and the controller's memory must equal that
// of a new controller.
func TestRandomHistoriesWithoutFaults(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		s := playHistory(rt, genHistory(withoutFaults).Draw(rt, "history"))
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
		s := playHistory(rt, genHistory(withFaults).Draw(rt, "history"))
		defer s.engine.Close()
		if s.cannotStart {
			return
		}

		s.fault = nil // a fault may still be waiting for its call
		s.run()

		s.checkRecovers()
	})
}

// The same history always gives the same steps, byte for byte.
func TestHistoriesRepeat(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		history := genHistory(withFaults).Draw(rt, "history")

		want := transcribeHistory(rt, history)
		got := transcribeHistory(rt, history)

		for i := range min(len(got), len(want)) {
			if got[i] != want[i] {
				rt.Fatalf("line %d of the second run:\n got %s\nwant %s", i, got[i], want[i])
			}
		}
		wantEqual(rt, "lines of the second run", len(got), len(want))
	})
}

// playHistory plays a history in a new simulation.
func playHistory(t reporter, history randomHistory) *simulation {
	s := newHistorySimulation(t, history)
	s.play(history.moves)
	return s
}

// transcribeHistory plays a history in a new simulation, and returns a line for each input and step.
func transcribeHistory(t reporter, history randomHistory) []string {
	s := newHistorySimulation(t, history)
	defer s.engine.Close()
	s.transcript = &strings.Builder{}
	s.play(history.moves)
	return strings.Split(s.transcript.String(), "\n")
}

func newHistorySimulation(t reporter, history randomHistory) *simulation {
	configure := func(cfg *engine.Config) {
		historyConfigs[history.config](cfg)
		// Without this fix, one fault can block the state machines until the process restarts (KAFKA-12315).
		cfg.Fix.ClearBatches = history.hasFaults
	}
	s := newSimulation(t, configure, 1, 2, 3)
	if history.hasFaults {
		s.relaxInvariants("faults are part of this history")
	}
	return s
}

// play creates a first topic and makes the moves. It checks the invariants as it goes.
func (s *simulation) play(moves []move) {
	s.putTopic("topic-0", []int32{1, 2, 3}, []int32{2, 3, 1})
	s.run()

	for i, m := range moves {
		if s.cannotStart {
			return
		}
		act, isOrdinary := ordinaryMoves[m.kind]
		if !isOrdinary {
			act = faultMoves[m.kind]
		}

		act(s, m)
		if m.runAfter {
			s.run()
			s.checkInvariants(fmt.Sprintf("move %d, %+v", i, m))
		}
	}

	s.run()
	s.checkInvariants("in the end")
}

// heal removes everything that can hold up a reassignment or a deletion.
func (s *simulation) heal() {
	s.endBrokerFaults()
	s.giveAllReplicasStates()
	s.restartAllBrokers()
	s.completeReassignments()
	s.resumeBlockedDeletions()
	s.checkInvariants("healed")
}

// giveAllReplicasStates fails over if a replica has no state. Only a new controller gives it one, and until then
// its topic can't be deleted.
func (s *simulation) giveAllReplicasStates() {
	if s.hasReplicaWithoutState() {
		s.failOver()
	}
}

// completeReassignments lets all replicas catch up, and removes any request that is left in ZooKeeper.
func (s *simulation) completeReassignments() {
	// A round that completes a reassignment changes a partition's replicas or leader, so one isn't enough.
	const catchUpRounds = 3
	for range catchUpRounds {
		catchUpAllReplicas(s)
	}

	// The controller hasn't noticed if this znode was overwritten, but a new one would read it.
	s.deleteZnode(znode.ReassignPartitionsPath)
	s.run()
}

// resumeBlockedDeletions fails over if a reassignment still holds up a deletion. When a broker starts, the
// controller resumes reassignments first and deletions second, so a reassignment that fails each time keeps it
// from ever reaching the deletion.
func (s *simulation) resumeBlockedDeletions() {
	if s.isDeletingReassignedTopic() {
		s.failOver()
	}
}

// endBrokerFaults makes the brokers respond at once and without errors.
func (s *simulation) endBrokerFaults() {
	s.releaseAllResponses()
	clear(s.deletionErrors)
	clear(s.offlineDirs)
	s.run()
}

func (s *simulation) restartAllBrokers() {
	for _, broker := range historyBrokers {
		if s.isUp(broker) {
			s.killBroker(broker)
			s.run()
		}
		s.startBroker(broker)
		s.run()
	}
}

// isDeletingReassignedTopic reports whether a topic that is queued for deletion is also being reassigned.
func (s *simulation) isDeletingReassignedTopic() bool {
	view := s.engine.View()
	for topic := range view.TopicsToBeDeleted.All() {
		for number := range view.Topic(topic).Partitions() {
			if view.IsBeingReassigned(model.TP(topic, number)) {
				return true
			}
		}
	}
	return false
}

// hasReplicaWithoutState reports whether an assigned replica has no state. That happens to the added
// replicas if a partition is reassigned before it has ever had a leader.
func (s *simulation) hasReplicaWithoutState() bool {
	for topic := range s.engine.View().Topics() {
		for _, partition := range topic.Partitions() {
			for _, broker := range partition.Assignment.Replicas {
				replica, _ := partition.Replica(broker)
				if replica.State == model.NoReplicaState || replica.State == model.NonExistentReplica {
					return true
				}
			}
		}
	}
	return false
}

// checkDeletionsFinished checks that no topic is queued or marked for deletion.
func (s *simulation) checkDeletionsFinished() {
	view := s.engine.View()
	if queued := view.TopicsToBeDeleted.Slice(); len(queued) > 0 {
		topic := queued[0]
		s.t.Fatalf("%s is still queued for deletion (ineligible: %q), with the partitions %q",
			topic, view.IneligibleReason(topic), describePartitions(view.Topic(topic)))
	}

	markers, _, _ := s.store.Children(znode.DeleteTopicsPath)
	if len(markers) > 0 {
		s.t.Fatalf("got the deletion markers %v, want none", markers)
	}
}

// checkSameAsAfterFailover compares the controller's memory with that of a new controller, which
// knows only the znodes.
func (s *simulation) checkSameAsAfterFailover() {
	successor := s.startSuccessorOnCopy()
	defer successor.engine.Close()
	successor.checkInvariants("failover")

	before := s.engine.View()
	after := successor.engine.View()
	for topic := range before.Topics() {
		if before.IsQueued(topic.Name) {
			continue // it is queued for deletion, which the new controller would carry on with
		}
		for number, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, number)
			reloaded := after.Partition(tp)
			if reloaded == nil || reloaded.Assignment == nil {
				s.t.Fatalf("a new controller does not know %s", tp)
			}
			wantEqual(s.t, tp.String()+" after a failover", describePartition(reloaded), describePartition(partition))
		}
	}
	wantEqual(s.t, "offline partitions after a failover", after.OfflinePartitionCount, before.OfflinePartitionCount)
	wantEqual(s.t, "topics after a failover", after.TopicCount, before.TopicCount)
}

// startSuccessorOnCopy starts another controller in a new simulation, on a copy of all znodes but /controller.
func (s *simulation) startSuccessorOnCopy() *simulation {
	successor := newEmptySimulation(s.t, func(cfg *engine.Config) {
		*cfg = s.engine.Config()
		cfg.ID = 2000 // any ID that neither a broker nor the first controller has
	})
	znodes := slices.DeleteFunc(s.allZnodes(), func(z server.Znode) bool { return z.Path == znode.ControllerPath })
	if err := successor.store.Load(znodes); err != nil {
		s.t.Fatalf("copying the znodes: %v", err)
	}
	successor.startController()
	return successor
}

func describePartitions(topic *model.Topic) []string {
	var texts []string
	for _, partition := range topic.Partitions() {
		texts = append(texts, describePartition(partition))
	}
	return texts
}

// describePartition describes everything about a partition that must be the same after a failover. The
// leader epoch is left out during a reassignment, since each new controller raises it.
func describePartition(p *model.Partition) string {
	text := fmt.Sprint(p.State, *p.Assignment, p.Reassigning)
	if p.Leadership != nil {
		text += fmt.Sprintf(" leader %d isr %v %v", p.Leadership.Leader, p.Leadership.ISR, p.Leadership.Recovery)
		if !p.Reassigning {
			text += fmt.Sprintf(" epoch %d", p.Leadership.LeaderEpoch)
		}
	}

	for _, replica := range p.Replicas {
		if slices.Contains(p.Assignment.Replicas, replica.Broker) { // old states of other replicas may remain
			text += fmt.Sprintf(" %d:%v", replica.Broker, replica.State)
		}
	}
	return text
}
