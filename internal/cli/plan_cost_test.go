//go:build unix

package cli

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// BenchmarkPlans compares plans for 100,000 partitions with an audit of the same tree file. It fails if
// a plan costs more audits than its limit.
func BenchmarkPlans(b *testing.B) {
	tests := []struct {
		name              string
		line              string
		brokerIsBack      bool
		maxCPU, maxMemory float64 // in audits
	}{
		{name: "replace a dead broker", line: "reassign --replace-broker 7", maxCPU: 7, maxMemory: 3},
		{name: "elect after a restart", line: "elect run --strategy preferred --all", brokerIsBack: true, maxCPU: 2, maxMemory: 3},
	}
	for _, tt := range tests {
		b.Run(tt.name, func(b *testing.B) {
			tree := writeTree(b, treeAfterDeathOf(7, tt.brokerIsBack))
			var audit, plan commandCost
			for b.Loop() { // only the last iteration is reported
				runChild(b, childJob{Kind: commandJob, Args: []string{"audit", "--tree", tree}}, &audit)
				plan = measureInChild(b, exitOK, append(strings.Fields(tt.line), "--dry-run", "--tree", tree)...)
			}

			cpu := float64(plan.CPUMillis) / float64(audit.CPUMillis)
			memory := float64(plan.PeakMB) / float64(audit.PeakMB)
			reportInPlaceOfOwnCost(b, plan)
			b.ReportMetric(cpu, "cpu/audit")
			b.ReportMetric(memory, "memory/audit")
			b.Logf("audit: %v; plan: %v", audit, plan)
			if cpu > tt.maxCPU || memory > tt.maxMemory {
				b.Errorf("got %.1f times the CPU of an audit and %.1f times its memory, want at most %v and %v",
					cpu, memory, tt.maxCPU, tt.maxMemory)
			}
		})
	}
}

// treeAfterDeathOf returns a large cluster with random replicas, in which one broker has lost its
// leaderships. Either it is still down, or it is back in sync.
func treeAfterDeathOf(dead int32, isBack bool) *state.File {
	const brokers = 30
	r := rand.New(rand.NewPCG(1, 1))
	others := func(ids []int32) []int32 { return model.Without(ids, []int32{dead}) }
	placeRandomly := func(_, _ int) (replicas []int32, leader int32) {
		for _, i := range r.Perm(brokers)[:3] {
			replicas = append(replicas, int32(i+1))
		}
		return replicas, others(replicas)[0]
	}
	znodes := clitest.ClusterZnodes(brokers, scaleTopics, scalePartitions, placeRandomly)
	znodes = append(znodes, server.Znode{Path: znode.ControllerPath, Data: clitest.ControllerData()})
	if isBack {
		return treeOf(znodes)
	}

	for i, z := range znodes {
		if znode.ParsePath(z.Path).Kind != znode.PartitionStateKind {
			continue
		}
		if leadership, _, _ := znode.DecodePartitionState(z.Path, z.Data); slices.Contains(leadership.ISR, dead) {
			leadership.ISR = others(leadership.ISR)
			znodes[i].Data = znode.EncodePartitionState(leadership)
		}
	}
	return treeOf(withoutBroker(znodes, dead))
}
