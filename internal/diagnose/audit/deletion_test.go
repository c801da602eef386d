package audit

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/texttest"
	"kstate/model/finding"
	"kstate/model/znode"
)

// These tests check what kstate reports about topic deletions that are pending, blocked or left over.
// They start from healthyCluster (cluster_test.go), where brokers 1 to 3 all hold topic t.

func TestDeletionListsRemainingLogs(t *testing.T) {
	c := clusterWith(withDeletionOf("t"))
	c.deleteLogs("t", 1)

	result := runRules(t, c.Snapshot)

	remaining := mustFind(t, result.Findings, rules.DeletionNotBlocked).OnDisk
	if len(remaining) != 2 {
		t.Fatalf("got the remaining logs %+v, want 2", remaining)
	}
	wantEqual(t, "first log", remaining[0], finding.LogOnDisk{Partition: "t-0", Broker: 2, Dir: "/data", Bytes: 1000})

	const wantFact = "queried broker 3: /data still has t-0 (1.0 kB)"
	facts := mustExplain(t, result.Audit, "topic t").Facts
	if !slices.ContainsFunc(facts, func(fact finding.Evidence) bool { return fact.String() == wantFact }) {
		t.Errorf("got the evidence %v, want %q among it", facts, wantFact)
	}
}

func TestResponsesOlderThanDeletionDoNotShowRemainingLogs(t *testing.T) {
	const requestedAt = 2000
	c := clusterWith(withBroker3Down, withDeletionOf("t"))
	c.Znodes.Edit(znode.DeleteTopicPath("t")).Mtime = requestedAt
	c.Brokers = responsesWithLogs(map[int32]logsByTopic{1: {"t": {{Bytes: 100}}}, 2: nil})

	c.Brokers.At = requestedAt - 1000
	wantAbsent(t, auditText(t, c.Snapshot), "still on broker 1")

	c.Brokers.At = requestedAt + 1000
	wantContains(t, auditText(t, c.Snapshot), "still on broker 1")
}

func TestDeletionPointsToFailedLogDir(t *testing.T) {
	c := clusterWith(withDeletionOf("t"))
	c.response(3).Dirs[0].Failed = true

	texttest.CheckInOrder(t, whyText(t, c.Snapshot, "topic t"),
		"Deletion of t may be stuck: a log directory on broker 3",
		"which will block the deletion if it holds a replica",
		"broker 3's failed log directory")
}

// kstate audit leaves out partitions that are about to be deleted, but kstate why still describes them.
func TestWhyExplainsPartitionOfTopicBeingDeleted(t *testing.T) {
	c := clusterWith(withState("t-0", leader(1), isr(1, 2)), withDeletionOf("t"))

	causes := runWhy(t, c.Snapshot, "partition t-0").Causes

	if !slices.ContainsFunc(causes, func(cause finding.Cause) bool { return cause.Kind == string(rules.UnderReplicated) }) {
		t.Errorf("got the causes %+v, want %s among them", causes, rules.UnderReplicated)
	}
}

func TestLeftoverZnodesOfMissingTopicWarnOfItsLogs(t *testing.T) {
	runOutputTests(t, []outputTest{
		{
			name: "deletion request", change: withDeletionOf("gone"), command: "audit",
			want: []string{"its logs are still"},
		},
		{
			name: "topic config", change: withTopicConfig("gone", "retention.ms", "1"), command: "audit",
			want: []string{"its logs are still"},
		},
		{
			name: "no broker has a log", change: allOf(withDeletionOf("gone"), withBrokersQueried), command: "audit",
			dontWant: []string{"its logs"},
		},
	})
}

// An ACL on /admin/delete_topics can lock out the brokers. The output must not reveal a password hash.
func TestDeleteTopicsACLThatExcludesBrokersIsReported(t *testing.T) {
	const problem = "the brokers have no permission to write to /admin/delete_topics"
	ownedBy := func(owner state.ACL) func(*cluster) {
		return allOf(withDeleteTopicsOwner(owner), withKnownBrokerIdentity)
	}
	kafkaUserWithoutDelete := state.ACL{Scheme: "sasl", ID: "kafka", Perms: "rwc"}
	subnet := state.ACL{Scheme: "ip", ID: "10.0.0.0/8", Perms: "rwcda"}

	runOutputTests(t, []outputTest{
		{
			name: "another owner", change: ownedBy(alice), command: "audit",
			want: []string{"error    " + problem},
		},
		{
			name: "deletion was not requested", change: ownedBy(alice), command: "why topic t",
			want:     []string{problem, "digest:alice"},
			dontWant: []string{"HASH"},
		},
		{
			name: "deletion was requested", change: allOf(ownedBy(alice), withDeletionOf("t")), command: "why topic t",
			want: []string{"Deletion of t is stuck: " + problem},
		},
		{
			name: "brokers can't delete requests", change: ownedBy(kafkaUserWithoutDelete), command: "audit",
			want: []string{"the controller cannot finish"},
		},
		{
			name: "brokers' identity is unknown", change: withDeleteTopicsOwner(alice), command: "audit",
			want:     []string{"warning  only digest:alice may write"},
			dontWant: []string{"HASH"},
		},
		{
			name: "access by IP address", change: ownedBy(subnet), command: "audit",
			want: []string{"warning  only ip:"},
		},
		{
			name: "brokers are the owner", change: ownedBy(kafkaUser), command: "audit",
			dontWant: []string{"delete_topics"},
		},
	})
}

// In LinkedIn's Kafka, the znode /topic_deletion_flag overrides delete.topic.enable.
func TestTopicDeletionFlagZnodeIsReported(t *testing.T) {
	flagSetTo := func(value string) func(*cluster) { return withZnode(znode.TopicDeletionFlagPath, value) }
	deleteT := withDeletionOf("t")
	wrongDiagnosis := []string{"delete.topic.enable is false", "Fix:"}

	runOutputTests(t, []outputTest{
		{
			name: "audit without a request", change: flagSetTo("false"), command: "audit",
			want: []string{"info     /topic_deletion_flag is false"},
		},
		{
			name: "why without a request", change: flagSetTo("false"), command: "why topic t",
			want: []string{"/topic_deletion_flag"},
		},
		{
			name: "audit with a request", change: allOf(flagSetTo("FALSE"), deleteT), command: "audit",
			want:     []string{"t will not be deleted: /topic_deletion_flag is false"},
			dontWant: wrongDiagnosis,
		},
		{
			name: "why with a request", change: allOf(flagSetTo("false"), deleteT), command: "why topic t",
			want:     []string{"t will not be deleted", "write true to /topic_deletion_flag"},
			dontWant: wrongDiagnosis,
		},
		{name: "flag is true", change: allOf(flagSetTo("true"), deleteT), command: "audit", dontWant: []string{"flag"}},
		{
			name: "flag is invalid", change: allOf(flagSetTo("no"), deleteT), command: "audit",
			dontWant: []string{"flag"},
		},
	})
}
