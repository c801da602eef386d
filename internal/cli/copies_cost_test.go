//go:build unix

package cli

import (
	"bytes"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
)

// writeSettledTree writes a cluster of 30 brokers whose controller has dealt with the death of broker 2, and returns
// the file's name.
func writeSettledTree(t testing.TB, topics, partitions int) string {
	const brokers, dead = 30, 2
	f := &state.File{Config: state.DefaultConfig()}
	znodes := clitest.ClusterWith(brokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		at := int32(topic + partition)
		return []int32{at%brokers + 1, (at+1)%brokers + 1, (at+2)%brokers + 1}, 0
	})
	for i, z := range append(znodes, server.Znode{Path: model.ControllerPath, Data: clitest.RoleHolder()}) {
		switch model.ParsePath(z.Path).Kind {
		case model.TopicZnode:
			a, _, _ := model.DecodeTopic(z.Path, z.Data)
			binary.BigEndian.PutUint64(a.ID[:], uint64(i))
			z.Data = model.EncodeTopic(a)
		case model.PartitionStateZnode:
			l, _, _ := model.DecodePartitionState(z.Path, z.Data)
			l.ISR = model.Without(l.ISR, []int32{dead})
			l.Leader = l.ISR[0]
			z.Data = model.EncodePartitionState(l)
		}
		if z.Path != model.BrokerIDPath(dead) {
			f.Znodes = append(f.Znodes, state.Znode{Path: z.Path, Data: z.Data, Ephemeral: z.Path == model.ControllerPath || strings.HasPrefix(z.Path, model.BrokerIDsPath+"/")})
		}
	}
	name := filepath.Join(t.TempDir(), "tree.json")
	if err := writeFile(name, func(w io.Writer) error { return state.Write(w, f) }); err != nil {
		t.Fatal(err)
	}
	return name
}

// simulatingCommands are the commands that run a controller on a copy.
var simulatingCommands = []struct {
	name, line, says string
	objects, bytes   int // that it may allocate for each partition, besides what kstate check does
}{
	{"if-down", "check --if-down 7", "safe to stop", 12, 1600},
	{"preview", "elect preview --all", "cannot change", 22, 4500},
	{"preview-topic", "elect preview --topic orders-of-the-day-0000", "cannot change", 3, 500},
	{"failover", "failover", "a new controller would start", 16, 2400},
}

func mustRunOnTree(t testing.TB, file, line, says string) {
	t.Helper()
	if o := clitest.Kstate(t, append(strings.Fields(line), "--tree", file)...); !strings.Contains(o.Out, says) {
		t.Fatalf("%s: %+v", line, o)
	}
}

func TestSimulatingCommandsStayWithinAllocationBudget(t *testing.T) {
	const topics, partitions = 30, 30 * scalePartitions
	file := writeSettledTree(t, topics, scalePartitions)
	readObjects, readBytes := cost.Allocations(func() { mustRunOnTree(t, file, "check", "is down") })
	for _, c := range simulatingCommands {
		objects, bytes := cost.Allocations(func() { mustRunOnTree(t, file, c.line, c.says) })
		if objects, bytes = (objects-readObjects)/partitions, (bytes-readBytes)/partitions; objects > c.objects || bytes > c.bytes {
			t.Errorf("%s: %d objects and %d bytes for each partition", c.line, objects, bytes)
		}
	}
}

// BenchmarkCopies has 100,000 partitions. Reading them from the file costs what kstate state does.
func BenchmarkCopies(b *testing.B) {
	measure := func(name, file, line, says string) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			began := cpuTime()
			for b.Loop() {
				mustRunOnTree(b, file, line, says)
			}
			b.ReportMetric((cpuTime()-began).Seconds()/float64(b.N), "cpu-s/op")
		})
	}
	file := writeSettledTree(b, scaleTopics, scalePartitions)
	measure("state", file, "state", "partitions")
	measure("audit", file, "audit", "start broker 2")
	for _, c := range simulatingCommands {
		measure(c.name, file, c.line, c.says)
	}
	measureStopPreviews(b, file)
	measure("audit-small-topics", writeSettledTree(b, scaleTopics*scalePartitions/2, 2), "audit", "start broker 2")
}

// measureStopPreviews measures the dashboard's what-if for broker 1, which is the controller, and so costs the most.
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
	for _, s := range []model.Strategy{model.OfflineStrategy, model.ControlledShutdownStrategy} {
		b.Run("what-if-"+s.String(), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if p := monitor.Fork().PreviewStop(model.PreviewElection{Strategy: s, Scope: scope, Stops: true}, frame); p.Total == 0 {
					b.Fatalf("no results: %+v", p.Stop)
				}
			}
		})
	}
}
