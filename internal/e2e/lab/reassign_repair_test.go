package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/shell"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// "reassign --replace-broker" moves all replicas off a broker, here a dead one. op.apply runs a command
// with --yes and --json, requires the given exit code, and returns the decoded result.
func TestReassignReplacesDeadBroker(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	op := newOperator(t, cluster.addr())
	op.apply(clitest.ExitOK, "topics create --topic new --replica-assignment 3:1,2:3")
	op.apply(clitest.ExitOK, "topics create --topic wide --replica-assignment 3")
	op.apply(clitest.ExitOK, "reassign --topic wide --replication-factor 3")
	op.apply(clitest.ExitOK, "topics create --topic lone --replica-assignment 3")
	cluster.killBroker(3)

	// With --out, kstate only saves the moves, and prints the command that would execute them.
	movesFile := tempPath(t, "plan.json")
	saveMoves := "reassign --replace-broker 3 --topic new --out " + movesFile
	result := op.apply(clitest.ExitOK, saveMoves)
	checkNotWritten(t, result)
	if writes := result.Plan.Writes; len(writes) == 0 || writes[0].Path != znode.ReassignPartitionsPath {
		t.Errorf("got plan.writes %+v, want %s first, where scripts read the moves", writes, znode.ReassignPartitionsPath)
	}
	checkContains(t, "the plan", result.Plan.Expect[0], "will copy")
	notes := strings.Join(result.Plan.Notes, "\n")
	checkContains(t, "the notes", notes, shell.Quote(movesFile)+" --throttle 50MB")
	if files, _ := os.ReadDir(filepath.Dir(movesFile)); len(files) != 1 {
		t.Errorf("got the files %v, want only the one in --out", files)
	}

	// As text, that command comes last, and kstate doesn't claim that it will follow the moves.
	out := op.run(saveMoves)
	if !strings.HasSuffix(out.Out, " --throttle 50MB --zookeeper "+cluster.addr()+"\n") {
		t.Errorf("stdout does not end with the command:\n%s", out.Out)
	}
	checkOmits(t, "stdout", out.Out, "kstate will then monitor")

	op.apply(clitest.ExitOK, "reassign --reassignment-json-file "+movesFile)
	waitForReplicas(cluster, model.TP("new", 0), "2,1")

	// Two brokers can't hold three replicas.
	out = op.run("reassign --replace-broker 3 --topic wide --yes")
	checkStderr(t, out, clitest.ExitError, "too few brokers")

	// If fewer replicas are acceptable, everything moves except the partition that has no other copy.
	result = op.apply(clitest.ExitFound, "reassign --replace-broker 3 --allow-fewer-replicas")
	checkWritten(t, result)
	checkContains(t, "the outcome", result.Outcome.Text,
		"lone-0 can't be reassigned because there is no live replica to copy from, so an election won't help")
	cluster.Await("broker 3 hosts only lone-0", func(f *frame.Frame) bool { return f.View.Hosts(3) == 1 })
}

// waitForReplicas waits until a partition has the given replicas and the controller is idle.
func waitForReplicas(cluster labCluster, tp model.TopicPartition, want string) {
	cluster.T.Helper()
	cluster.Await(tp.String()+" is on "+want, func(f *frame.Frame) bool {
		return model.JoinIDs(f.View.Assignment(tp).Replicas) == want
	})
	cluster.AwaitSettled()
}
