//go:build unix

package cli

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// BenchmarkBalance compares planning a leader balance with an audit. It should take at most twice as
// long, which the metric balance/audit shows.
func BenchmarkBalance(b *testing.B) {
	tree := unbalancedTree()
	sources := map[string]string{"--tree": writeTree(b, tree), "--zookeeper": clitest.Serve(b, tree)}
	for flag, value := range sources {
		b.Run(flag, func(b *testing.B) {
			var audit, balance commandTimer
			for b.Loop() {
				audit.run(b, "uneven", "audit --zookeeper-only", flag, value)
				balance.run(b, "No data will be copied", "elect balance --dry-run --zookeeper-only", flag, value)
			}

			b.ReportMetric(float64(balance.wall)/float64(audit.wall), "balance/audit")
			b.ReportMetric(audit.cpu.Seconds()/float64(b.N), "cpu-s/audit")
			b.ReportMetric(balance.cpu.Seconds()/float64(b.N), "cpu-s/balance")
		})
	}
}

// unbalancedTree returns a large cluster with random replicas. The lowest broker ID leads each
// partition, so many leaders must change.
func unbalancedTree() *state.File {
	const brokers = 30
	r := rand.New(rand.NewPCG(1, 1))
	placeRandomly := func(_, _ int) (replicas []int32, leader int32) {
		for _, i := range r.Perm(brokers)[:3] {
			replicas = append(replicas, int32(i+1))
		}
		slices.Sort(replicas)
		return replicas, replicas[0]
	}
	znodes := clitest.ClusterZnodes(brokers, scaleTopics, scalePartitions, placeRandomly)
	return treeOf(append(znodes, server.Znode{Path: znode.ControllerPath, Data: clitest.ControllerData()}))
}

// A commandTimer adds up the time that commands take.
type commandTimer struct{ wall, cpu time.Duration }

// run times a command, which must succeed and print wantStdout.
func (c *commandTimer) run(b *testing.B, wantStdout, line string, extraArgs ...string) {
	start := time.Now()
	cpuBefore := cpuTime()
	runKstate(b, line, extraArgs...).wantExit(exitOK).wantInStdout(wantStdout)
	c.wall += time.Since(start)
	c.cpu += cpuTime() - cpuBefore
	if b.Failed() {
		b.FailNow() // the time of a failed command means nothing
	}
}
