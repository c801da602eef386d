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
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// Some commands predict a result by simulating a controller on a copy of the cluster. This file measures
// what that costs. Its clusters have 30 brokers, of which broker 2 is down.

// A measuredCommand is a command line to run on a tree file.
type measuredCommand struct {
	name       string // of its sub-benchmark
	line       string
	wantStdout string // shows that it has done its work

	// The allocation budget for each partition, in addition to what kstate check needs.
	// Only simulatingCommands have one.
	maxObjects, maxBytes int
}

var simulatingCommands = []measuredCommand{
	{
		name: "if-down", line: "check --if-down 7 --override min.insync.replicas=2", wantStdout: "safe to stop",
		maxObjects: 12, maxBytes: 1600,
	},
	{
		name: "preview", line: "elect preview --all", wantStdout: "cannot change",
		maxObjects: 22, maxBytes: 4500,
	},
	{
		name: "preview-topic", line: "elect preview --topic orders-of-the-day-0000", wantStdout: "cannot change",
		maxObjects: 3, maxBytes: 500,
	},
	{
		name: "failover", line: "failover", wantStdout: "a new controller would start",
		maxObjects: 16, maxBytes: 2400,
	},
}

func TestSimulatingCommandsStayWithinAllocationBudget(t *testing.T) {
	const topics, partitionsPerTopic = 30, 100
	const partitions = topics * partitionsPerTopic
	tree := writeTreeWithBroker2Down(t, topics, partitionsPerTopic)
	baseline := measuredCommand{line: "check", wantStdout: "is down"}
	baseObjects, baseBytes := cost.Allocations(func() { mustRunOnTree(t, tree, baseline) })

	for _, cmd := range simulatingCommands {
		objects, size := cost.Allocations(func() { mustRunOnTree(t, tree, cmd) })

		if got := (objects - baseObjects) / partitions; got > cmd.maxObjects {
			t.Errorf("%s: got %d objects per partition, want at most %d", cmd.line, got, cmd.maxObjects)
		}
		if got := (size - baseBytes) / partitions; got > cmd.maxBytes {
			t.Errorf("%s: got %d bytes per partition, want at most %d", cmd.line, got, cmd.maxBytes)
		}
	}
}

// BenchmarkCopies measures simulatingCommands, which each copy the cluster, with 100,000 partitions.
// For comparison, its "state" case shows the cost of merely reading the file.
func BenchmarkCopies(b *testing.B) {
	tree := writeTreeWithBroker2Down(b, 1000, 100)
	benchmarkOnTree(b, tree, measuredCommand{name: "state", line: "state", wantStdout: "partitions"})
	for _, cmd := range simulatingCommands {
		benchmarkOnTree(b, tree, cmd)
	}
}

// BenchmarkAuditOfTreeFile audits 100,000 partitions, in large topics and in small ones. An audit tests
// its remedies on a copy.
func BenchmarkAuditOfTreeFile(b *testing.B) {
	const wantRemedy = "start broker 2"
	largeTopics := writeTreeWithBroker2Down(b, 1000, 100)
	benchmarkOnTree(b, largeTopics, measuredCommand{name: "audit", line: "audit", wantStdout: wantRemedy})

	smallTopics := writeTreeWithBroker2Down(b, 50_000, 2)
	benchmarkOnTree(b, smallTopics, measuredCommand{name: "audit-small-topics", line: "audit", wantStdout: wantRemedy})
}

func benchmarkOnTree(b *testing.B, tree string, cmd measuredCommand) {
	b.Run(cmd.name, func(b *testing.B) {
		b.ReportAllocs()
		cpuBefore := cpuTime()
		for b.Loop() {
			mustRunOnTree(b, tree, cmd)
		}
		b.ReportMetric((cpuTime()-cpuBefore).Seconds()/float64(b.N), "cpu-s/op")
	})
}

// BenchmarkStopPreview measures the dashboard's preview of stopping broker 1, with 100,000 partitions.
// The cost grows with the broker's replicas. Broker 1 is also the controller, so it costs the most.
func BenchmarkStopPreview(b *testing.B) {
	file := writeTreeWithBroker2Down(b, 1000, 100)
	data, err := os.ReadFile(file)
	if err != nil {
		b.Fatal(err)
	}
	snap, err := state.ReadSnapshot(bytes.NewReader(data))
	if err != nil {
		b.Fatal(err)
	}

	// A preview works on the cluster that the monitor has last checked, so give it one.
	var monitor audit.Monitor
	f := &frame.Frame{Mode: frame.ObserveMode}
	monitor.Check(snap, f)

	scope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: 1}}
	for _, strategy := range []model.Strategy{model.OfflineStrategy, model.ControlledShutdownStrategy} {
		request := command.PreviewElection{Strategy: strategy, Scope: scope, Stops: true}
		b.Run("what-if-"+strategy.String(), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				preview := monitor.Fork().PreviewStop(request, f)
				if preview.Total == 0 {
					b.Fatalf("got an empty preview: %+v", preview.Stop)
				}
			}
		})
	}
}

// writeTreeWithBroker2Down writes a tree file and returns its path. The controller, broker 1, has already
// removed broker 2 from the ISRs and moved its leaderships.
func writeTreeWithBroker2Down(t testing.TB, topics, partitionsPerTopic int) string {
	const brokers, dead = 30, 2
	roundRobin := func(topic, partition int) (replicas []int32, leader int32) {
		replicas = threeConsecutiveBrokers(int32(topic+partition), brokers)
		return replicas, replicas[0]
	}
	znodes := clitest.ClusterZnodes(brokers, topics, partitionsPerTopic, roundRobin)
	giveTopicsDistinctIDs(znodes)
	znodes = append(znodes, server.Znode{Path: znode.ControllerPath, Data: clitest.ControllerData()})

	znodes = withoutBroker(znodes, dead)
	removeFromISRs(znodes, []int32{dead})
	return writeTree(t, treeOf(znodes))
}

// giveTopicsDistinctIDs adds the topic IDs that ClusterZnodes leaves out. Otherwise a simulated controller
// would start by assigning them, and that would be measured too.
func giveTopicsDistinctIDs(znodes []server.Znode) {
	for i, z := range znodes {
		if znode.ParsePath(z.Path).Kind == znode.TopicKind {
			topic, _, _ := znode.DecodeTopic(z.Path, z.Data)
			binary.BigEndian.PutUint64(topic.ID[:], uint64(i))
			znodes[i].Data = znode.EncodeTopic(topic)
		}
	}
}

// mustRunOnTree runs a command, and checks its output so that a failure isn't measured by mistake.
func mustRunOnTree(t testing.TB, tree string, cmd measuredCommand) {
	t.Helper()
	got := runKstate(t, cmd.line+" --tree", tree)
	if !strings.Contains(got.stdout, cmd.wantStdout) {
		got.errorf("want %q in stdout", cmd.wantStdout)
		t.FailNow()
	}
}
