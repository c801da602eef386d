package admin

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
)

// These tests cover special cases of creating topics and adding partitions. They plan changes (see
// helpers_test.go) to testCluster (see cluster_test.go).

// Writing znodes bypasses the brokers' checks. That deserves a warning only if a policy is known to exist.
func TestCreateTopicSaysThatItBypassesBrokerPolicies(t *testing.T) {
	creation := planCreation(command.CreateTopic{Topic: "x", Partitions: 1, ReplicationFactor: 2})

	t.Run("no known policy", func(t *testing.T) {
		plan := mustPlan(t, newPlanner(testCluster()), creation)

		checkContains(t, "notes", joinLines(plan.Notes), "bypasses the brokers' policies and Kafka's ACLs")
		if len(plan.Warnings) > 0 {
			t.Errorf("got the warnings %q, want none", plan.WarningTexts())
		}
	})

	t.Run("known policy", func(t *testing.T) {
		settings := serverProperties(config.CreateTopicPolicy, "com.example.Rules")

		plan := mustPlan(t, newPlannerWith(testCluster(), settings), creation)

		checkContains(t, "warnings", joinLines(plan.WarningTexts()), "policy com.example.Rules")
	})
}

// The format version of a topic znode is later read as a sign of the brokers' release, so it must not
// be too high.
func TestCreateTopicUsesFormatOfInterBrokerProtocol(t *testing.T) {
	tests := []struct {
		protocol model.InterBrokerProtocol
		want     string
	}{
		{model.IBP_2_3_IV1, `"version":1`},
		{model.IBP_2_4_IV1, `"version":2`},
		{model.IBP_2_7_IV2, `"version":2`},
		{model.IBP_2_8_IV0, `"version":3`},
	}
	for _, tt := range tests {
		t.Run(tt.protocol.String(), func(t *testing.T) {
			settings := serverProperties(config.Protocol, tt.protocol.String())

			plan := mustPlan(t, newPlannerWith(testCluster(), settings), planSmallTopic("n"))

			topicWrite := plan.Writes[len(plan.Writes)-2] // the last operation checks the controller epoch
			checkContains(t, "topic znode", string(topicWrite.Op.Data), tt.want)
		})
	}
}

func TestAddPartitionsRefusesInternalTopics(t *testing.T) {
	for _, topic := range []string{model.GroupMetadataTopic, model.TransactionStateTopic} {
		plan := mustPlan(t, newPlanner(testCluster(extraTopic(topic))), planAddPartitions(topic, 2))

		checkContains(t, "refusal for "+topic, plan.Refused(), "cannot get more partitions")
	}
}

// Forks of Kafka store fields of their own in the topic znode.
func TestAddPartitionsKeepsUnknownFields(t *testing.T) {
	const (
		before = `{"version":2,"partitions":{"0":[3]},"adding_replicas":{},"removing_replicas":{},"observers":{"0":[2]}}`
		want   = `{"version":2,"partitions":{"0":[3],"1":[1]},"adding_replicas":{},"removing_replicas":{},"observers":{"0":[2]}}`
	)
	tree := testCluster(znodes{"/brokers/topics/u": before})

	plan := mustPlan(t, newPlanner(tree), planAddPartitions("u", 2, []int32{1}))

	checkContains(t, "writes", joinLines(writesOf(plan)), want)
	checkContains(t, "warnings", joinLines(plan.WarningTexts()), "observers")
}

// Before Kafka 2.4, the topic znode doesn't show a reassignment. Only the request does.
func TestAddPartitionsIsRefusedWhileReassignmentIsRequested(t *testing.T) {
	tree := testCluster(znodes{
		"/brokers/topics/u":          `{"version":1,"partitions":{"0":[1,3]}}`,
		"/admin/reassign_partitions": `{"version":1,"partitions":[{"topic":"u","partition":0,"replicas":[1]}]}`,
	})

	plan := mustPlan(t, newPlanner(tree), planAddPartitions("u", 2))

	checkContains(t, "refusal", plan.Refused(), "being reassigned")
}

// A script that creates several topics finds the brokers still busy with the one before.
func TestBusyBrokerMayLeadANewPartitionButASilentOneMayNot(t *testing.T) {
	creation := planCreation(command.CreateTopic{Topic: "x", Assignment: [][]int32{{2, 3}}})
	busy := func(answers *state.BrokerAnswers) {
		answers.Brokers[2].Gaps = []state.Gap{{About: state.AboutLeaders, Why: state.ChangeInProgress}}
	}

	plan := mustPrepare(t, withBrokerAnswers(testCluster(), busy), creation)
	checkRefused(t, plan.Refused(), false)
	checkContains(t, "warnings", joinLines(plan.WarningTexts()), "broker 2 has not applied a recent change yet")

	plan = mustPrepare(t, withBrokerAnswers(testCluster(), silentBrokers(2)), creation)
	checkContains(t, "refusal", plan.Refused(), "broker 2 must not become the leader")
}
