package lab_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
)

// During a migration to KRaft, ZooKeeper is current only while the KRaft controller keeps writing to
// it. On a live cluster, kstate can see whether it does.
func TestZooKeeperIsTrustedOnlyWhileKRaftControllerWrites(t *testing.T) {
	t.Parallel()
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, clitest.DualWrite))

	// Without writes, kstate can't tell what state the cluster is in.
	checkStderr(t, runKstate(t, "check --zookeeper", addr), clitest.ExitUnknown, "What ZooKeeper shows may be old")

	// With writes, it gives definite answers. Five of the shared examples are enough.
	startKRaftWrites(t, store)
	for _, example := range clitest.DualWriteCommands[:5] {
		out := clitest.Kstate(t, append(example.Args, "--zookeeper", addr)...)
		checkStdout(t, out, example.Code, example.Out)
	}

	// An export records that the controller was writing.
	exportFile := tempPath(t, "tree.json")
	checkExit(t, runKstate(t, "export", "--zookeeper", addr, "--out", exportFile), clitest.ExitOK)
	checkStdout(t, runKstate(t, "state --tree", exportFile), clitest.ExitOK, "OfflinePartition")
}

// startKRaftWrites advances the offset in /migration, as a KRaft controller does, until the test ends.
func startKRaftWrites(t *testing.T, store *server.Store) {
	const migration = `{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":3000,` +
		`"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`
	var writing sync.WaitGroup
	t.Cleanup(writing.Wait)
	writing.Go(func() {
		for offset := 1000; ; offset++ {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(100 * time.Millisecond):
			}
			store.Apply(noSession, server.Set("/migration", fmt.Appendf(nil, migration, offset), server.AnyVersion))
		}
	})
}
