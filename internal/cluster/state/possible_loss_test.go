package state

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// An election that looks clean can still lose records if a deletion has emptied the new leader's log.
// LossIfElected returns the condition under which that would happen:
//
//   - IfRequestRemoved: somebody removed the deletion marker after the deletion had begun.
//   - IfLogDeleted: the new leader, which is down, had already deleted its log.
//   - IfRecreated: the topic was removed by hand and recreated, so brokers have old logs.
//
// Most of these tests change newHalfDeletedSnapshot (see half_deleted_fixture_test.go). There, topic t
// has no deletion marker. t-0 is on brokers 1 to 3, with no leader and only broker 2 in its ISR. Brokers
// 1 and 2 have responded that they have no logs, and broker 3 is down. forgetAnswers discards those
// responses, so that there are only the znodes to go by.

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
		snap.Znodes.Remove(znode.TopicPartitionsPath("t"))
		snap.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(assignment)})
	}
	electController := electInEpoch(1)
	keepLogOnBroker2 := func(snap *Snapshot) { snap.Brokers.Brokers[2].Logs["t"] = []Log{{Bytes: 5}} }

	tests := []struct {
		name    string
		changes []snapshotChange
		leader  int32
		want    LossCondition
	}{
		{
			// Broker 2 is up and in sync, but not the leader. A deletion would explain that.
			name:    "marker may have been removed",
			changes: []snapshotChange{forgetAnswers},
			leader:  2,
			want:    IfRequestRemoved,
		},
		{
			// All brokers are registered, but one that hangs would have missed a deletion too.
			name:    "hung broker may have the last copy",
			changes: []snapshotChange{forgetAnswers, startBroker(3)},
			leader:  2,
			want:    IfRequestRemoved,
		},
		{
			// So no deletion has reached it.
			name:    "leader has its log",
			changes: []snapshotChange{keepLogOnBroker2},
			leader:  2,
			want:    NoLossCondition,
		},
		{
			// Broker 3 is down, so it has the last copy.
			name:    "leader is the only broker that the deletion has missed",
			changes: []snapshotChange{addMarker},
			leader:  3,
			want:    NoLossCondition,
		},
		{
			// Broker 2 may have gone down only after deleting its log.
			name:    "leader is one of two brokers that are down",
			changes: []snapshotChange{addMarker, stopBroker(2)},
			leader:  2,
			want:    IfLogDeleted,
		},
		{
			// The only in-sync broker is down, and nothing points to a deletion.
			name:    "ordinary outage",
			changes: []snapshotChange{forgetAnswers, stopBroker(2)},
			leader:  2,
			want:    NoLossCondition,
		},
		{
			// The controller has not created the partition, as if it remembered an earlier topic.
			name:    "topic without states may be recreated",
			changes: []snapshotChange{electController, recreateTopic, forgetAnswers},
			leader:  1,
			want:    IfRecreated,
		},
		{
			// Broker 2 is not a replica of the new topic, so its log is from an earlier one.
			name:    "former replica still has a log",
			changes: []snapshotChange{electController, recreateTopic, keepLogOnBroker2},
			leader:  1,
			want:    IfRecreated,
		},
		{
			// No broker lists a log.
			name:    "brokers confirm that the topic is new",
			changes: []snapshotChange{electController, recreateTopic},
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
	snap.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1,2,3],"1":[3,4]}}`)})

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
