package admin

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model/command"
)

// These tests check what the basic kinds of plan write and say. They plan changes (see helpers_test.go) to
// testCluster (see cluster_test.go), which has the partitions t-0 on brokers 1,2, t-1 on 2,3 and u-0 on
// 3. Only t-0 isn't led by its preferred replica. Every znode has version 4, shown as "v4".

// topicData returns the data of a topic znode in format version 3.
func topicData(id, partitions string) string {
	const format = `{"partitions":%s,"topic_id":%q,"adding_replicas":{},"removing_replicas":{},"version":3}`
	return fmt.Sprintf(format, partitions, id)
}

func TestPlanWrites(t *testing.T) {
	const (
		idOfT      = "AAAAAAAAAAAAAAAAAAAAAg"
		idOfU      = "AAAAAAAAAAAAAAAAAAAAAw"
		newID      = "AAAAAAAAAAAAAAAAAAAACQ"
		checkEpoch = "check /controller_epoch v4"
		electT0    = `create /admin/preferred_replica_election {"version":1,"partitions":[{"topic":"t","partition":0}]}`
	)
	createOnBroker3 := planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{3}}})

	tests := []struct {
		name     string
		cluster  znodes // differences from testCluster
		settings Settings
		change   PlanFunc
		want     []string
	}{
		{
			name: "create topic",
			change: planCreation(command.CreateTopic{
				Topic:             "new",
				Partitions:        2,
				ReplicationFactor: 2,
				Config:            map[string]string{"retention.ms": "5"},
			}),
			want: []string{
				`create /config/topics/new {"version":1,"config":{"retention.ms":"5"}}`,
				"create /brokers/topics/new " + topicData(newID, `{"0":[1,2],"1":[2,3]}`),
				checkEpoch,
			},
		},
		{
			name:    "create topic over a leftover config",
			cluster: znodes{"/config/topics/new": `{"version":1,"config":{"a":"b"}}`},
			change:  createOnBroker3,
			want: []string{
				`set /config/topics/new v4 {"version":1,"config":{}}`,
				"create /brokers/topics/new " + topicData(newID, `{"0":[3]}`),
				checkEpoch,
			},
		},
		{
			name: "create topic in a cluster without topic IDs",
			cluster: znodes{
				"/brokers/topics/t": `{"version":2,"partitions":{"0":[1]},"adding_replicas":{},"removing_replicas":{}}`,
				"/brokers/topics/u": absent,
				stateOfU0:           absent,
			},
			change: createOnBroker3,
			want: []string{
				`create /config/topics/new {"version":1,"config":{}}`,
				`create /brokers/topics/new {"version":2,"partitions":{"0":[3]},"adding_replicas":{},"removing_replicas":{}}`,
				checkEpoch,
			},
		},
		{
			name:     "create topic with inter-broker protocol 2.3",
			settings: serverProperties(config.Protocol, "2.3"),
			change:   createOnBroker3,
			want: []string{
				`create /config/topics/new {"version":1,"config":{}}`,
				`create /brokers/topics/new {"version":1,"partitions":{"0":[3]}}`,
				checkEpoch,
			},
		},
		{
			name:   "add partitions",
			change: planAddPartitions("t", 3),
			want:   []string{"set /brokers/topics/t v4 " + topicData(idOfT, `{"0":[1,2],"1":[2,3],"2":[3,1]}`), checkEpoch},
		},
		{
			name:   "add partitions with an assignment",
			change: planAddPartitions("u", 3, []int32{1}, []int32{2}),
			want:   []string{"set /brokers/topics/u v4 " + topicData(idOfU, `{"0":[3],"1":[1],"2":[2]}`), checkEpoch},
		},
		{
			name:   "delete topic",
			change: planDeletion("t"),
			want:   []string{"check /brokers/topics/t v4", "create /admin/delete_topics/t", checkEpoch},
		},
		{
			name:    "delete topic when the controller's KRaft epoch is 0",
			cluster: znodes{"/controller": `{"version":2,"brokerid":2,"timestamp":"1","kraftControllerEpoch":0}`},
			change:  planDeletion("t"),
			want:    []string{"check /brokers/topics/t v4", "create /admin/delete_topics/t", checkEpoch},
		},
		{
			name:    "delete topic when the marker's parents are missing",
			cluster: znodes{"/admin/delete_topics": absent},
			change:  planDeletion("t"),
			want: []string{
				"check /brokers/topics/t v4",
				"create /admin",
				"create /admin/delete_topics",
				"create /admin/delete_topics/t",
				checkEpoch,
			},
		},
		{
			name:   "elect in one topic",
			change: planElection("t"),
			want:   []string{electT0, checkEpoch},
		},
		{
			name:   "elect in all topics",
			change: planElection(""),
			want:   []string{electT0, checkEpoch},
		},
		{
			name:   "reassign",
			change: planReassignment(moveTo("t-0", 2, 3), moveTo("u-0", 1)),
			want: []string{
				`create /admin/reassign_partitions {"version":1,"partitions":[` +
					`{"topic":"t","partition":0,"replicas":[2,3]},{"topic":"u","partition":0,"replicas":[1]}]}`,
				"check /brokers/topics/t v4",
				"check /brokers/topics/u v4",
				checkEpoch,
			},
		},
		{
			name:   "move controller",
			change: planControllerMove,
			want:   []string{checkEpoch, "delete /controller v4"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlanAccepted(t, newPlannerWith(testCluster(tt.cluster), tt.settings), tt.change)

			if got := writesOf(plan); !slices.Equal(got, tt.want) {
				t.Errorf("got the writes\n%s\nwant\n%s", joinLines(got), joinLines(tt.want))
			}
			checkReadyToRun(t, plan)
		})
	}
}

// checkReadyToRun checks that a plan has what is needed to confirm and follow it.
func checkReadyToRun(t *testing.T, plan *Plan) {
	t.Helper()
	if plan.Nothing != "" {
		t.Errorf("the plan has nothing to do: %s", plan.Nothing)
	}
	if plan.ClusterID != testClusterID {
		t.Errorf("got the cluster ID %q, want %q", plan.ClusterID, testClusterID)
	}
	if plan.Confirm == "" {
		t.Error("the plan has no confirmation word")
	}
	if plan.Follow == "" {
		t.Error("the plan doesn't say what kstate will wait for")
	}
	if plan.NewFollower() == nil && plan.batches == nil {
		t.Error("the plan has neither a follower nor batches")
	}
}

func TestPlanWritesNothingIfGoalIsAlreadyMet(t *testing.T) {
	changes := map[string]PlanFunc{
		"preferred replica already leads":  planElection("t", 1),
		"reassignment to current replicas": planReassignment(moveTo("t-0", 1, 2)),
	}
	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			plan := mustPlanAccepted(t, newPlanner(testCluster()), change)

			if len(plan.Writes) > 0 {
				t.Errorf("got the writes %q, want none", writesOf(plan))
			}
			if plan.Nothing == "" {
				t.Error("the plan doesn't say that there is nothing to do")
			}
		})
	}
}

func TestPlanExplainsChange(t *testing.T) {
	degraded := testCluster(brokerDown(1), znodes{stateOfT1: absent})
	tests := []struct {
		name   string
		tree   *state.File
		change PlanFunc
		want   []string // in the expected results, notes or warnings
	}{
		{
			name:   "deletion",
			tree:   degraded,
			change: planDeletion("t"),
			want:   []string{"ZooKeeper does not show delete.topic.enable"},
		},
		{
			name:   "deletion with a dynamic config that Kafka ignores",
			tree:   testCluster(znodes{"/config/brokers/<default>": `{"version":1,"config":{"delete.topic.enable":"false"}}`}),
			change: planDeletion("t"),
			want:   []string{"ZooKeeper does not show delete.topic.enable"},
		},
		{
			name:   "deletion during a migration",
			tree:   testCluster(znodes{"/migration": "{}"}),
			change: planDeletion("t"),
			want:   []string{"/migration exists"},
		},
		{
			name:   "election",
			tree:   testCluster(),
			change: planElection("t"),
			want:   []string{"t-0: leader 2 -> 1"},
		},
		{
			name:   "election of a dead broker",
			tree:   degraded,
			change: planElection("t"),
			want:   []string{"t-0: leader 2 (unchanged because broker 1 is down)", "1 partition skipped"},
		},
		{
			name:   "election of an out-of-sync broker",
			tree:   testCluster(znodes{stateOfT0: partitionState(2, "2")}),
			change: planElection("t"),
			want:   []string{"broker 1 is not in sync"},
		},
		{
			name:   "creation of a name with a period, without a controller",
			tree:   testCluster(znodes{"/controller": absent}),
			change: planCreation(command.CreateTopic{Topic: "n.w", Assignment: [][]int32{{3}}}),
			want: []string{
				"n.w-0: replicas 3",
				"topic id: yes, like the other topics",
				"do not distinguish",
				"no controller at the moment",
			},
		},
		{
			name:   "reassignment",
			tree:   testCluster(),
			change: planReassignment(moveTo("t-0", 2, 3)),
			want:   []string{"t-0: 1,2 -> 2,3, adding 3, removing 1"},
		},
		{
			name:   "reorder",
			tree:   testCluster(),
			change: planReassignment(moveTo("t-0", 2, 1)),
			want:   []string{"reorder only"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlanAccepted(t, newPlanner(tt.tree), tt.change)

			lines := slices.Concat(plan.ExpectedLines(), plan.AllNotes(), plan.WarningTexts())
			checkContains(t, "plan's text", joinLines(lines), tt.want...)
		})
	}
}

func TestPlanningFailsIfZnodeIsUnreadable(t *testing.T) {
	tests := []struct {
		path   string
		change PlanFunc
	}{
		{"/brokers/topics/t", planDeletion("t")},
		{"/controller", planDeletion("t")},
		{"/config/topics/new", planSmallTopic("new")},
	}
	for _, tt := range tests {
		_, err := tt.change(newPlanner(testCluster(znodes{tt.path: unreadable})))

		checkContains(t, "error", fmt.Sprint(err), "cannot read "+tt.path+" (NOAUTH)")
	}
}
