package admin

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
)

// A plan must take into account the problems that kstate audit would find, including those that only
// the brokers' responses show. In testCluster (see cluster_test.go), broker 2 leads both t-0 (replicas
// 1,2) and t-1 (replicas 2,3). withBrokerAnswers adds the responses of healthy brokers.

// A summaryCase says what the summary of a prepared plan must and must not contain.
type summaryCase struct {
	name     string
	snap     *state.Snapshot
	change   PlanFunc
	want     string
	unwanted string
}

func runSummaryCases(t *testing.T, tests []summaryCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := fmt.Sprint(mustPrepare(t, tt.snap, tt.change).Summary())

			checkContains(t, "summary", summary, tt.want)
			checkOmits(t, "summary", summary, tt.unwanted)
		})
	}
}

// observedT0 refers to t-0 at the current version of its state znode.
var observedT0 = state.Observed{Topic: "t", Partition: 0, Version: testVersion}

// Broker 1 is in the ISR of t-0, but has stopped fetching and lacks some records.
func TestPreflightDoesNotTrustStalledFollower(t *testing.T) {
	stallBroker1 := func(answers *state.BrokerAnswers) {
		answers.Brokers[2].Stalls = []state.Stall{{Observed: observedT0, End: 9, Followers: []int32{1}}}
	}
	stalled := withBrokerAnswers(testCluster(), stallBroker1)
	movingOffBroker1 := testCluster(znodes{
		"/brokers/topics/t": `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[2,3,1],"1":[2,3]},` +
			`"adding_replicas":{"0":[2,3]},"removing_replicas":{"0":[1]}}`,
	})

	runSummaryCases(t, []summaryCase{
		{
			name:     "election",
			snap:     stalled,
			change:   planElection("t"),
			want:     "Not possible",
			unwanted: "no data loss",
		},
		{
			name:     "drain",
			snap:     stalled,
			change:   planDrain(2, byZnode),
			want:     "t-1: leader 2 -> 3",
			unwanted: "t-0: leader",
		},
		{
			name:     "cancelled reassignment",
			snap:     withBrokerAnswers(movingOffBroker1, stallBroker1),
			change:   planCancelReassignment("t-0"),
			want:     "This can cause data loss",
			unwanted: "no data loss",
		},
	})
}

func TestPreflightKeepsLeadershipOffBrokerThatRejectsQueries(t *testing.T) {
	snap := withBrokerAnswers(testCluster(), func(answers *state.BrokerAnswers) {
		answers.Brokers[3].Contact = state.Rejected
	})

	runSummaryCases(t, []summaryCase{
		{
			name:     "drain",
			snap:     snap,
			change:   planDrain(2, byZnode),
			want:     "t-0: leader 2 -> 1",
			unwanted: "t-1: leader",
		},
		{
			name:     "reassignment",
			snap:     snap,
			change:   planReassignment(moveTo("t-0", 3)),
			want:     "broker 3 must not become the leader",
			unwanted: "no data loss",
		},
		{
			name:     "new topic",
			snap:     snap,
			change:   planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{3, 1}}}),
			want:     "broker 3 must not become the leader",
			unwanted: "no data loss",
		},
	})
}

func TestPreflightDoesNotTrustInconsistentPartition(t *testing.T) {
	// The brokers report other replicas for t-0 than ZooKeeper has, as after a manual edit of the znode.
	disputed := withBrokerAnswers(testCluster(), func(answers *state.BrokerAnswers) {
		answers.Disputes = []state.ReportedPartition{
			{Observed: observedT0, Leader: 2, Replicas: []int32{2, 3}, ISR: []int32{2}},
		}
	})

	runSummaryCases(t, []summaryCase{
		{
			name:     "reorder of a disputed partition",
			snap:     disputed,
			change:   planReassignment(moveTo("t-0", 2, 1)),
			want:     "could move its data",
			unwanted: "no data loss",
		},
		{
			name:     "reassignment of a disputed partition",
			snap:     disputed,
			change:   planReassignment(moveTo("t-0", 2, 3)),
			want:     "Not tested",
			unwanted: "no data loss",
		},
		{
			name:     "failover with a disputed partition",
			snap:     disputed,
			change:   planControllerMove,
			want:     "Not tested",
			unwanted: "no data loss",
		},
		{
			name:     "reorder with a non-replica in the ISR",
			snap:     testCluster(znodes{stateOfT0: partitionState(2, "3,2")}).Snapshot(),
			change:   planReassignment(moveTo("t-0", 2, 1)),
			want:     "broker 3 is in the ISR without being a replica",
			unwanted: "no data loss",
		},
	})
}

func TestPreflightUsesBrokersReleaseAndLogs(t *testing.T) {
	controllerOnKafka23 := withBrokerAnswers(testCluster(), func(answers *state.BrokerAnswers) {
		answers.Brokers[1].Oldest = model.IBP_2_3_IV0
		answers.Brokers[1].Newest = model.IBP_2_3_IV1
	})

	runSummaryCases(t, []summaryCase{
		{
			name:     "drain by request on Kafka 2.3",
			snap:     controllerOnKafka23,
			change:   planDrain(2, byRequest),
			want:     "Kafka before 2.4 has no request",
			unwanted: "no data loss",
		},
		{
			name:     "deletion while a broker is down",
			snap:     withBrokerAnswers(testCluster(brokerDown(3))),
			change:   planDeletion("t"),
			want:     "deleted immediately on brokers 1 and 2, and on broker 3 when it is back",
			unwanted: "still on",
		},
	})
}

func TestPreflightReportsReplicationThrottle(t *testing.T) {
	throttledTopic := znodes{"/config/topics/t": `{"version":1,"config":{"follower.replication.throttled.replicas":"*"}}`}
	rateOnBroker3 := znodes{"/config/brokers/3": `{"version":1,"config":{"follower.replication.throttled.rate":"1024"}}`}
	copyToBroker3 := planReassignment(moveTo("t-0", 2, 3))

	runSummaryCases(t, []summaryCase{
		{
			name:     "no throttle",
			snap:     testCluster().Snapshot(),
			change:   copyToBroker3,
			want:     "full speed",
			unwanted: "an existing throttle",
		},
		{
			name:     "nothing to copy",
			snap:     testCluster().Snapshot(),
			change:   planReassignment(moveTo("t-0", 2)),
			want:     "no data loss",
			unwanted: "full speed",
		},
		{
			name:     "throttle",
			snap:     testCluster(throttledTopic, rateOnBroker3).Snapshot(),
			change:   copyToBroker3,
			want:     "at most 1024 bytes",
			unwanted: "full speed",
		},
		{
			name:     "unreadable broker configs",
			snap:     testCluster(throttledTopic, znodes{"/config/brokers": unreadable}).Snapshot(),
			change:   copyToBroker3,
			want:     "kstate can't tell whether a throttle",
			unwanted: "full speed",
		},
	})
}

func TestPlanMentionsBypassedACLsUnlessBrokersHaveNone(t *testing.T) {
	const note = "bypasses the brokers' policies and Kafka's ACLs"
	unguarded := func(ids ...int32) *state.Snapshot {
		return withBrokerAnswers(testCluster(), func(answers *state.BrokerAnswers) {
			for id, answer := range answers.Brokers {
				answer.Unguarded = ids == nil || slices.Contains(ids, id)
			}
		})
	}

	tests := map[string]struct {
		snap *state.Snapshot
		want bool
	}{
		"nothing is known":                 {testCluster().Snapshot(), true},
		"one broker may have some":         {unguarded(1, 2), true},
		"the operator names an authorizer": {withOverride(unguarded(), config.Authorizer, "com.example.Rules"), true},
		"no broker has any":                {unguarded(), false},
	}
	for name, tt := range tests {
		plan := mustPrepare(t, tt.snap, planSmallTopic("x"))

		checkMentions(t, name, joinLines(plan.Notes), note, tt.want)
	}

	wholeFile := Settings{Broker: config.OfFile("server.properties", map[string]string{"broker.id": "1"})}
	plan := mustPlan(t, newPlannerWith(testCluster(), wholeFile), planSmallTopic("x"))
	checkOmits(t, "with a server.properties that has none", joinLines(plan.Notes), note)
}

func TestControllerMoveNamesTheOnlyBroker(t *testing.T) {
	checkContains(t, "outcome", describeSuccessor([]model.Broker{{ID: 2}}), "Broker 2, the only one that is up")
}
