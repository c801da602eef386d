package admin

import (
	"slices"
	"testing"

	"kstate/model/znode"
)

// These tests cover the status of reassignments. In testCluster (see cluster_test.go), t-0 has the
// replicas 1,2, t-1 has 2,3, and u-0 has only 3.

// t0Moving shows t-0 on its way to the replicas 2,3.
var t0Moving = znodes{
	"/brokers/topics/t": `{"partitions":{"0":[1,2,3],"1":[2,3]},` +
		`"adding_replicas":{"0":[3]},"removing_replicas":{"0":[1]},"version":3}`,
}

func checkMoves(t *testing.T, moves []Move, want ...string) {
	t.Helper()
	var got []string
	for i := range moves {
		got = append(got, moves[i].String())
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", joinLines(got), joinLines(want))
	}
}

func TestMovesListsRunningReassignments(t *testing.T) {
	view := clusterOf(testCluster(t0Moving)).View()

	checkMoves(t, Moves(view), "t-0  replicas [1 2 3], adding [3], removing [1]")
}

func TestVerifyMovesReportsStatusOfEachPartition(t *testing.T) {
	view := clusterOf(testCluster(t0Moving)).View()
	requested := []znode.PartitionReassignment{moveTo("t-0", 2, 3), moveTo("t-1", 2, 3), moveTo("t-2", 1), moveTo("u-0", 1)}

	moves, unfinished := VerifyMoves(view, requested)

	checkMoves(t, moves,
		"t-0  in progress: replicas [1 2 3], wanted [2 3]",
		"t-1  done: replicas [2 3], wanted [2 3]",
		"t-2  no such partition: replicas [], wanted [1]",
		"u-0  not as asked for: replicas [3], wanted [1]",
	)
	if unfinished != 3 {
		t.Errorf("got %d unfinished moves, want 3", unfinished)
	}
}

func TestStillThrottledNamesTopicWithLeftoverThrottle(t *testing.T) {
	throttled := znodes{"/config/topics/t": `{"version":1,"config":{"leader.replication.throttled.replicas":"0:1"}}`}
	cluster := clusterOf(testCluster(throttled))
	finished, _ := VerifyMoves(cluster.View(), []znode.PartitionReassignment{moveTo("t-0", 1, 2), moveTo("u-0", 3)})

	if got, want := StillThrottled(finished, cluster), []string{"t"}; !slices.Equal(got, want) {
		t.Errorf("StillThrottled = %q, want %q", got, want)
	}
}
