//go:build real

package zookeeper_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

const kafkaChroot = "/kafka"

// These are steps of the recorded run of a real cluster that realkafka.Golden returns.
const (
	stepHealthy         = 0 // brokers 1 to 3 are up, with the topics orders, clicks and unclean
	stepDeletionBlocked = 2 // broker 2 is dead, and the deletion of orders is waiting for it
)

// A recordedCluster is a real ZooKeeper that holds znodes recorded from a Kafka cluster. No brokers run,
// so the test makes any changes itself. The methods take paths relative to kafkaChroot.
type recordedCluster struct {
	t       *testing.T
	server  *realkafka.ZooKeeper
	conn    *zk.Conn // logged in as kafka:secret; owns the ephemeral znodes
	connect string   // the server's address with kafkaChroot
}

// startRecordedCluster starts a ZooKeeper, and loads a recorded step.
func startRecordedCluster(t *testing.T, jars *realkafka.Jars, step int) *recordedCluster {
	t.Helper()
	server := realkafka.StartZooKeeper(t, jars)
	conn := realkafka.Dial(t, server.Addr)
	if err := conn.AddAuth("digest", []byte("kafka:secret")); err != nil {
		t.Fatal(err)
	}

	tree := realkafka.Golden(t, "3.9.2")[step].Tree
	for _, path := range slices.Sorted(maps.Keys(tree)) { // parents sort before their children
		znode := tree[path]
		var flags int32
		if znode.Ephemeral {
			flags = zk.FlagEphemeral
		}
		fullPath := strings.TrimSuffix(kafkaChroot+path, "/")
		if _, err := conn.Create(fullPath, []byte(znode.Data), flags, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatalf("create %s: %v", fullPath, err)
		}
	}
	return &recordedCluster{t: t, server: server, conn: conn, connect: server.Addr + kafkaChroot}
}

// kstate runs a command against the cluster.
func (c *recordedCluster) kstate(command string) clitest.Output {
	c.t.Helper()
	return kstateAt(c.t, c.connect, command)
}

// kstateAt runs a command with the given value for --zookeeper.
func kstateAt(t *testing.T, zooKeeper, command string) clitest.Output {
	t.Helper()
	return clitest.Kstate(t, append(strings.Fields(command), "--zookeeper", zooKeeper)...)
}

func (c *recordedCluster) create(path, data string) {
	c.t.Helper()
	if _, err := c.conn.Create(kafkaChroot+path, []byte(data), 0, zk.WorldACL(zk.PermAll)); err != nil {
		c.t.Fatalf("create %s: %v", path, err)
	}
}

// set overwrites a znode, and returns the zxid of that transaction.
func (c *recordedCluster) set(path, data string) (zxid uint64) {
	c.t.Helper()
	stat, err := c.conn.Set(kafkaChroot+path, []byte(data), -1)
	if err != nil {
		c.t.Fatalf("set %s: %v", path, err)
	}
	return uint64(stat.Mzxid)
}

func (c *recordedCluster) remove(paths ...string) {
	c.t.Helper()
	for _, path := range paths {
		if err := c.conn.Delete(kafkaChroot+path, -1); err != nil {
			c.t.Fatalf("delete %s: %v", path, err)
		}
	}
}

// requireLogin makes znodes accessible only to kafka:secret.
func (c *recordedCluster) requireLogin(paths ...string) {
	c.t.Helper()
	for _, path := range paths {
		if _, err := c.conn.SetACL(kafkaChroot+path, zk.DigestACL(zk.PermAll, "kafka", "secret"), -1); err != nil {
			c.t.Fatalf("setACL %s: %v", path, err)
		}
	}
}
