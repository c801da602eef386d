package admin

import (
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file runs the tables of follow_test.go: it changes znodes as a controller would, and polls a Follower.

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

// A followerStep changes the cluster, and then polls the follower.
type followerStep struct {
	at     time.Duration // since the first poll
	change func(*followedCluster)
}

type followedCluster struct {
	*state.Cluster
	czxid int64 // for the znodes that are written next
}

func pollAt(at time.Duration) followerStep {
	return followerStep{at: at, change: func(*followedCluster) {}}
}

func writeAt(at time.Duration, path, data string) followerStep {
	write := func(c *followedCluster) { applyZnode(c.Cluster, path, data, c.czxid) }
	return followerStep{at: at, change: write}
}

func deleteAt(at time.Duration, path string) followerStep {
	remove := func(c *followedCluster) {
		c.Apply(model.Znode{Path: path, Missing: true})
		c.czxid++ // a znode that is created after a deletion is a new one
	}
	return followerStep{at: at, change: remove}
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
			cluster := &followedCluster{Cluster: clusterOf(testCluster()), czxid: testCzxid}

			got := tt.follower.Poll(cluster.Cluster, firstPoll)
			for _, step := range tt.steps {
				step.change(cluster)
				got = tt.follower.Poll(cluster.Cluster, firstPoll.Add(step.at))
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
