//go:build unix

package cli

import (
	"bytes"
	"encoding/binary"
	"os"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Some commands predict a result by running a controller on a copy of the cluster. This file measures
// what that costs.

var simulatingCommands = []struct {
	name, line string
	wantStdout string

	// The allocation budget for each partition, in addition to what kstate check needs.
	maxObjects, maxBytes int
}{
	{name: "if-down", line: "check --if-down 7", maxObjects: 12, maxBytes: 1600, wantStdout: "safe to stop"},
	{name: "preview", line: "elect preview --all", maxObjects: 22, maxBytes: 4500, wantStdout: "cannot change"},
	{
		name: "preview-topic", line: "elect preview --topic orders-of-the-day-0000", maxObjects: 3, maxBytes: 500,
		wantStdout: "cannot change",
	},
	{
		name: "failover", line: "failover", maxObjects: 16, maxBytes: 2400,
		wantStdout: "a new controller would start",
	},
}

func TestSimulatingCommandsStayWithinAllocationBudget(t *testing.T) {
	const topics = 30
	const partitions = topics * scalePartitions
	tree := writeSettledTree(t, topics, scalePartitions)
	baseObjects, baseBytes := cost.Allocations(func() { mustRunOnTree(t, tree, "check", "is down") })

	for _, command := range simulatingCommands {
		objects, size := cost.Allocations(func() { mustRunOnTree(t, tree, command.line, command.wantStdout) })

		if got := (objects - baseObjects) / partitions; got > command.maxObjects {
			t.Errorf("%s: got %d objects per partition, want at most %d", command.line, got, command.maxObjects)
		}
		if got := (size - baseBytes) / partitions; got > command.maxBytes {
			t.Errorf("%s: got %d bytes per partition, want at most %d", command.line, got, command.maxBytes)
		}
	}
}

// BenchmarkCopies runs the simulating commands on 100,000 partitions. Its "state" case shows the cost
// of reading the file. It also measures the preview of a broker's stop, whose cost grows with that
// broker's replicas.
func BenchmarkCopies(b *testing.B) {
	measure := func(name, tree, line, wantStdout string) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			began := cpuTime()
			for b.Loop() {
				mustRunOnTree(b, tree, line, wantStdout)
			}
			b.ReportMetric((cpuTime()-began).Seconds()/float64(b.N), "cpu-s/op")
		})
	}

	file := writeSettledTree(b, scaleTopics, scalePartitions)
	measure("state", file, "state", "partitions")
	measure("audit", file, "audit", "start broker 2")
	for _, command := range simulatingCommands {
		measure(command.name, file, command.line, command.wantStdout)
	}
	measureStopPreviews(b, file)

	smallTopicsFile := writeSettledTree(b, smallTopics, smallPartitions)
	measure("audit-small-topics", smallTopicsFile, "audit", "start broker 2")
}

// measureStopPreviews measures the dashboard's preview of stopping broker 1. That broker is the
// controller, so it costs the most.
func measureStopPreviews(b *testing.B, file string) {
	data, err := os.ReadFile(file)
	if err != nil {
		b.Fatal(err)
	}
	snap, err := state.ReadSnapshot(bytes.NewReader(data))
	if err != nil {
		b.Fatal(err)
	}
	var monitor audit.Monitor
	frame := &model.Frame{Mode: model.ObserveMode}
	monitor.Check(snap, frame)

	scope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}
	for _, strategy := range []model.Strategy{model.OfflineStrategy, model.ControlledShutdownStrategy} {
		request := model.PreviewElection{Strategy: strategy, Scope: scope, Stops: true}
		b.Run("what-if-"+strategy.String(), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				preview := monitor.Fork().PreviewStop(request, frame)
				if preview.Total == 0 {
					b.Fatalf("got an empty preview: %+v", preview.Stop)
				}
			}
		})
	}
}

// writeSettledTree writes a cluster of 30 brokers whose controller has already handled the death of
// broker 2, and returns the file's path.
func writeSettledTree(t testing.TB, topics, partitions int) string {
	const brokers, dead = 30, 2
	znodes := clitest.ClusterZnodes(brokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		return threeConsecutiveBrokers(int32(topic+partition), brokers), 0 // removeFromISRs sets the leader
	})
	removeFromISRs(znodes, []int32{dead})

	// Give each topic its own ID.
	for i, z := range znodes {
		if model.ParsePath(z.Path).Kind == model.TopicZnode {
			topic, _, _ := model.DecodeTopic(z.Path, z.Data)
			binary.BigEndian.PutUint64(topic.ID[:], uint64(i))
			znodes[i].Data = model.EncodeTopic(topic)
		}
	}

	znodes = append(znodes, server.Znode{Path: model.ControllerPath, Data: clitest.ControllerData()})
	return writeTree(t, treeOf(withoutBroker(znodes, dead)))
}

// mustRunOnTree runs a command, and checks its output so that a failure isn't measured by mistake.
func mustRunOnTree(t testing.TB, tree, line, wantStdout string) {
	t.Helper()
	got := runKstate(t, line+" --tree", tree)
	if !strings.Contains(got.stdout, wantStdout) {
		got.errorf("want %q in stdout", wantStdout)
		t.FailNow()
	}
}
