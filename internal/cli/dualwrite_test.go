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

const dualWrite = "testdata/trees/dual-write.json"

// Two of three brokers have died, all in KRaft mode. While the KRaft controller writes to
// ZooKeeper, kstate knows what that means, and otherwise it knows nothing.
var duringMigration = []struct {
	args         []string
	code         int
	out, unknown string
}{
	{[]string{"state"}, exitOK, "OfflinePartition                  1\n", "  unknown  5\n"},
	{[]string{"topics", "describe", "--unavailable-partitions"}, exitOK, "\tTopic: audit\tPartition: 0\tLeader: none\tReplicas: 1,2\tIsr: 1\tState: OfflinePartition (it has no leader)\n", ""},
	{[]string{"check"}, exitFound, "audit-0 is offline: it has no leader, and only broker 1 could lead it without losing records; 4 partitions are under-replicated\n", ""},
	{[]string{"audit"}, exitFound, "info     a migration to KRaft is under way", "error    the KRaft controller 3000 owns the cluster"},
	{[]string{"why", "partition", "audit-0"}, exitFound, "audit-0 is offline: it has no leader", "It is not known whether audit-0 is online"},
	{[]string{"why", "partition", "orders-0"}, exitOK, "orders-0 is online, led by broker 3, but it has only 1 of 3 replicas in sync", "It is not known whether orders-0 is online"},
	{[]string{"why", "replica", "orders-0@1"}, exitFound, "The replica of orders-0 on broker 1 is not in sync", "It is not known how the replica of orders-0 on broker 1 is"},
	{[]string{"why", "topic", "audit"}, exitFound, "audit-0 is offline", "It is not known how audit is"},
	{[]string{"why", "broker", "3"}, exitOK, "Broker 3 is up, in KRaft mode.", "It is not known whether broker 3 is up"},
	{[]string{"why", "broker", "1"}, exitUnknown, "It is not known whether broker 1 is up", "It is not known whether broker 1 is up"},
	{[]string{"why", "leadership"}, exitFound, "  1       unknown  0 ", "It is not known who leads"},
}

func TestAMigrationIsExplained(t *testing.T) {
	f := labtest.LoadTree(t, dualWrite)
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
	for _, c := range duringMigration {
		Kstate(t, append(c.args, "--tree", dualWrite)...).Check(t, c.code, c.out, "")
		Kstate(t, append(c.args, "--tree", finalized)...).Check(t, exitUnknown, c.unknown, "KRaft controller 3000 owns the cluster, and kstate did not see it write to ZooKeeper")
	}
}

func TestARollingRestartIsGuardedInDualWrite(t *testing.T) {
	check := func(args ...string) Output {
		return Kstate(t, append([]string{"check", "--tree", dualWrite}, args...)...)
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
		o := Kstate(t, append([]string{"elect", "run", "--strategy", "preferred", "--dry-run", "--tree", dualWrite}, scope...)...)
		if o.Code != exitError || !strings.Contains(o.Out+o.Err, want) {
			t.Errorf("%v: %+v", scope, o)
		}
	}
}

// On a live cluster, kstate sees whether the KRaft controller writes, and an export says so.
func TestAMigrationOfALiveCluster(t *testing.T) {
	t.Parallel()
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, dualWrite))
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
	for _, c := range duringMigration[:5] {
		Kstate(t, append(c.args, "--zookeeper", addr)...).Check(t, c.code, c.out, "")
	}
	saved := filepath.Join(t.TempDir(), "tree.json")
	Kstate(t, "export", "--zookeeper", addr, "--out", saved).Check(t, exitOK, "", "")
	Kstate(t, "state", "--tree", saved).Check(t, exitOK, "OfflinePartition", "")
}
