package admin

import (
	"testing"

	"kstate/internal/config"
	"kstate/model/command"
)

// These tests check that the planner refuses invalid changes, says why, and leaves nothing to write.
// They plan changes (see helpers_test.go) to testCluster (see cluster_test.go), which has brokers 1, 2
// and 3, and the partitions t-0 on brokers 1,2, t-1 on 2,3 and u-0 on 3.

type refusalCase struct {
	name     string
	cluster  znodes // differences from testCluster
	settings Settings
	change   PlanFunc
	want     string // part of the reason
}

func runRefusalCases(t *testing.T, tests []refusalCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPlan(t, newPlannerWith(testCluster(tt.cluster), tt.settings), tt.change)

			checkContains(t, "refusal", plan.Refused(), tt.want)
			if len(plan.Writes) > 0 {
				t.Errorf("got the writes %q, want none", writesOf(plan))
			}
			if plan.NewFollower() != nil {
				t.Error("the plan has a follower, want none")
			}
		})
	}
}

var t0AddingBroker3 = znodes{
	"/brokers/topics/t": `{"partitions":{"0":[1,2,3],"1":[2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{},"version":3}`,
}

func TestCreateTopicRefusals(t *testing.T) {
	withConfig := func(name, value string) PlanFunc {
		configs := map[string]string{name: value}
		return planCreation(command.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 1, Config: configs})
	}
	runRefusalCases(t, []refusalCase{
		{
			name:   "illegal name",
			change: planSmallTopic("a b"),
			want:   `topic name "a b"`,
		},
		{
			name:   "name reserved for KRaft",
			change: planSmallTopic("__cluster_metadata"),
			want:   "KRaft",
		},
		{
			name:   "topic exists",
			change: planSmallTopic("t"),
			want:   "topic t already exists",
		},
		{
			name:    "metric names collide",
			cluster: extraTopic("a.b"),
			change:  planSmallTopic("a_b"),
			want:    "topic a.b already exists and would have the same metric names",
		},
		{
			name:    "topic is being deleted",
			cluster: markedForDeletion("t"),
			change:  planSmallTopic("t"),
			want:    "topic t is being deleted",
		},
		{
			name:    "only the deletion's marker is left",
			cluster: markedForDeletion("new"),
			change:  planSmallTopic("new"),
			want:    "topic new is being deleted",
		},
		{
			name:   "too few brokers",
			change: planCreation(command.CreateTopic{Topic: "new", Partitions: 1, ReplicationFactor: 4}),
			want:   "larger than the number of available brokers (live brokers: 1,2,3)",
		},
		{
			name:   "no partitions",
			change: planCreation(command.CreateTopic{Topic: "new", ReplicationFactor: 1}),
			want:   "partitions must be larger than 0",
		},
		{
			name:   "too many partitions",
			change: planCreation(command.CreateTopic{Topic: "new", Partitions: 1 << 30, ReplicationFactor: 1}),
			want:   "partitions do not fit into one znode",
		},
		{
			name:   "unknown config",
			change: withConfig("retention", "5"),
			want:   "unknown topic config name: retention",
		},
		{
			name:   "config value in quotes",
			change: withConfig("retention.ms", `"5"`),
			want:   "Remove the quotes",
		},
		{
			name:   "config value of the wrong type",
			change: withConfig("retention.ms", "x"),
			want:   "retention.ms",
		},
		{
			name:   "duplicate replica",
			change: planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{1, 1}}}),
			want:   "the same broker twice",
		},
		{
			name:   "replica lists of different lengths",
			change: planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{1, 2}, {1}}}),
			want:   "all need the same number",
		},
		{
			name:    "replica on a dead broker",
			cluster: brokerDown(3),
			change:  planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{3}}}),
			want:    "broker 3 is down or does not exist; choose from 1,2",
		},
		{
			name:    "KRaft has taken over",
			cluster: znodes{"/controller": `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":4}`},
			change:  planSmallTopic("new"),
			want:    "KRaft controller 3000 (epoch 4)",
		},
	})
}

func TestAddPartitionsRefusals(t *testing.T) {
	runRefusalCases(t, []refusalCase{
		{
			name:   "no such topic",
			change: planAddPartitions("tt", 3),
			want:   "there is no topic tt",
		},
		{
			name:   "fewer partitions than now",
			change: planAddPartitions("t", 1),
			want:   "Kafka cannot remove any",
		},
		{
			name:   "as many partitions as now",
			change: planAddPartitions("t", 2),
			want:   "already has 2 partitions",
		},
		{
			name:   "too many partitions",
			change: planAddPartitions("t", 1<<30),
			want:   "partitions do not fit into one znode",
		},
		{
			name:    "gap in the partition numbers",
			cluster: znodes{"/brokers/topics/t": `{"version":1,"partitions":{"0":[1],"2":[1]}}`},
			change:  planAddPartitions("t", 4),
			want:    "has 2 partitions, and one of them is numbered 2",
		},
		{
			name:    "topic is being reassigned",
			cluster: t0AddingBroker3,
			change:  planAddPartitions("t", 3),
			want:    "partition 0 is being reassigned (replicas 1,2,3, adding 3",
		},
		{
			name:    "topic is being deleted",
			cluster: markedForDeletion("t"),
			change:  planAddPartitions("t", 3),
			want:    "topic t is being deleted",
		},
		{
			name:   "other replication factor",
			change: planAddPartitions("t", 3, []int32{1}),
			want:   "all need the same number",
		},
		{
			name:   "too few replica lists",
			change: planAddPartitions("t", 4, []int32{1, 2}),
			want:   "specified replicas for 1 partition, but are adding 2",
		},
		{
			name:    "internal topic",
			cluster: extraTopic("__consumer_offsets"),
			change:  planAddPartitions("__consumer_offsets", 3),
			want:    "cannot get more partitions",
		},
	})
}

func TestDeleteTopicRefusals(t *testing.T) {
	runRefusalCases(t, []refusalCase{
		{
			name:   "misspelled topic",
			change: planDeletion("T"),
			want:   "did you mean t?",
		},
		{
			name:    "already being deleted",
			cluster: markedForDeletion("t"),
			change:  planDeletion("t"),
			want:    "topic t is being deleted",
		},
		{
			name:     "already being deleted, and deletion is known to be enabled",
			cluster:  markedForDeletion("t"),
			settings: serverProperties(config.DeleteTopicEnable, "true"),
			change:   planDeletion("t"),
			want:     "topic t is being deleted",
		},
		{
			name:    "internal topic",
			cluster: extraTopic("__consumer_offsets"),
			change:  planDeletion("__consumer_offsets"),
			want:    "one of Kafka's internal topics",
		},
		{
			name:     "deletion is disabled",
			settings: serverProperties(config.DeleteTopicEnable, "false"),
			change:   planDeletion("t"),
			want:     "false in --properties x",
		},
	})
}

func TestElectionRefusals(t *testing.T) {
	runRefusalCases(t, []refusalCase{
		{
			name:   "no such topic",
			change: planElection("x"),
			want:   "there is no topic x",
		},
		{
			name:   "no such partition",
			change: planElection("t", 7),
			want:   "there is no partition t-7",
		},
		{
			name:    "topic is being deleted",
			cluster: markedForDeletion("t"),
			change:  planElection("t"),
			want:    "topic t is being deleted",
		},
		{
			name:    "another election is pending",
			cluster: znodes{"/admin/preferred_replica_election": "{}"},
			change:  planElection("t"),
			want:    "the last election yet (/admin/preferred_replica_election exists)",
		},
	})
}

func TestReassignmentRefusals(t *testing.T) {
	runRefusalCases(t, []refusalCase{
		{
			name:    "another reassignment is pending",
			cluster: znodes{"/admin/reassign_partitions": "{}"},
			change:  planReassignment(moveTo("t-0", 2, 3)),
			want:    "the last reassignment yet (/admin/reassign_partitions exists)",
		},
		{
			name:    "partition is being reassigned",
			cluster: t0AddingBroker3,
			change:  planReassignment(moveTo("t-0", 2, 3)),
			want:    "replacing the running reassignment",
		},
		{
			name:   "no such partition",
			change: planReassignment(moveTo("t-9", 2, 3)),
			want:   "there is no partition t-9",
		},
		{
			name:   "no such topic",
			change: planReassignment(moveTo("x-0", 2, 3)),
			want:   "there is no topic x",
		},
		{
			name:   "no such broker",
			change: planReassignment(moveTo("t-0", 2, 9)),
			want:   "broker 9 is down or does not exist; choose from 1,2,3",
		},
		{
			name:   "no replicas",
			change: planReassignment(moveTo("t-0")),
			want:   "no new replicas",
		},
		{
			name:   "duplicate replica",
			change: planReassignment(moveTo("t-0", 2, 2)),
			want:   "the same broker twice",
		},
		{
			name:   "duplicate partition",
			change: planReassignment(moveTo("t-0", 2, 3), moveTo("t-0", 3, 2)),
			want:   "listed twice",
		},
		{
			name:   "no partitions",
			change: planReassignment(),
			want:   "the list of partitions is empty",
		},
	})
}

func TestMoveControllerRefusals(t *testing.T) {
	runRefusalCases(t, []refusalCase{{
		name:    "no controller",
		cluster: znodes{"/controller": absent},
		change:  planControllerMove,
		want:    "there is no controller",
	}})
}
