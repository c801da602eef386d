package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// These tests cover what the commands that change a cluster can do without one: plan against a tree
// file (a saved copy of the znodes), and reject bad command lines.

var imbalancedTreeFile = clitest.Reports + "35-auto-rebalance-imbalance.json"

func TestDeletionPlanOnTreeFile(t *testing.T) {
	topic, _ := clitest.PlainClusterTopic(t)
	deleteTopic := "topics delete --topic " + topic

	t.Run("dry run", func(t *testing.T) {
		out := runKstate(t, deleteTopic+" --dry-run --tree", imbalancedTreeFile)
		checkStdout(t, out, clitest.ExitOK, "create /admin/delete_topics/"+topic)
	})
	t.Run("deletion is disabled", func(t *testing.T) {
		out := runKstate(t, deleteTopic+" --dry-run --override delete.topic.enable=false --tree", imbalancedTreeFile)
		checkStdout(t, out, clitest.ExitError, "NO ") // marks the plan's failed check
		checkContains(t, "stderr", out.Err, "false in --override")
	})
	t.Run("not a dry run", func(t *testing.T) {
		out := runKstate(t, deleteTopic+" --tree", imbalancedTreeFile)
		checkStderr(t, out, clitest.ExitUsage, "only a live cluster can be changed")
	})
	t.Run("KRaft controller", func(t *testing.T) {
		out := runKstate(t, deleteTopic+" --dry-run --tree", clitest.Reports+"40-kraft-controller-left-behind.json")
		checkStderr(t, out, clitest.ExitError, "KRaft controller")
	})
}

func TestElectionPlanOnTreeFile(t *testing.T) {
	out := runKstate(t, "elect run --strategy preferred --all --dry-run --json --tree", imbalancedTreeFile)
	checkStdout(t, out, clitest.ExitOK, `"path": "/admin/preferred_replica_election"`)
}

func TestReassignOnTreeFile(t *testing.T) {
	topic, _ := clitest.PlainClusterTopic(t)
	moves := writeTempFile(t, "moves.json",
		`{"version":1,"partitions":[{"topic":"`+topic+`","partition":0,"replicas":[1],"log_dirs":["any"]}]}`)

	t.Run("dry run", func(t *testing.T) {
		out := runKstate(t, "reassign --dry-run", "--reassignment-json-file", moves, "--tree", imbalancedTreeFile)
		checkStdout(t, out, clitest.ExitOK, "create /admin/reassign_partitions")
	})
	t.Run("verify", func(t *testing.T) {
		out := runKstate(t, "reassign --verify", "--reassignment-json-file", moves, "--tree", imbalancedTreeFile)
		checkStdout(t, out, clitest.ExitFound, "not as asked for")
	})
	t.Run("list without reassignments", func(t *testing.T) {
		out := runKstate(t, "reassign --list --tree", imbalancedTreeFile)
		checkStdout(t, out, clitest.ExitOK, "no partitions are being reassigned")
	})
	t.Run("list with a reassignment", func(t *testing.T) {
		out := runKstate(t, "reassign --list --json --tree", clitest.Reports+"69-reassignment-target-dead.json")
		checkStdout(t, out, clitest.ExitOK, `"adding": [`)
	})
}

func TestReassignReadsStandardInput(t *testing.T) {
	const line = "reassign --reassignment-json-file - --dry-run --tree"

	out := runKstateWithInput(t, "", line, imbalancedTreeFile)
	checkStderr(t, out, clitest.ExitError, "--reassignment-json-file -: it is empty")

	const moves = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1]}]}`
	out = runKstateWithInput(t, moves, line, imbalancedTreeFile)
	checkStdout(t, out, clitest.ExitOK, "topic t exists")
}

// The ZooKeeper address h:1 is a placeholder: these commands fail before they connect.
func TestChangeCommandsRejectBadUsage(t *testing.T) {
	tests := []struct{ line, wantStderr string }{
		{"topics create --zookeeper h:1", "which topic?"},
		{"topics create --zookeeper h:1 --topic t", "how many partitions and replicas?"},
		{"topics create --zookeeper h:1 --topic t --partitions 1 --replica-assignment 1", "omit --partitions"},
		{"topics create --zookeeper h:1 --topic t --replica-assignment 1:x", `"x" is not a broker id`},
		{"topics create --zookeeper h:1 --topic t --partitions 1 --replication-factor 1 --config a", "must be KEY=VALUE"},
		{"topics alter --zookeeper h:1 --topic t", "how many partitions"},
		{"topics delete --topic t", "which cluster?"},
		{"reassign --zookeeper h:1", "which partitions?"},
		{"reassign --zookeeper h:1 --topic t --partition 0", "to which brokers?"},
		{"reassign --zookeeper h:1 --list --verify", "pass only one of"},
		{"reassign --zookeeper h:1 --reassignment-json-file -", "pass --yes or --dry-run"},
		{"elect run --zookeeper h:1 --strategy preferred", "which partitions?"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			checkStderr(t, runKstate(t, tt.line), clitest.ExitUsage, tt.wantStderr)
		})
	}
}

// These changes can't be requested at all.
func TestChangeCommandsRejectUnsupportedRequests(t *testing.T) {
	tests := []struct{ line, wantStderr string }{
		{"elect run --all --strategy offline", "an offline election can't be requested"},
		{"elect run --all --strategy reassign", "kstate reassign"},
		{"elect run --all --strategy controlled-shutdown", "Stop the broker"},
		{"elect run --all --strategy offline --bootstrap-server h:1", "an offline election can't be requested"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			checkStderr(t, runKstate(t, tt.line+" --zookeeper h:1"), clitest.ExitError, tt.wantStderr)
		})
	}
}
