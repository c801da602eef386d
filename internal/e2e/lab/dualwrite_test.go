package lab_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
)

// On a live cluster, kstate sees whether the KRaft controller writes, and an export says so.
func TestAMigrationOfALiveCluster(t *testing.T) {
	t.Parallel()
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, clitest.DualWrite))
	clitest.Kstate(t, "check", "--zookeeper", addr).Check(t, clitest.ExitUnknown, "", "What ZooKeeper shows may be old")
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for offset := 1000; ; offset++ {
			select {
			case <-stop:
				return
			case <-time.After(100 * time.Millisecond):
			}
			data := fmt.Sprintf(`{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":3000,"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`, offset)
			store.Apply(0, server.Set("/migration", []byte(data), -1))
		}
	}()
	defer func() { close(stop); <-stopped }()
	for _, c := range clitest.DuringMigration[:5] {
		clitest.Kstate(t, append(c.Args, "--zookeeper", addr)...).Check(t, c.Code, c.Out, "")
	}
	saved := filepath.Join(t.TempDir(), "tree.json")
	clitest.Kstate(t, "export", "--zookeeper", addr, "--out", saved).Check(t, clitest.ExitOK, "", "")
	clitest.Kstate(t, "state", "--tree", saved).Check(t, clitest.ExitOK, "OfflinePartition", "")
}
