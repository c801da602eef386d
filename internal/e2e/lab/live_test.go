package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/model/znode"
)

// These tests cover reading a cluster from ZooKeeper. clitest.Serve and serveTree load a tree file, a
// saved copy of a cluster's znodes, into a new server.

func TestLiveStateMatchesTreeFileAndExport(t *testing.T) {
	t.Parallel()
	names := []string{"04-delete-decommissioned-broker.json", "45-wide-cluster-counts.json", "62-state-znode-unparsable.json"}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			tree := clitest.LoadReport(t, name)
			addr := clitest.Serve(t, tree)

			live := runKstate(t, "state --json --zookeeper", addr)
			checkStdout(t, live, clitest.ExitOK, `{"mode": "observe", "source": "`+addr+`"`)
			clitest.CheckSameState(t, runKstateWithInput(t, encodeTree(t, tree), "state --json --tree -"), live)

			exportFile := tempPath(t, "tree.json")
			checkStderr(t, runKstate(t, "export", "--zookeeper", addr, "--out", exportFile), clitest.ExitOK, "znodes written")
			clitest.CheckSameState(t, live, runKstate(t, "state --json --tree", exportFile))
		})
	}
}

func TestLiveFailoverMatchesTreeFile(t *testing.T) {
	saved := runKstate(t, "failover --tree", clitest.TreeFile(t, offlinePartitionTree))
	live := runKstate(t, "failover --zookeeper", serveTree(t, offlinePartitionTree))

	checkExit(t, saved, clitest.ExitOK)
	checkExit(t, live, clitest.ExitOK)
	if live.Out != saved.Out {
		t.Errorf("got this for the live cluster:\n%s\nwant the same as for its file:\n%s", live.Out, saved.Out)
	}
}

func TestWhyExplainsOfflinePartitionOfLiveCluster(t *testing.T) {
	t.Parallel()
	out := runKstate(t, "why partition payments-0 --json --zookeeper", serveTree(t, offlinePartitionTree))

	checkStdout(t, out, clitest.ExitFound, `"why": [
  "leader-not-live",
  "no-live-isr-member",
  "unclean-election-disabled"
 ]`)
}

func TestCommandsUseChroot(t *testing.T) {
	addr := clitest.Serve(t, loadTreeUnderChroot(t, offlinePartitionTree, "/a/b"))

	out := runKstate(t, "topics list --zookeeper", addr+"/a/b")
	checkStdout(t, out, clitest.ExitOK, "payments\n")

	// An export has the full paths.
	out = runKstate(t, "export --out - --zookeeper", addr+"/a/b")
	checkStdout(t, out, clitest.ExitOK, `"path":"/a/b/brokers/topics/payments"`)

	// Given the wrong chroot, kstate finds the right one.
	out = runKstate(t, "state --zookeeper", addr+"/a")
	checkStderr(t, out, clitest.ExitError, "there is one under /a/b")
}

// This server has an empty cluster at its root, and the real one under a chroot.
func TestEmptyClusterPointsToOtherChroots(t *testing.T) {
	addr := clitest.Serve(t, clitest.LoadReport(t, "74-wrong-chroot.json"))
	checkStderr(t, runKstate(t, "state --zookeeper", addr), clitest.ExitError, "there are Kafka trees under /")
}

func TestReadingProtectedZnodes(t *testing.T) {
	const protected = "/brokers/topics/old-events/partitions/0"
	tree := clitest.LoadReport(t, "04-delete-decommissioned-broker.json")
	protectZnodes(tree, protected)
	addr := clitest.Serve(t, tree)

	t.Run("without a login", func(t *testing.T) {
		out := runKstate(t, "state --json --zookeeper", addr)
		checkStdout(t, out, clitest.ExitOK, `"topic": "old-events", "partition": 0, "state": "`)
		checkContains(t, "stderr", out.Err, "kstate: znode "+protected)
	})
	t.Run("login on the command line", func(t *testing.T) {
		out := runKstate(t, "state --json --zookeeper-digest kafka:secret --zookeeper", addr)
		checkStdout(t, out, clitest.ExitOK, `"topic": "old-events", "partition": 0, "state": "OnlinePartition"`)
	})
	t.Run("login in a file", func(t *testing.T) {
		digestFile := writeTempFile(t, "digest", "kafka:secret\n")
		out := runKstate(t, "topics describe old-events", "--zookeeper", addr, "--zookeeper-digest", "@"+digestFile)
		checkStdout(t, out, clitest.ExitOK, "State: OnlinePartition")
	})
	t.Run("nothing is readable", func(t *testing.T) {
		protectZnodes(tree, "/")
		checkStderr(t, runKstate(t, "state --zookeeper", clitest.Serve(t, tree)), clitest.ExitUnknown, "NOAUTH")
	})
}

// loadTreeUnderChroot reads a tree file and moves its znodes under a chroot.
func loadTreeUnderChroot(t *testing.T, name, chroot string) *state.File {
	tree := loadTree(t, name)
	for i, node := range tree.Znodes {
		tree.Znodes[i].Path = znode.JoinChroot(chroot, node.Path)
	}
	return tree
}

// protectZnodes marks the znodes with a path prefix so that clitest.Serve lets only kafka:secret read them.
func protectZnodes(tree *state.File, prefix string) {
	for i, node := range tree.Znodes {
		if strings.HasPrefix(node.Path, prefix) {
			tree.Znodes[i].Error = "NoAuth"
		}
	}
}
