package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
)

func TestAMigrationIsExplained(t *testing.T) {
	f := labtest.LoadTree(t, DualWrite)
	f.Config.DualWrite = false
	finalized := filepath.Join(t.TempDir(), "finalized.json")
	out, err := os.Create(finalized)
	if err == nil {
		err = state.Write(out, f)
	}
	if err != nil {
		t.Fatal(err)
	}
	out.Close()
	for _, c := range DuringMigration {
		Kstate(t, append(c.Args, "--tree", DualWrite)...).Check(t, c.Code, c.Out, "")
		Kstate(t, append(c.Args, "--tree", finalized)...).Check(t, exitUnknown, c.Unknown, "KRaft controller 3000 owns the cluster, and kstate did not see it write to ZooKeeper")
	}
}

func TestARollingRestartIsGuardedInDualWrite(t *testing.T) {
	check := func(args ...string) Output {
		return Kstate(t, append([]string{"check", "--tree", DualWrite}, args...)...)
	}
	check("--if-down", "3").Check(t, exitFound, "4 partitions would go offline", "")
	check("--if-down-rack", "a").Check(t, exitUnknown, "", "Name the brokers with --if-down")
}

func TestAnElectionInDualWriteNamesKafkasCommand(t *testing.T) {
	const tool = "kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type preferred"
	for want, scope := range map[string][]string{
		tool + " --all-topic-partitions":                                           {"--all"},
		tool + " --topic orders --partition 1":                                     {"--topic", "orders", "--partition", "1"},
		"for p in $(seq 0 2); do " + tool + " --topic orders --partition $p; done": {"--topic", "orders"},
	} {
		o := Kstate(t, append([]string{"elect", "run", "--strategy", "preferred", "--dry-run", "--tree", DualWrite}, scope...)...)
		if o.Code != exitError || !strings.Contains(o.Out+o.Err, want) {
			t.Errorf("%v: %+v", scope, o)
		}
	}
}

// On a live cluster, kstate sees whether the KRaft controller writes, and an export says so.
func TestAMigrationOfALiveCluster(t *testing.T) {
	t.Parallel()
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, DualWrite))
	Kstate(t, "check", "--zookeeper", addr).Check(t, exitUnknown, "", "What ZooKeeper shows may be old")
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
	for _, c := range DuringMigration[:5] {
		Kstate(t, append(c.Args, "--zookeeper", addr)...).Check(t, c.Code, c.Out, "")
	}
	saved := filepath.Join(t.TempDir(), "tree.json")
	Kstate(t, "export", "--zookeeper", addr, "--out", saved).Check(t, exitOK, "", "")
	Kstate(t, "state", "--tree", saved).Check(t, exitOK, "OfflinePartition", "")
}
