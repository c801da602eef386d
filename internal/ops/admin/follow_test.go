package admin

import (
	"context"
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Follower reports the progress of a change from successive states of the cluster. These tests play
// the controller: they change the znodes of testCluster (see cluster_test.go), and poll the follower.
// In that cluster, topic t has the partitions t-0 (replicas 1,2) and t-1 (replicas 2,3).

const (
	topicT    = "/brokers/topics/t"
	markerOfT = "/admin/delete_topics/t"
)

var firstPoll = time.Unix(1_800_000_000, 0)

// applyZnode gives a znode new data, or deletes it if the data is absent.
func applyZnode(cluster *state.Cluster, path, data string, czxid int64) {
	znode := model.Znode{Path: path, Missing: data == absent}
	if !znode.Missing {
		znode.Data = []byte(data)
		znode.Stat = model.Stat{Czxid: czxid, EphemeralOwner: 1}
	}
	cluster.Apply(znode)
}

// A followerStep changes a znode, unless its path is empty, and then polls the follower.
type followerStep struct {
	at         time.Duration // since the first poll
	path, data string
}

// A followerCase lists the steps after a follower's first poll, and the progress after the last one.
type followerCase struct {
	name       string
	follower   Follower
	steps      []followerStep
	wantState  string
	wantResult Result
}

func runFollowerCases(t *testing.T, tests []followerCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := clusterOf(testCluster())
			czxid := int64(testCzxid)

			got := tt.follower.Poll(cluster, firstPoll)
			for _, step := range tt.steps {
				if step.data == absent {
					czxid++ // a znode that is created after a deletion is a new one
				}
				if step.path != "" {
					applyZnode(cluster, step.path, step.data, czxid)
				}
				got = tt.follower.Poll(cluster, firstPoll.Add(step.at))
			}

			if got.State != tt.wantState || got.Result != tt.wantResult {
				t.Errorf("got state %q with result %d, want %q with %d", got.State, got.Result, tt.wantState, tt.wantResult)
			}
			if got.Text == "" {
				t.Error("the progress has no text")
			}
		})
	}
}

func TestReassignmentFollower(t *testing.T) {
	const (
		request      = model.ReassignPartitionsPath
		otherRequest = `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[9]}]}`
		topicFormat  = `{"partitions":{"0":[%s],"1":[2,3]},"adding_replicas":{"0":[%s]},"removing_replicas":{"0":[%s]},"version":3}`
	)
	moving := fmt.Sprintf(topicFormat, "1,2,3", "3", "1")
	moved := fmt.Sprintf(topicFormat, "2,3", "", "")
	follow := func(moves ...model.PartitionReassignment) Follower { return &reassignmentFollower{list: moves} }
	requestDropped := []followerStep{
		{path: request, data: "{}"},
		{at: time.Millisecond, path: request, data: absent},
		{at: 2 * time.Second},
	}

	runFollowerCases(t, []followerCase{
		{
			name:     "replicating for a long time",
			follower: follow(moveTo("t-0", 2, 3)),
			steps: []followerStep{
				{path: request, data: "{}"},
				{at: time.Millisecond, path: topicT, data: moving},
				{at: time.Millisecond, path: request, data: absent},
				{at: 99 * time.Second},
			},
			wantState:  "running",
			wantResult: Open,
		},
		{
			name:     "finished",
			follower: follow(moveTo("t-0", 2, 3)),
			steps: []followerStep{
				{path: request, data: "{}"},
				{at: time.Millisecond, path: topicT, data: moving},
				{at: time.Millisecond, path: topicT, data: moved},
				{at: 2 * time.Millisecond, path: request, data: absent},
			},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:     "finished while another request exists",
			follower: follow(moveTo("t-0", 2, 3)),
			steps: []followerStep{
				{path: request, data: otherRequest},
				{at: time.Millisecond, path: topicT, data: moved},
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
			wantResult: Partly,
		},
	})
}

func TestReassignmentIsRunningOncePartitionHasMoved(t *testing.T) {
	moves := []model.PartitionReassignment{moveTo("t-0", 1), moveTo("t-1", 2, 3)} // t-1 is already there
	follower := mustPlanAccepted(t, newPlanner(testCluster()), planReassignment(moves...)).Follower()
	cluster := clusterOf(testCluster())

	applyZnode(cluster, model.ReassignPartitionsPath, string(model.EncodeReassignPartitions(moves)), testCzxid+1)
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
			wantResult: Open,
		},
		{
			name:       "partition 2 has no leader yet",
			follower:   &newPartitionsFollower{topic: "t", from: 1, to: 3},
			wantState:  "running",
			wantResult: Open,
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
			steps:      []followerStep{{at: 0}, {at: time.Millisecond, path: topicT, data: absent}},
			wantState:  "withdrawn",
			wantResult: Refused,
		},
	})
}

func TestControllerMoveFollower(t *testing.T) {
	runFollowerCases(t, []followerCase{
		{
			name:       "old controller still visible",
			follower:   &controllerMoveFollower{from: 1, epoch: 7},
			wantState:  "running",
			wantResult: Open,
		},
		{
			name:       "no controller yet",
			follower:   &controllerMoveFollower{from: 1, epoch: 7},
			steps:      []followerStep{{path: "/controller", data: absent}},
			wantState:  "running",
			wantResult: Open,
		},
		{
			name:     "new controller",
			follower: &controllerMoveFollower{from: 1, epoch: 7},
			steps: []followerStep{
				{path: "/controller", data: absent},
				{at: time.Millisecond, path: "/controller_epoch", data: "8"},
				{at: time.Millisecond, path: "/controller", data: controllerZnode(3)},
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
			wantResult: Open,
		},
		{
			name:     "finished",
			follower: newFollower(),
			steps: []followerStep{
				{path: markerOfT, data: ""},
				{at: time.Millisecond, path: topicT, data: absent},
				{at: 2 * time.Millisecond, path: markerOfT, data: absent},
			},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:       "finished before the marker was seen",
			follower:   newFollower(),
			steps:      []followerStep{{at: time.Millisecond, path: topicT, data: absent}},
			wantState:  "done",
			wantResult: Done,
		},
		{
			name:     "blocked by a dead broker",
			follower: newFollower(),
			steps: []followerStep{
				{path: markerOfT, data: ""},
				{at: time.Millisecond, path: "/brokers/ids/1", data: absent},
			},
			wantState:  "waiting",
			wantResult: Open,
		},
		{
			name:     "marker dropped",
			follower: newFollower(),
			steps: []followerStep{
				{path: markerOfT, data: ""},
				{at: time.Millisecond, path: markerOfT, data: absent},
			},
			wantState:  "refused",
			wantResult: Refused,
		},
		{
			name:       "marker dropped before it was seen",
			follower:   newFollower(),
			steps:      []followerStep{{at: 0}, {at: 4 * time.Second}},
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
	end, err := watcher.Follow(plan.Follower(), ctx.Done(), report)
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
