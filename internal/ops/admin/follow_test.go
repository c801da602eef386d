package admin

import (
	"context"
	"testing"
	"time"

	"kstate/model/znode"
)

// A Follower reports the progress of a change from successive states of the cluster. These tests play
// the controller: they change the znodes of testCluster (see cluster_test.go), and poll the follower.
// In that cluster, topic t has the partitions t-0 (replicas 1,2) and t-1 (replicas 2,3).
// The follower is polled once at time 0, and again after each step (see follow_helpers_test.go).

func TestReassignmentFollower(t *testing.T) {
	const (
		request      = znode.ReassignPartitionsPath
		otherRequest = `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[9]}]}`

		// The topic's znode while and after t-0 moves to brokers 2 and 3.
		moving = `{"partitions":{"0":[1,2,3],"1":[2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{"0":[1]},"version":3}`
		moved  = `{"partitions":{"0":[2,3],"1":[2,3]},"adding_replicas":{"0":[]},"removing_replicas":{"0":[]},"version":3}`
	)
	follow := func(moves ...znode.PartitionReassignment) Follower { return &reassignmentFollower{targets: moves} }
	requestDropped := []followerStep{
		writeAt(0, request, "{}"),
		deleteAt(time.Millisecond, request),
		pollAt(2 * time.Second),
	}

	runFollowerCases(t, []followerCase{
		{
			name:     "replicating for a long time",
			follower: follow(moveTo("t-0", 2, 3)),
			steps: []followerStep{
				writeAt(0, request, "{}"),
				writeAt(time.Millisecond, topicT, moving),
				deleteAt(time.Millisecond, request),
				pollAt(99 * time.Second),
			},
			wantState:  "running",
			wantResult: Ongoing,
		},
		{
			name:     "finished",
			follower: follow(moveTo("t-0", 2, 3)),
			steps: []followerStep{
				writeAt(0, request, "{}"),
				writeAt(time.Millisecond, topicT, moving),
				writeAt(time.Millisecond, topicT, moved),
				deleteAt(2*time.Millisecond, request),
			},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:     "finished while another request exists",
			follower: follow(moveTo("t-0", 2, 3)),
			steps: []followerStep{
				writeAt(0, request, otherRequest),
				writeAt(time.Millisecond, topicT, moved),
			},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:       "request dropped",
			follower:   follow(moveTo("t-0", 2, 3)),
			steps:      requestDropped,
			wantState:  "refused",
			wantResult: Refused,
		},
		{
			name:       "request dropped, but t-1 is on its target",
			follower:   follow(moveTo("t-0", 2, 3), moveTo("t-1", 2, 3)),
			steps:      requestDropped,
			wantState:  "partly",
			wantResult: PartlyDone,
		},
	})
}

func TestReassignmentIsRunningOncePartitionHasMoved(t *testing.T) {
	moves := []znode.PartitionReassignment{moveTo("t-0", 1), moveTo("t-1", 2, 3)} // t-1 is already there
	follower := mustPlanAccepted(t, newPlanner(testCluster()), planReassignment(moves...)).NewFollower()
	cluster := clusterOf(testCluster())

	applyZnode(cluster, znode.ReassignPartitionsPath, string(znode.EncodeReassignPartitions(moves)), testCzxid+1)
	if got := follower.Poll(cluster, firstPoll); got.State != "queued" {
		t.Errorf("before the controller has acted: got %+v, want queued", got)
	}

	applyZnode(cluster, topicT, `{"version":1,"partitions":{"0":[1],"1":[2,3]}}`, testCzxid+1)
	if got := follower.Poll(cluster, firstPoll); got.State != "running" {
		t.Errorf("after t-0 has moved, while the request still exists: got %+v, want running", got)
	}
}

func TestNewPartitionsFollower(t *testing.T) {
	runFollowerCases(t, []followerCase{
		{
			name:       "topic not visible yet",
			follower:   &newPartitionsFollower{topic: "new", to: 1},
			wantState:  "queued",
			wantResult: Ongoing,
		},
		{
			name:       "partition 2 has no leader yet",
			follower:   &newPartitionsFollower{topic: "t", from: 1, to: 3},
			wantState:  "running",
			wantResult: Ongoing,
		},
		{
			name:       "all partitions have leaders",
			follower:   &newPartitionsFollower{topic: "t", to: 2},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:       "topic deleted",
			follower:   &newPartitionsFollower{topic: "t", to: 3},
			steps:      []followerStep{pollAt(0), deleteAt(time.Millisecond, topicT)},
			wantState:  "withdrawn",
			wantResult: Refused,
		},
	})
}

func TestControllerMoveFollower(t *testing.T) {
	runFollowerCases(t, []followerCase{
		{
			name:       "old controller still visible",
			follower:   &controllerMoveFollower{oldID: 1, oldEpoch: 7},
			wantState:  "running",
			wantResult: Ongoing,
		},
		{
			name:       "no controller yet",
			follower:   &controllerMoveFollower{oldID: 1, oldEpoch: 7},
			steps:      []followerStep{deleteAt(0, "/controller")},
			wantState:  "running",
			wantResult: Ongoing,
		},
		{
			name:     "new controller",
			follower: &controllerMoveFollower{oldID: 1, oldEpoch: 7},
			steps: []followerStep{
				deleteAt(0, "/controller"),
				writeAt(time.Millisecond, "/controller_epoch", "8"),
				writeAt(time.Millisecond, "/controller", controllerZnode(3)),
			},
			wantState:  "done",
			wantResult: Done,
		},
	})
}

func TestDeletionFollower(t *testing.T) {
	newFollower := func() Follower { return &deletionFollower{topic: "t", czxid: testCzxid} }
	runFollowerCases(t, []followerCase{
		{
			name:       "marker not visible yet",
			follower:   newFollower(),
			wantState:  "queued",
			wantResult: Ongoing,
		},
		{
			name:     "finished",
			follower: newFollower(),
			steps: []followerStep{
				writeAt(0, markerOfT, ""),
				deleteAt(time.Millisecond, topicT),
				deleteAt(2*time.Millisecond, markerOfT),
			},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:       "finished before the marker was seen",
			follower:   newFollower(),
			steps:      []followerStep{deleteAt(time.Millisecond, topicT)},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:     "blocked by a dead broker",
			follower: newFollower(),
			steps: []followerStep{
				writeAt(0, markerOfT, ""),
				deleteAt(time.Millisecond, "/brokers/ids/1"),
			},
			wantState:  "waiting",
			wantResult: Ongoing,
		},
		{
			name:     "marker dropped",
			follower: newFollower(),
			steps: []followerStep{
				writeAt(0, markerOfT, ""),
				deleteAt(time.Millisecond, markerOfT),
			},
			wantState:  "refused",
			wantResult: Refused,
		},
		{
			name:       "marker dropped before it was seen",
			follower:   newFollower(),
			steps:      []followerStep{pollAt(0), pollAt(4 * time.Second)},
			wantState:  "refused",
			wantResult: Refused,
		},
	})
}

// This test follows a deletion on an embedded ZooKeeper, through real watches.
func TestWatcherFollowsDeletionToItsEnd(t *testing.T) {
	zk := startServer(t, testCluster())
	plan := zk.mustPlan(planDeletion("t"))
	watcher, err := Watch(zk.conn, plan)
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.Close()
	if err := zk.execute(plan); err != nil {
		t.Fatal(err)
	}

	// As soon as the watcher reports the request, delete the topic as a controller would.
	var lastReport Progress
	report := func(progress Progress) {
		lastReport = progress
		if progress.Text == "requested; the controller has not started yet" {
			zk.apply(
				deleteOp(stateOfT0), deleteOp("/brokers/topics/t/partitions/0"),
				deleteOp(stateOfT1), deleteOp("/brokers/topics/t/partitions/1"),
				deleteOp("/brokers/topics/t/partitions"), deleteOp(topicT),
				deleteOp("/config/topics/t"), deleteOp(markerOfT),
			)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	end, err := watcher.Follow(plan.NewFollower(), ctx.Done(), report)
	if err != nil {
		t.Fatal(err)
	}

	if end.Result != Done {
		t.Errorf("got the end %+v, want Done", end)
	}
	if lastReport.State != "done" {
		t.Errorf("got the last report %+v, want done", lastReport)
	}
}
