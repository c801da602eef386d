//go:build real

package admin_test

import (
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// The README names a range of releases. This runs the main uses on its lower end.
func TestRealOldestOfTheReleases(t *testing.T) {
	zooKeeper := realkafka.StartZooKeeper(t, realkafka.Require(t, realkafka.Versions[0]))
	c := realkafka.StartCluster(t, realkafka.Require(t, realkafka.Oldest), realkafka.Options{
		Brokers: 2, ZooKeeper: zooKeeper.Addr, BrokerConf: map[string]string{"delete.topic.enable": "true"}})
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	ask := func(args ...string) clitest.Output {
		return clitest.Kstate(t, append(args, "--zookeeper", c.Connect())...)
	}
	change := func(args ...string) clitest.Output { return ask(append(args, "--yes", "--audit-log", auditLog)...) }
	observer := realtest.Watch(t, c.Connect(), 30*time.Second)
	awaitOrders := func(what string, leader int32, underReplicated bool) {
		t.Helper()
		observer.Await(clitest.Timeout, what, func(f *model.Frame) bool {
			if !realtest.Synced(f) {
				return false
			}
			p := f.Cluster().Partition(model.TP("orders", 0))
			return p != nil && p.Leader() == leader && p.IsUnderReplicated() == underReplicated
		})
	}

	c.CreateTopic("clicks", [][]int32{{1, 2}}, nil)
	c.CreateTopic("orders", [][]int32{{2, 1}}, nil)
	awaitOrders("the new topic", 2, false)
	clitest.OpenPane(t, 120, 40, "observe", "--zookeeper", c.Connect()).Await(clitest.Timeout, "the dashboard", clitest.Holding("OBSERVE", "epoch"))
	ask("audit").Check(t, clitest.ExitOK, "", "")

	change("topics", "delete", "clicks").Check(t, clitest.ExitOK, "", "")
	if exists, _, err := c.Conn.Exists(c.Chroot + "/brokers/topics/clicks"); exists || err != nil {
		t.Errorf("clicks is not deleted: %v", err)
	}

	c.KillBroker(2)
	awaitOrders("the failover", 1, true)
	ask("audit").Check(t, clitest.ExitFound, "broker 2 is down", "")

	c.StartBroker(2)
	c.WaitBrokers(1, 2)
	awaitOrders("broker 2 is in sync", 1, false)
	change("elect", "run", "--all").Check(t, clitest.ExitOK, "", "")
	awaitOrders("the preferred leader", 2, false)
}
