package state

import (
	"testing"
	"time"

	"kstate/model"
)

// An election that looks clean can still lose records if a deletion has emptied the new leader's log.
// Most of these tests change newHalfDeletedSnapshot (see half_deleted_fixture_test.go). There, t-0 has
// no leader. Brokers 1 and 2 report that they have no logs, and broker 3, which has the last copy, is down.

func checkLossIfElected(t *testing.T, s *Cluster, tp model.TopicPartition, leader int32, want LossCondition) {
	t.Helper()
	if got := s.ElectionRisks().LossIfElected(tp, leader); got != want {
		t.Errorf("LossIfElected(%s, %d): got %q, want %q", tp, leader, got.Text(tp.Topic), want.Text(tp.Topic))
	}
}

func TestLossIfElected(t *testing.T) {
	// The new topic is on broker 1 alone, and has no partition states.
	recreateTopic := func(snap *Snapshot) {
		const assignment = `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[1]}}`
		snap.Znodes.Remove(model.TopicPartitionsPath("t"))
		snap.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(assignment)})
	}
	keepLogOnBroker2 := func(snap *Snapshot) { snap.Brokers.Brokers[2].Logs["t"] = []Log{{Bytes: 5}} }

	tests := []struct {
		name    string
		changes []snapshotChange
		leader  int32
		want    LossCondition
	}{
		{
			name:    "marker may have been removed",
			changes: []snapshotChange{forgetAnswers},
			leader:  2,
			want:    IfRequestRemoved,
		},
		{
			name:    "hung broker may have the last copy",
			changes: []snapshotChange{forgetAnswers, startBroker(3)},
			leader:  2,
			want:    IfRequestRemoved,
		},
		{
			name:    "leader has its log",
			changes: []snapshotChange{keepLogOnBroker2},
			leader:  2,
			want:    NoLossCondition,
		},
		{
			name:    "leader is the only broker that the deletion has missed",
			changes: []snapshotChange{addMarker},
			leader:  3,
			want:    NoLossCondition,
		},
		{
			name:    "leader is one of two brokers that are down",
			changes: []snapshotChange{addMarker, stopBroker(2)},
			leader:  2,
			want:    IfLogDeleted,
		},
		{
			name:    "ordinary outage",
			changes: []snapshotChange{forgetAnswers, stopBroker(2)},
			leader:  2,
			want:    NoLossCondition,
		},
		{
			name:    "topic without states may be recreated",
			changes: []snapshotChange{electInEpoch(1), recreateTopic, forgetAnswers},
			leader:  1,
			want:    IfRecreated,
		},
		{
			name:    "former replica still has a log",
			changes: []snapshotChange{electInEpoch(1), recreateTopic, keepLogOnBroker2},
			leader:  1,
			want:    IfRecreated,
		},
		{
			name:    "brokers confirm that the topic is new",
			changes: []snapshotChange{electInEpoch(1), recreateTopic},
			leader:  1,
			want:    NoLossCondition,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := ClusterOf(snapshotAfter(newHalfDeletedSnapshot(), tt.changes...))
			checkLossIfElected(t, s, t0, tt.leader, tt.want)
		})
	}
}

func TestSilentBrokerMayHaveLastCopyOfHalfDeletedTopic(t *testing.T) {
	// Broker 4 is up and has a replica of t-1, but has not responded.
	snap := snapshotAfter(newHalfDeletedSnapshot(), startBroker(4))
	snap.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1,2,3],"1":[3,4]}}`)})

	checkLossIfElected(t, ClusterOf(snap), model.TP("t", 1), 3, IfLogDeleted)
}

// An interrupted deletion looks like a takeover that has yet to elect leaders. The controller gets time
// to finish, but the risk must be reported meanwhile.
func TestHalfDeletedIsSuspectedEvenDuringTakeover(t *testing.T) {
	const electedAt = 1_000_000
	leaderless := stateZnode{leader: model.NoLeader, isr: []int32{2}, controllerEpoch: 2, leaderEpoch: 1, version: 1}
	snap := snapshotAfter(newHalfDeletedSnapshot(), forgetAnswers, electInEpochAt(2, electedAt), writeState(leaderless))
	snap.Timing = Timing{Timeouts: DefaultTimeouts, Now: electedAt + time.Second.Milliseconds(), Watched: true}

	s := ClusterOf(snap)

	checkEqual(t, "AwaitsElection", s.Backlog().AwaitsElection("t"), true)
	checkLossIfElected(t, s, t0, 2, IfRequestRemoved)
}

func TestElectionLosesNothingIfEveryBrokerHasDeletedItsLog(t *testing.T) {
	// In a testTree, all three brokers are up. None of them lists a log.
	tree := newTestTree()
	tree.setLeaderAndISR("t", model.NoLeader, "2")
	tree.queryBrokers()

	s := tree.cluster()

	checkEqual(t, "HalfDeleted", s.HalfDeleted()["t"], Yes)
	checkLossIfElected(t, s, t0, 2, NoLossCondition)
}
