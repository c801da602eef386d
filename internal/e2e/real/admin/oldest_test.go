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
	"kstate/model/frame"
)

// Observing, auditing, deleting a topic and electing leaders must work on the oldest Kafka release
// that the README names.
func TestRealOldestSupportedRelease(t *testing.T) {
	const sessionTimeout = 30 * time.Second
	cluster := realkafka.StartCluster(t, realkafka.Require(t, realkafka.OldestVersion), realkafka.Options{
		Brokers:    2,
		BrokerConf: map[string]string{"delete.topic.enable": "true"},
	})
	watcher := realtest.Watch(t, cluster.Connect(), sessionTimeout)
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	kstate := func(args ...string) clitest.Output {
		return clitest.Kstate(t, append(args, "--zookeeper", cluster.Connect())...)
	}

	// Observe and audit a healthy cluster.
	cluster.CreateTopic("clicks", [][]int32{{1, 2}}, nil)
	cluster.CreateTopic("orders", [][]int32{{2, 1}}, nil)
	watcher.Await(clitest.Timeout, "the new topic", ordersState{leader: 2}.matches)
	dashboard := clitest.OpenPane(t, 120, 40, "observe", "--zookeeper", cluster.Connect())
	dashboard.Await(clitest.Timeout, "the dashboard", clitest.ContainsAll("OBSERVE", "epoch"))
	kstate("audit").Check(t, clitest.ExitOK, "", "")

	// Delete a topic.
	kstate("topics", "delete", "clicks", "--yes", "--audit-log", auditLog).Check(t, clitest.ExitOK, "", "")
	checkZnodeAbsent(t, cluster, "/brokers/topics/clicks")

	// Observe and audit a broker failure.
	cluster.KillBroker(2)
	watcher.Await(clitest.Timeout, "the failover", ordersState{leader: 1, underReplicated: true}.matches)
	kstate("audit").Check(t, clitest.ExitFound, "broker 2 is down", "")

	// Bring the broker back, and elect it again.
	cluster.StartBroker(2)
	cluster.WaitBrokers(1, 2)
	watcher.Await(clitest.Timeout, "broker 2 is in sync", ordersState{leader: 1}.matches)
	kstate("elect", "run", "--all", "--yes", "--audit-log", auditLog).Check(t, clitest.ExitOK, "", "")
	watcher.Await(clitest.Timeout, "the preferred leader", ordersState{leader: 2}.matches)
}

// ordersState is an expected state of the partition orders-0.
type ordersState struct {
	leader          int32
	underReplicated bool
}

func (want ordersState) matches(f *frame.Frame) bool {
	if !realtest.Synced(f) {
		return false
	}
	got := f.Cluster().Partition(model.TP("orders", 0))
	return got != nil && got.Leader() == want.leader && got.IsUnderReplicated() == want.underReplicated
}
