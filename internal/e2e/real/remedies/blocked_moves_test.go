//go:build real

package remedies_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Each of these tests blocks a reassignment to broker 3 in a way that ZooKeeper doesn't show. The first
// remedy must finish the reassignment, and lose none of a producer's records.
func TestRealBlockedReassignments(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	logDirs := []string{filepath.Join(t.TempDir(), "first"), filepath.Join(t.TempDir(), "second")}
	c := realkafka.StartCluster(t, jars, realkafka.Options{
		PerBrokerConf: map[int32]map[string]string{3: {"log.dirs": strings.Join(logDirs, ",")}},
	})
	tools := jars.StartToolbox(t)

	t.Run("old log", func(t *testing.T) { moveOntoOldLog(newOperator(t, c, jars), logDirs) })
	t.Run("failed log directory", func(t *testing.T) {
		op := newOperator(t, c, jars)
		op.Tools = tools
		moveIntoFailedDir(op, logDirs)
	})
}

// moveOntoOldLog deletes a topic behind broker 3's back, recreates it, and moves it to that broker.
func moveOntoOldLog(op *realtest.Operator, logDirs []string) {
	op.Cluster.CreateTopic("reused", [][]int32{{1, 3}}, nil)
	realtest.ProduceMegabytes(op.T, op.Cluster, "reused", 0, 1)
	op.Stop(3)
	op.Reassign("reused", 1, 2)
	op.AwaitReplicas("reused", 1, 2)
	marker := znode.DeleteTopicPath("reused")
	op.Cluster.Put(marker, "")
	wait.For(op.T, "the topic to be deleted", func() bool {
		exists, _, err := op.Cluster.Conn.Exists(op.Cluster.Chroot + marker)
		return err == nil && !exists
	})

	// A broker gets time to serve the partitions that are older than its start, so start it first.
	op.Start(3)
	producer := createTopicWithProducer(op, "reused", onBrokers(1, 2))
	op.Reassign("reused", 3, 1)

	oldLog := findLog(op, logDirs, "reused-0")
	awaitBlockedMove(op, "reused-0", "stop broker 3, move "+oldLog+" out of its log directory, and start it again")
	op.Stop(3)
	must(op.T, os.Rename(oldLog, filepath.Join(op.T.TempDir(), "reused-0")))
	op.Start(3)

	op.AwaitReplicas("reused", 3, 1)
	op.CheckRecovered(producer, finding.Remedy{})
}

// moveIntoFailedDir makes the directory fail into which broker 3 is copying a partition.
func moveIntoFailedDir(op *realtest.Operator, logDirs []string) {
	producer := createTopicWithProducer(op, "bulk", onBrokers(1, 2))
	op.Configs("--bootstrap-server " + op.Cluster.Bootstrap() +
		" --alter --entity-type topics --entity-name bulk --add-config follower.replication.throttled.replicas=*")
	fillPartition0(op, "bulk")
	throttleBroker3(op, stuckRate)
	op.Reassign("bulk", 3, 1)

	dir := filepath.Dir(findLog(op, logDirs, "bulk-0"))
	must(op.T, os.Rename(dir, dir+".away"))
	must(op.T, os.WriteFile(dir, nil, 0o600))

	awaitBlockedMove(op, "bulk-0", "repair or replace broker 3's failed log directory", "restart broker 3")
	throttleBroker3(op, unlimitedRate)
	must(op.T, os.Remove(dir))
	must(op.T, os.Rename(dir+".away", dir))
	op.Stop(3)
	op.Start(3)

	op.AwaitReplicas("bulk", 3, 1)
	op.CheckRecovered(producer, finding.Remedy{})
}

// findLog waits until one of the directories has a partition's log, and returns the log's path.
func findLog(op *realtest.Operator, logDirs []string, partition string) (path string) {
	wait.For(op.T, "broker 3 to have a log for "+partition, func() bool {
		for _, dir := range logDirs {
			path = filepath.Join(dir, partition)
			if _, err := os.Stat(path); err == nil {
				return true
			}
		}
		return false
	})
	return path
}

// awaitBlockedMove waits until the audit calls a partition's reassignment blocked, and checks that its
// first remedy has the given steps.
func awaitBlockedMove(op *realtest.Operator, partition string, steps ...string) {
	op.T.Helper()
	var audit clitest.Output
	defer func() { op.T.Log(audit.Out) }()
	wait.For(op.T, "the reassignment of "+partition+" to be blocked", func() bool {
		audit = clitest.Kstate(op.T, "audit", "--zookeeper", op.Cluster.Connect())
		return strings.Contains(audit.Out, "the reassignment of "+partition+" to brokers 3 and 1 is blocked")
	})
	if audit.Code != clitest.ExitFound {
		op.T.Errorf("the audit's exit code is %d, want %d", audit.Code, clitest.ExitFound)
	}

	firstRemedy, _, _ := strings.Cut(audit.Out, "Or:")
	firstRemedy, _, _ = strings.Cut(firstRemedy, "If ")
	for _, step := range steps {
		if !strings.Contains(firstRemedy, step) {
			op.T.Fatalf("the first remedy lacks the step %q", step)
		}
	}
}
