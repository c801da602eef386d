package observe

// These tests check how a Deletion infers the progress of a topic deletion from the znodes alone.
// They delete topic t of testCluster (fixture_test.go), whose two partitions are on brokers 1 and 2.
// Times are milliseconds since the deletion was first seen.

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// newClusterWithController returns testCluster, decoded, with broker 1 as its controller.
func newClusterWithController() *state.Cluster {
	cluster := state.NewCluster(state.DefaultConfig())
	for path, data := range testCluster {
		cluster.Apply(written(path, data))
	}

	controller := written("/controller", controllerIsBroker1)
	controller.Stat = model.Stat{Ctime: 1, EphemeralOwner: 1}
	cluster.Apply(controller)
	return cluster
}

func written(path, data string) model.Znode { return model.Znode{Path: path, Data: []byte(data)} }
func removed(path string) model.Znode       { return model.Znode{Path: path, Missing: true} }

// A deletionStep changes some znodes, and then polls the Deletion at the given time.
type deletionStep struct {
	atMillis int64
	changes  []model.Znode
}

func at(millis int64, changes ...model.Znode) deletionStep { return deletionStep{millis, changes} }

func TestDeletionPassesThroughExpectedStates(t *testing.T) {
	partitionsOffline := []model.Znode{written(state0Path, leaderless), written(state1Path, leaderless)}

	tests := []struct {
		name  string
		topic string
		steps []deletionStep
		// want has the first state, and one for each change of the status. A state is repeated if only
		// the explanation changes.
		want []DeletionState
	}{
		{
			name:  "normal deletion",
			topic: "t",
			steps: []deletionStep{
				at(10, partitionsOffline...),
				at(20, removed(topicPath)),
				at(30, removed(deleteRequestPath)),
			},
			want: []DeletionState{"queued", "running", "running", "done"},
		},
		{
			name:  "state znodes are removed before the topic",
			topic: "t",
			steps: []deletionStep{
				at(10, partitionsOffline...),
				at(20, removed(state0Path), removed(state1Path)),
				at(30, removed(topicPath)),
				at(40, removed(deleteRequestPath)),
			},
			want: []DeletionState{"queued", "running", "running", "done"},
		},
		{
			name:  "dead broker returns",
			topic: "t",
			steps: []deletionStep{
				at(10, removed(broker2Path)),
				at(20, partitionsOffline...),
				at(30_000),
				at(30_010, written(broker2Path, testCluster[broker2Path])),
				at(30_020, removed(topicPath)),
				at(30_030, removed(deleteRequestPath)),
			},
			want: []DeletionState{"queued", "waiting", "retrying", "running", "done"},
		},
		{
			name:  "unknown topic",
			topic: "nope",
			steps: []deletionStep{at(10, removed("/admin/delete_topics/nope"))},
			want:  []DeletionState{"queued", "refused"},
		},
		{
			name:  "request vanishes at once",
			topic: "t",
			steps: []deletionStep{at(10, removed(deleteRequestPath))},
			want:  []DeletionState{"queued", "dropped"},
		},
		{
			name:  "request vanishes while there is no controller",
			topic: "t",
			steps: []deletionStep{at(10, removed("/controller"), removed(deleteRequestPath))},
			want:  []DeletionState{"queued", "withdrawn"},
		},
		{
			name:  "request vanishes after a minute",
			topic: "t",
			steps: []deletionStep{at(60_000, removed(deleteRequestPath))},
			want:  []DeletionState{"queued", "withdrawn"},
		},
		{
			name:  "request vanishes right after a failover",
			topic: "t",
			steps: []deletionStep{at(60_000, written("/controller_epoch", "4"), removed(deleteRequestPath))},
			want:  []DeletionState{"queued", "dropped"},
		},
		{
			name:  "blocked request vanishes at once",
			topic: "t",
			steps: []deletionStep{at(1, removed(broker2Path)), at(10, removed(deleteRequestPath))},
			want:  []DeletionState{"queued", "waiting", "dropped"},
		},
		{
			name:  "blocked request vanishes after a minute",
			topic: "t",
			steps: []deletionStep{at(1, removed(broker2Path)), at(60_000, removed(deleteRequestPath))},
			want:  []DeletionState{"queued", "waiting", "withdrawn"},
		},
		{
			name:  "broker does not confirm within 15 seconds",
			topic: "t",
			steps: []deletionStep{at(10, partitionsOffline...), at(15_009), at(15_010)},
			want:  []DeletionState{"queued", "running", "waiting"},
		},
		{
			name:  "broker confirms late",
			topic: "t",
			steps: []deletionStep{
				at(10, partitionsOffline...),
				at(15_010),
				at(20_000, removed(topicPath)),
				at(20_010, removed(deleteRequestPath)),
			},
			want: []DeletionState{"queued", "running", "waiting", "running", "done"},
		},
		{
			name:  "topic is recreated at once",
			topic: "t",
			steps: []deletionStep{
				at(10, removed(topicPath)),
				at(20, written(topicPath, testCluster[topicPath])),
				at(30, removed(deleteRequestPath)),
			},
			want: []DeletionState{"queued", "running", "done"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newClusterWithController()
			cluster.Apply(written(znode.DeleteTopicPath(tt.topic), ""))
			deletion := FollowDeletion(tt.topic, 0, cluster, 0)

			got := []DeletionState{deletion.Status().State}
			for _, step := range tt.steps {
				for _, change := range step.changes {
					cluster.Apply(change)
				}
				status, changed := deletion.Poll(cluster, step.atMillis)
				if changed {
					got = append(got, status.State)
				}
			}

			last := deletion.Status()
			if !slices.Equal(got, tt.want) {
				t.Errorf("got states %v, want %v; the last status is %q", got, tt.want, last.Text())
			}

			// A deletion that is over ignores what happens later.
			later, changed := deletion.Poll(newClusterWithController(), 90_000)
			if changed && last.State.Over() {
				t.Errorf("the final status %q changed to %q", last.Text(), later.Text())
			}
		})
	}
}

// followBlockedDeletion requests the deletion of t while broker 2 is down, and starts to track it.
func followBlockedDeletion(cluster *state.Cluster) *Deletion {
	cluster.Apply(written(deleteRequestPath, ""))
	cluster.Apply(removed(broker2Path))
	return FollowDeletion("t", 0, cluster, 0)
}

func TestBlockedDeletionNamesDeadBroker(t *testing.T) {
	status := followBlockedDeletion(newClusterWithController()).Status()

	checkEqual(t, "State", status.State, DeletionWaiting)
	checkEqual(t, "BlockedBy", strings.Join(status.BlockedBy, ","), "broker:2")
	checkEqual(t, "first reason", status.Reasons[0], model.OfflineReplicas)
	checkEqual(t, "Text", status.Text(), "deletion of t is waiting: broker 2 is down")
}

// Brokers get 15 seconds to delete their replicas. The time spent blocked doesn't count.
func TestUnblockedDeletionGetsFreshTimeout(t *testing.T) {
	cluster := newClusterWithController()
	cluster.Apply(written(state0Path, leaderless))
	deletion := followBlockedDeletion(cluster)

	cluster.Apply(written(broker2Path, testCluster[broker2Path]))
	status, _ := deletion.Poll(cluster, 60_000)
	checkEqual(t, "state when broker 2 returns", status.State, DeletionRetrying)
	checkEqual(t, "reason when broker 2 returns", status.Why, "nothing is blocking it any more")

	status, _ = deletion.Poll(cluster, 75_000)
	checkContains(t, "reason 15 s later", status.Why, "a broker has not deleted its replica")
}

func TestEditedReplicaListsUnblockDeletionOnlyAfterFailover(t *testing.T) {
	cluster := newClusterWithController()
	deletion := followBlockedDeletion(cluster)

	cluster.Apply(written(topicPath, `{"version":1,"partitions":{"0":[1],"1":[1]}}`))
	status, _ := deletion.Poll(cluster, 60_000)
	checkEqual(t, "state after the edit", status.State, DeletionWaiting)
	checkContains(t, "reason after the edit", status.Why, "only a new controller")

	cluster.Apply(written("/controller_epoch", "4"))
	status, _ = deletion.Poll(cluster, 61_000)
	checkEqual(t, "state after the failover", status.State, DeletionRetrying)
}

// A controller with delete.topic.enable=false drops every request at once. So somebody else must
// have withdrawn a request if an older one is still there, or if this controller deletes topics.
func TestVanishedRequestIsWithdrawnIfDeletionIsEnabled(t *testing.T) {
	const requestCtime = 50_000
	tests := []struct {
		name                 string
		otherRequestCtime    int64 // 0 if there is no other request
		deletionEnabledEpoch int32 // the current controller epoch is 3
		want                 DeletionState
	}{
		{name: "no evidence", want: DeletionRequestVanished},
		{name: "older request is still there", otherRequestCtime: requestCtime - 10_000, want: DeletionWithdrawn},
		{
			name:              "another request came at the same time",
			otherRequestCtime: requestCtime - 1,
			want:              DeletionRequestVanished,
		},
		{name: "this controller has deleted a topic", deletionEnabledEpoch: 3, want: DeletionWithdrawn},
		{name: "earlier controller has deleted a topic", deletionEnabledEpoch: 2, want: DeletionRequestVanished},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newClusterWithController()
			if tt.otherRequestCtime != 0 {
				cluster.Apply(model.Znode{Path: "/admin/delete_topics/other", Stat: model.Stat{Ctime: tt.otherRequestCtime}})
			}
			cluster.Apply(model.Znode{Path: deleteRequestPath, Stat: model.Stat{Ctime: requestCtime}})
			deletion := FollowDeletion("t", 0, cluster, 0)
			deletion.deletionEnabledEpoch = max(deletion.deletionEnabledEpoch, tt.deletionEnabledEpoch)

			cluster.Apply(removed(deleteRequestPath))
			status, _ := deletion.Poll(cluster, 100)

			if status.State != tt.want {
				t.Errorf("got %q, want state %s", status.Text(), tt.want)
			}
		})
	}
}
