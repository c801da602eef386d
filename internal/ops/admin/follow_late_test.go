package admin

import (
	"strings"
	"testing"
	"time"
)

// The controller may finish a change before kstate first polls its follower, so that the follower never
// sees the request. In each case, a change to testCluster (see cluster_test.go) is planned, and its
// follower is polled every 30 seconds. The change must end at the last poll, and not before.
// topicT and markerOfT are the paths of topic t and of its deletion request. Writing absent deletes a znode.
func TestFollowerHandlesChangeThatEndsBeforeFirstPoll(t *testing.T) {
	// A topic with another ID than t's, whose only partition is on broker 1.
	const otherTopic = `{"partitions":{"0":[1]},"topic_id":"AAAAAAAAAAAAAAAAAAAACQ",` +
		`"adding_replicas":{},"removing_replicas":{},"version":3}`
	const ledByBroker1 = `{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":4,"isr":[1]}`

	type write struct{ path, data string }
	type poll struct {
		writes []write // made before the poll, in order
		want   string  // a prefix of "state: text"
	}
	tests := []struct {
		name   string
		change PlanFunc
		polls  []poll
	}{
		{
			name:   "deletion finished",
			change: planDeletion("t"),
			polls: []poll{
				{writes: []write{{topicT, absent}}, want: "done: the topic is gone"},
			},
		},
		{
			name:   "deletion finished except for the marker",
			change: planDeletion("t"),
			polls: []poll{
				{writes: []write{{topicT, absent}, {markerOfT, ""}}, want: "running: the topic is gone; "},
				{writes: []write{{markerOfT, absent}}, want: "done: the topic is gone"},
			},
		},
		{
			name:   "deleted topic recreated",
			change: planDeletion("t"),
			polls: []poll{
				{writes: []write{{topicT, absent}, {topicT, otherTopic}}, want: "done: "},
			},
		},
		{
			name:   "deleted topic recreated while the marker exists",
			change: planDeletion("t"),
			polls: []poll{
				{
					writes: []write{{topicT, absent}, {topicT, otherTopic}, {markerOfT, ""}},
					want:   "running: the topic is gone; ",
				},
				{writes: []write{{markerOfT, absent}}, want: "done: "},
			},
		},
		{
			name:   "deletion is disabled",
			change: planDeletion("t"),
			polls: []poll{
				{want: "queued: "},
				{want: "refused: the request was removed and the topic is still there"},
			},
		},
		{
			name:   "creation finished",
			change: planSmallTopic("new"),
			polls: []poll{
				{
					writes: []write{{"/brokers/topics/new", otherTopic}, {"/brokers/topics/new/partitions/0/state", ledByBroker1}},
					want:   "done: 1 of 1",
				},
			},
		},
		{
			name:   "created topic deleted",
			change: planSmallTopic("new"),
			polls: []poll{
				{want: "queued: "},
				{want: "withdrawn: topic new is gone: someone deleted it"},
			},
		},
		{
			name:   "expanded topic deleted",
			change: planAddPartitions("t", 3),
			polls: []poll{
				{writes: []write{{topicT, absent}}, want: "withdrawn: topic t is gone: someone deleted it"},
			},
		},
		{
			name:   "expanded topic deleted and recreated",
			change: planAddPartitions("t", 3),
			polls: []poll{
				{
					writes: []write{{topicT, absent}, {topicT, otherTopic}},
					want:   "withdrawn: topic t is gone: someone deleted it",
				},
			},
		},
		{
			name:   "reassignment finished",
			change: planReassignment(moveTo("t-0", 1)),
			polls: []poll{
				{writes: []write{{topicT, otherTopic}}, want: "done: 1 of 1"},
			},
		},
		{
			name:   "reassignment dropped",
			change: planReassignment(moveTo("t-0", 1)),
			polls: []poll{
				{want: "queued: "},
				{want: "refused: the controller dropped the request and moved nothing: t-0 is on 1,2"},
			},
		},
		{
			name:   "reassigned topic deleted",
			change: planReassignment(moveTo("t-0", 1)),
			polls: []poll{
				{writes: []write{{topicT, absent}}, want: "queued: "},
				{want: "refused: the controller dropped the request and moved nothing: t-0 is gone: someone deleted its topic"},
			},
		},
		{
			name:   "controller moved",
			change: planControllerMove,
			polls: []poll{
				{
					writes: []write{{"/controller", absent}, {"/controller", controllerZnode(3)}, {"/controller_epoch", "8"}},
					want:   "done: broker 3 is the controller, epoch 8",
				},
			},
		},
		{
			name:   "new epoch visible before the new controller",
			change: planControllerMove,
			polls: []poll{
				{writes: []write{{"/controller_epoch", "8"}}, want: "running: "},
				{
					writes: []write{{"/controller", controllerZnode(3)}},
					want:   "done: broker 3 is the controller, epoch 8",
				},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			follower := mustPlanAccepted(t, newPlanner(testCluster()), tt.change).NewFollower()
			cluster := clusterOf(testCluster())

			for i, poll := range tt.polls {
				for _, w := range poll.writes {
					applyZnode(cluster, w.path, w.data, testCzxid+1)
				}
				progress := follower.Poll(cluster, firstPoll.Add(time.Duration(i)*30*time.Second))

				if got := progress.State + ": " + progress.Text; !strings.HasPrefix(got, poll.want) {
					t.Errorf("poll %d: got %q, want the prefix %q", i, got, poll.want)
				}
				isLastPoll := i == len(tt.polls)-1
				if ended := progress.Result != Ongoing; ended != isLastPoll {
					t.Errorf("poll %d: ended = %t, want %t", i, ended, isLastPoll)
				}
			}
		})
	}
}
