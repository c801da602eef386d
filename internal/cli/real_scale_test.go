//go:build real && unix

package cli

import (
	"slices"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// These benchmarks use a real ZooKeeper in place of kstate's own server. They share their clusters and
// measurements with the benchmarks in scale_test.go and small_topics_test.go.

// BenchmarkRealObservingALargeCluster measures what it costs to load and follow a large cluster.
func BenchmarkRealObservingALargeCluster(b *testing.B) {
	served := largeCluster()
	addr := startRealZooKeeper(b, served, clitest.ControllerData())
	for b.Loop() {
		compareObserverWithBareRead(b, addr, served)
	}
}

// BenchmarkRealSmallTopics compares the cost of the same number of partitions in large topics and in
// small ones.
func BenchmarkRealSmallTopics(b *testing.B) {
	large := startRealZooKeeper(b, degradedCluster(b, scaleTopics, scalePartitions), degradedController())
	small := startRealZooKeeper(b, degradedCluster(b, smallTopicCount, smallTopicPartitions), degradedController())
	compareInTurns(b, large, small)
}

// startRealZooKeeper starts a ZooKeeper server, creates the znodes and an ephemeral /controller with
// controllerData, and returns the server's address.
func startRealZooKeeper(b *testing.B, znodes []server.Znode, controllerData []byte) (addr string) {
	zookeeper := realkafka.StartZooKeeper(b, realkafka.Require(b, "3.9.2"))
	conn := realkafka.Dial(b, zookeeper.Addr)
	openACL := zk.WorldACL(zk.PermAll)

	const znodesPerMulti = 1000
	for batch := range slices.Chunk(znodes, znodesPerMulti) {
		var creates []any
		for _, node := range batch {
			creates = append(creates, &zk.CreateRequest{Path: node.Path, Data: node.Data, Acl: openACL})
		}
		if _, err := conn.Multi(creates...); err != nil {
			b.Fatal(err)
		}
	}

	if _, err := conn.Create(znode.ControllerPath, controllerData, zk.FlagEphemeral, openACL); err != nil {
		b.Fatal(err)
	}
	return zookeeper.Addr
}
