//go:build real && unix

package cli

import (
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/zk/server"
	"kstate/model"
)

// BenchmarkObservingALargeCluster with a real ZooKeeper.
func BenchmarkRealObservingALargeCluster(b *testing.B) {
	addr := serveReal(b, largeCluster(), clitest.RoleHolder())
	for b.Loop() {
		observeLarge(b, addr)
	}
}

// BenchmarkSmallTopics with a real ZooKeeper.
func BenchmarkRealSmallTopics(b *testing.B) {
	large := serveReal(b, degradedCluster(b, scaleTopics, scalePartitions), degradedController())
	small := serveReal(b, degradedCluster(b, smallTopics, smallPartitions), degradedController())
	compareInTurns(b, large, small)
}

// serveReal starts a real ZooKeeper with these znodes, and with that data in /controller.
func serveReal(b *testing.B, znodes []server.Znode, controller []byte) (addr string) {
	z := realkafka.StartZooKeeper(b, realkafka.Require(b, "3.9.2"))
	conn := realkafka.Dial(b, z.Addr)
	var ops []any
	for i := range znodes {
		ops = append(ops, &zk.CreateRequest{Path: znodes[i].Path, Data: znodes[i].Data, Acl: zk.WorldACL(zk.PermAll)})
		if len(ops) == 1000 || i == len(znodes)-1 {
			if _, err := conn.Multi(ops...); err != nil {
				b.Fatal(err)
			}
			ops = nil
		}
	}
	if _, err := conn.Create(model.ControllerPath, controller, zk.FlagEphemeral, zk.WorldACL(zk.PermAll)); err != nil {
		b.Fatal(err)
	}
	return z.Addr
}
