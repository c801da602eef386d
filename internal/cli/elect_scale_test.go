//go:build unix

package cli

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// The sweep has 50,000 partitions, whose election in one znode would have 2 MB.
func TestLargeElectionResumesAfterKill(t *testing.T) {
	t.Parallel()
	topics, perTopic := rounds.Of(2, 500), rounds.Of(10, 100)
	total := topics * perTopic
	d := labtest.Start(t, lab.Options{Brokers: 2, Znodes: ledBySecondReplicas(topics, perTopic), SessionTimeout: 20 * time.Minute, TickTime: time.Minute,
		Setup: func(_ int32, s *broker.Settings) { s.ReplicaLagTime = time.Hour }})
	d.Online(total, 2*total)
	c := clitest.NewChanger(t, d.Cluster().Addr())
	line := fmt.Sprintf("elect run --strategy preferred --all --batch-size %d", rounds.Of(2, 1000))

	self, _ := os.Executable()
	first := exec.Command(self, append(strings.Fields(line), "--pause", "1s", "--yes", "--zookeeper", c.Addr, "--audit-log", c.Log)...)
	first.Env = append(os.Environ(), clitest.AsCommand+"=1")
	out, _ := first.StdoutPipe()
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	killAt := fmt.Sprintf(" %d of %d batches", rounds.Of(0, 20), rounds.Of(10, 50))
	for lines := bufio.NewScanner(out); lines.Scan() && !strings.Contains(lines.Text(), killAt); {
	}
	_ = first.Process.Kill()
	_ = first.Wait()

	began := time.Now()
	r := c.JSON(exitOK, line+" --pause 0")
	t.Logf("after the kill: %s in %v", r.Outcome.Text, time.Since(began).Round(100*time.Millisecond))
	if n := len(r.Elections); n == 0 || n == total {
		t.Errorf("the second run has elected %d of %d", n, total)
	}
	d.Await("broker 1 leads all", func(f *model.Frame) bool { return f.View.Leads(1) == total })
}

// ledBySecondReplicas has partitions on the brokers 1 and 2, and broker 2 leads all.
func ledBySecondReplicas(topics, perTopic int) []server.Znode {
	return clitest.ClusterWith(2, topics, perTopic, func(int, int) (replicas []int32, leader int32) { return []int32{1, 2}, 2 })
}

// Planning a balance should take at most twice as long as an audit. The lowest id of each partition leads it, so
// that many leaders must change.
func BenchmarkBalance(b *testing.B) {
	type spent struct{ wall, cpu time.Duration }
	r, f := rand.New(rand.NewPCG(1, 1)), &state.File{Config: state.DefaultConfig()}
	znodes := clitest.ClusterWith(askBrokers, scaleTopics, scalePartitions, func(int, int) (replicas []int32, leader int32) {
		for _, i := range r.Perm(askBrokers)[:3] {
			replicas = append(replicas, int32(i+1))
		}
		slices.Sort(replicas)
		return replicas, replicas[0]
	})
	for _, z := range append(znodes, server.Znode{Path: model.ControllerPath, Data: clitest.RoleHolder()}) {
		f.Znodes = append(f.Znodes, state.Znode{Path: z.Path, Data: z.Data, Ephemeral: z.Path == model.ControllerPath || strings.HasPrefix(z.Path, model.BrokerIDsPath+"/")})
	}
	file := filepath.Join(b.TempDir(), "tree.json")
	if err := writeFile(file, func(w io.Writer) error { return state.Write(w, f) }); err != nil {
		b.Fatal(err)
	}
	for source, name := range map[string]string{"--tree": file, "--zookeeper": clitest.Serve(b, f)} {
		measure := func(sum *spent, says string, args ...string) {
			began, cpu := time.Now(), cpuTime()
			if o := clitest.Kstate(b, append(args, source, name)...); o.Code != exitOK || !strings.Contains(o.Out, says) {
				b.Fatalf("%+v", o)
			}
			sum.wall, sum.cpu = sum.wall+time.Since(began), sum.cpu+cpuTime()-cpu
		}
		b.Run(source, func(b *testing.B) {
			var audit, balance spent
			for b.Loop() {
				measure(&audit, "uneven", "audit")
				measure(&balance, "No data will be copied", "elect", "balance", "--dry-run")
			}
			b.ReportMetric(float64(balance.wall)/float64(audit.wall), "times(aim:2)")
			b.ReportMetric(audit.cpu.Seconds()/float64(b.N), "cpu-s/audit")
			b.ReportMetric(balance.cpu.Seconds()/float64(b.N), "cpu-s/balance")
		})
	}
}
