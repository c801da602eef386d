package lab_test

import (
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/model/znode"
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

// ZooKeeper's copy shows a hung broker in the ISRs until the KRaft controller has fenced it.
func TestDualWriteGivesNoAllClearBesideHungBroker(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{
		Brokers: 3,
		Topics:  []command.CreateTopic{{Topic: "orders", Assignment: [][]int32{{1, 2, 3}}}},
	})
	l.AwaitOnline(1, 3)
	settled := l.AwaitSettled()
	endpoint := settled.View.Broker(1).Endpoints[0]
	bootstrap := net.JoinHostPort(endpoint.Host, fmt.Sprint(endpoint.Port))

	zooKeeper := serveAsDualWrite(t, l)
	run := func(line string) clitest.Output {
		return runKstate(t, line+" --override min.insync.replicas=2 --zookeeper", zooKeeper)
	}
	ask := func(line string) clitest.Output { return run(line + " --bootstrap-server " + bootstrap) }
	checkStdout(t, ask("check"), clitest.ExitOK, "tests only that the brokers respond")

	l.Do(command.SetBehavior{Broker: 3, Behavior: command.Frozen})
	const hung = "broker 3 is not responding"
	checkStdout(t, ask("check"), clitest.ExitFound, hung)
	checkStdout(t, ask("audit"), clitest.ExitFound, hung, "kstate migrate status")
	checkStdout(t, ask("check --if-down 2"), clitest.ExitFound, "do not stop broker 2", hung)
	checkStdout(t, ask("check --if-down 3"), clitest.ExitOK, "safe to stop broker 3")

	// Without an address, the znodes decide. One that leads nowhere is a doubt.
	checkStdout(t, run("check"), clitest.ExitOK, "brokers are not queried while KRaft is the controller")
	unreachable := run("check --if-down 2 --bootstrap-server " + system.ClosedAddress(t))
	checkStderr(t, unreachable, clitest.ExitUnknown, "could not be queried")
}

// serveAsDualWrite starts a second ZooKeeper, in which all the lab's brokers seem to be in KRaft mode.
func serveAsDualWrite(t *testing.T, l *labtest.Lab) (addr string) {
	file := tempPath(t, "tree.json")
	checkExit(t, runKstate(t, "export --zookeeper-only --zookeeper", l.Cluster().Addr(), "--out", file), clitest.ExitOK)
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, file))

	const controller = `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":1}`
	for _, id := range []int32{1, 2, 3} {
		store.Apply(noSession, server.Delete(znode.BrokerIDPath(id), server.AnyVersion))
	}
	store.Apply(noSession, server.Delete(znode.ControllerPath, server.AnyVersion))
	store.Apply(noSession, server.Create(znode.ControllerPath, []byte(controller), 0))
	store.Apply(noSession, server.Create(znode.MigrationPath, migrationZnodeAt(1), 0))
	startKRaftWrites(t, store)
	return addr
}

// startKRaftWrites advances the offset in /migration, as a KRaft controller does, until the test ends.
func startKRaftWrites(t *testing.T, store *server.Store) {
	var writing sync.WaitGroup
	t.Cleanup(writing.Wait)
	writing.Go(func() {
		for offset := 1000; ; offset++ {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(100 * time.Millisecond):
			}
			store.Apply(noSession, server.Set("/migration", migrationZnodeAt(offset), server.AnyVersion))
		}
	})
}

func migrationZnodeAt(offset int) []byte {
	const migration = `{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":3000,` +
		`"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`
	return fmt.Appendf(nil, migration, offset)
}
