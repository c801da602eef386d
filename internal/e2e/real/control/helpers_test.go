//go:build real

package control_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// kstateBrokerID is the id that "kstate control" uses if no broker has it.
const kstateBrokerID = 1000

// startThreeBrokers starts one ZooKeeper server and three brokers of Kafka 3.9.2.
func startThreeBrokers(t *testing.T) *realkafka.Cluster {
	return realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
}

// startProductionCluster starts three ZooKeeper servers, and brokers that require a SASL login.
func startProductionCluster(t *testing.T, brokers int) *realkafka.Cluster {
	jars := realkafka.Require(t, "3.9.2")
	ensemble := realkafka.StartSecured(t, jars, realkafka.Security{Servers: 3})
	servers := strings.TrimSuffix(ensemble.Connect, "/kafka")
	return realkafka.StartCluster(t, jars, realkafka.Options{Brokers: brokers, Login: true, ZooKeeper: servers})
}

// mustSnapshot reads the cluster's current state from ZooKeeper.
func mustSnapshot(t *testing.T, cluster *realkafka.Cluster) realkafka.Step {
	t.Helper()
	snapshot, err := realkafka.Snapshot(cluster.Conn, cluster.Chroot)
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}

// waitForSnapshot waits until the cluster's state in ZooKeeper meets a condition.
func waitForSnapshot(t *testing.T, cluster *realkafka.Cluster, what string, condition func(realkafka.Step) bool) {
	t.Helper()
	wait.For(t, what, func() bool {
		snapshot, err := realkafka.Snapshot(cluster.Conn, cluster.Chroot)
		return err == nil && condition(snapshot)
	})
}

// checkTopicExists checks that ZooKeeper still has a topic.
func checkTopicExists(t *testing.T, cluster *realkafka.Cluster, topic string) {
	t.Helper()
	exists, _, err := cluster.Conn.Exists(cluster.Chroot + znode.TopicPath(topic))
	if err != nil || !exists {
		t.Errorf("topic %s exists: got %v, %v; want true", topic, exists, err)
	}
}

// waitForTopicRemoval waits until a topic, its config and its deletion marker are gone from ZooKeeper.
func waitForTopicRemoval(t *testing.T, cluster *realkafka.Cluster, topic string) {
	t.Helper()
	paths := []string{znode.TopicPath(topic), znode.TopicConfigPath(topic), znode.DeleteTopicPath(topic)}
	var remaining []string
	removed := wait.Within(2*time.Minute, func() bool {
		remaining = nil
		for _, path := range paths {
			if exists, _, err := cluster.Conn.Exists(cluster.Chroot + path); exists || err != nil {
				remaining = append(remaining, path)
			}
		}
		return len(remaining) == 0
	})
	if !removed {
		t.Fatalf("topic %s still has the znodes %v, want none", topic, remaining)
	}
}

// checkPartitionsLedByBrokers checks that every partition has a leader, and that none has a replica
// on kstate.
func checkPartitionsLedByBrokers(t *testing.T, cluster *realkafka.Cluster) {
	t.Helper()
	snapshot := mustSnapshot(t, cluster)
	for name, topic := range snapshot.Topics {
		for number, replicas := range topic.Partitions {
			partition := name + "-" + number
			if slices.Contains(replicas, kstateBrokerID) {
				t.Errorf("%s has replicas %v, want none on kstate", partition, replicas)
			}
			if got := snapshot.Partitions[partition]; got.Leader < 1 {
				t.Errorf("%s has state %+v, want a leader", partition, got)
			}
		}
	}
}

// checkContains checks that got, which is described by what, contains each of the wanted texts.
func checkContains(t *testing.T, what, got string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got:\n%s", what, want, got)
		}
	}
}

// checkLacks checks that got, which is described by what, does not contain the unwanted text.
func checkLacks(t *testing.T, what, got, unwanted string) {
	t.Helper()
	if strings.Contains(got, unwanted) {
		t.Errorf("%s: want no %q, got:\n%s", what, unwanted, got)
	}
}

// mustWriteFile writes a temporary file, and returns its path.
func mustWriteFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// reassignmentJSON returns a request to move a partition, for Kafka's tool or for the znode
// /admin/reassign_partitions.
func reassignmentJSON(tp model.TopicPartition, replicas []int32) string {
	return fmt.Sprintf(`{"version":1,"partitions":[{"topic":%q,"partition":%d,"replicas":[%s]}]}`,
		tp.Topic, tp.Partition, model.JoinIDs(replicas))
}

// mustCreateACLs creates ACLs as the cluster's default client.
func mustCreateACLs(t *testing.T, cluster *realkafka.Cluster, acls *kadm.ACLBuilder) {
	t.Helper()
	results, err := kadm.NewClient(cluster.Client()).CreateACLs(clitest.TimeoutContext(t), acls)
	if err != nil || results[0].Err != nil {
		t.Fatalf("CreateACLs: %+v, %v", results, err)
	}
}

// mustSendSIGTERM signals a process without waiting for it to exit.
func mustSendSIGTERM(t testing.TB, pid int) {
	t.Helper()
	process, err := os.FindProcess(pid)
	if err != nil {
		t.Fatal(err)
	}
	if err := process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
}
