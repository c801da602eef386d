package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model/znode"
)

// These tests cover what the plan for a deletion tells the operator. They delete topic t of testCluster
// (see cluster_test.go), whose partitions are t-0 on brokers 1,2 and t-1 on brokers 2,3.

// deletionAdvice returns the warnings and notes of a plan to delete t.
func deletionAdvice(t *testing.T, planner *Planner) string {
	t.Helper()
	plan := mustPlan(t, planner, planDeletion("t"))
	return joinLines(slices.Concat(plan.WarningTexts(), plan.AllNotes()))
}

// With auto.create.topics.enable, any client that still uses the topic creates it again.
func TestDeletionSaysWhetherClientsCanRecreateTopic(t *testing.T) {
	tests := []struct {
		name     string
		settings Settings
		want     string
	}{
		{"no server.properties", Settings{}, "does not show auto.create.topics.enable"},
		{"enabled by default", serverProperties(config.MinISR, "2"), "is true (from --properties x)"},
		{"disabled", serverProperties(config.AutoCreateTopics, "false"), "is false (from --properties x)"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			advice := deletionAdvice(t, newPlannerWith(testCluster(), tt.settings))

			checkContains(t, "advice", advice, tt.want, "kstate can't tell which consumer groups")
		})
	}
}

func TestDeletionNamesBrokersThatAutoCreateTopics(t *testing.T) {
	autoCreate := func(value string) *state.BrokerAnswer {
		return &state.BrokerAnswer{Contact: state.Answered, Settings: map[string]string{config.AutoCreateTopics: value}}
	}
	snap := testCluster().Snapshot().WithAnswers(state.BrokerAnswers{
		Brokers: map[int32]*state.BrokerAnswer{1: autoCreate("false"), 2: autoCreate("true"), 3: autoCreate("false")},
	})
	admin := &Administrator{Ctx: t.Context(), Planner: newPlanner(testCluster()), SavedSnapshot: snap}
	if err := admin.queryBrokersAbout(source.ControllerZnodes); err != nil {
		t.Fatal(err)
	}

	checkContains(t, "advice", deletionAdvice(t, admin.Planner), "true on some brokers (2)")
}

func TestDeletionNamesConsumerGroups(t *testing.T) {
	const noReaders = "no consumer group is reading"
	tests := []struct {
		name    string
		readers probe.Readers
		want    string
	}{
		{"none", probe.Readers{}, noReaders},
		{"active groups", probe.Readers{Subscribed: []string{"a", "b"}}, "still reading the topic: a, b"},
		{"only committed offsets", probe.Readers{Committed: []string{"old"}}, "but no subscribed members: old"},
		{
			"incomplete list",
			probe.Readers{Subscribed: []string{"a"}, Gaps: []string{"no right"}},
			"there may be more groups: no right",
		},
		{"failed query", probe.Readers{Gaps: []string{"it is too old"}}, "groups read the topic: it is too old"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			planner := newPlanner(testCluster())
			planner.findReaders = func(string) probe.Readers { return tt.readers }

			advice := deletionAdvice(t, planner)

			checkContains(t, "advice", advice, tt.want)
			if tt.want != noReaders {
				checkOmits(t, "advice", advice, noReaders)
			}
		})
	}
}

// withBrokerAnswers gives each replica of t-0 a log of 5 bytes.
func TestDeletionSaysHowMuchItErases(t *testing.T) {
	withoutLogSizes := func(answers *state.BrokerAnswers) {
		for _, broker := range answers.Brokers {
			broker.Logs = nil
			broker.Gaps = []state.Gap{{About: state.AboutLogs, Why: "this requires Kafka 1.0"}}
		}
	}
	tests := []struct {
		name       string
		snap       *state.Snapshot
		wantSuffix string
	}{
		{"brokers not queried", testCluster().Snapshot(), "on brokers 1, 2 and 3."},
		{"all brokers respond", withBrokerAnswers(testCluster()), "It will erase 10 B across all replicas."},
		{"one broker is down", withBrokerAnswers(testCluster(brokerDown(1))), "It will erase at least 5 B across all replicas."},
		{"brokers are too old", withBrokerAnswers(testCluster(), withoutLogSizes), "The topic's size is unknown."},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.snap, planDeletion("t"))

			if !strings.HasSuffix(plan.Outcome, tt.wantSuffix) {
				t.Errorf("got the outcome %q, want it to end with %q", plan.Outcome, tt.wantSuffix)
			}
		})
	}
}

func TestDeletionMentionsTieredStorage(t *testing.T) {
	tests := []struct {
		name        string
		topicConfig string
		wantMention bool
	}{
		{"enabled", `{"version":1,"config":{"remote.storage.enable":"true"}}`, true},
		{"disabled", `{"version":1,"config":{"remote.storage.enable":"false"}}`, false},
		{"no config znode", absent, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := testCluster(znodes{"/config/topics/t": tt.topicConfig})

			plan := mustPrepare(t, tree.Snapshot(), planDeletion("t"))

			checkMentions(t, "outcome", plan.Outcome, "tiered storage will be erased", tt.wantMention)
		})
	}
}

// In LinkedIn's fork of Kafka, the znode /topic_deletion_flag overrides delete.topic.enable.
func TestDeletionFlagZnodeOverridesBrokerConfig(t *testing.T) {
	planWith := func(flag, brokerConfig string) *Plan {
		tree := testCluster(znodes{znode.TopicDeletionFlagPath: flag})
		return mustPlan(t, newPlannerWith(tree, serverProperties(config.DeleteTopicEnable, brokerConfig)), planDeletion("t"))
	}

	checkContains(t, "refusal with the flag off", planWith("false", "true").Refused(), "/topic_deletion_flag is false")
	if why := planWith("true", "false").Refused(); why != "" {
		t.Errorf("with the flag on: got the refusal %q, want none", why)
	}
}
