//go:build unix

package cli

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// If kstate is killed between two batches of an election, running it again elects the rest. With
// KSTATE_SWEEP=1 there are 50,000 partitions, whose election would take 2 MB in a single znode.
func TestLargeElectionResumesAfterKill(t *testing.T) {
	t.Parallel()
	topics := rounds.Of(2, 500)
	perTopic := rounds.Of(10, 100)
	total := topics * perTopic

	// Broker 2 leads every partition, although broker 1 is preferred.
	options := patientLabOptions(2)
	options.Znodes = clitest.ClusterZnodes(2, topics, perTopic, func(int, int) (replicas []int32, leader int32) {
		return []int32{1, 2}, 2
	})
	cluster := labtest.Start(t, options)
	cluster.AwaitOnline(total, 2*total)
	changer := clitest.NewChanger(t, cluster.Cluster().Addr())
	line := fmt.Sprintf("elect run --strategy preferred --all --batch-size %d", rounds.Of(2, 1000))

	args := append(strings.Fields(line), "--pause", "1s", "--yes", "--zookeeper", changer.Addr, "--audit-log", changer.Log)
	runAndKillAt(t, fmt.Sprintf(" %d of %d batches", rounds.Of(0, 20), rounds.Of(10, 50)), args)

	start := time.Now()
	resumed := changer.RunJSON(exitOK, line+" --pause 0")
	t.Logf("after the kill: %s in %v", resumed.Outcome.Text, time.Since(start).Round(100*time.Millisecond))

	if got := len(resumed.Elections); got == 0 || got == total {
		t.Errorf("the second run elected %d of %d partitions, want some but not all", got, total)
	}
	cluster.Await("broker 1 leads every partition", func(f *model.Frame) bool { return f.View.Leads(1) == total })
}

// runAndKillAt runs kstate in its own process, and kills it as soon as it prints phrase.
func runAndKillAt(t *testing.T, phrase string, args []string) {
	self, _ := os.Executable()
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), clitest.RunAsKstateEnv+"=1")
	stdout, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	lines := bufio.NewScanner(stdout)
	for lines.Scan() {
		if strings.Contains(lines.Text(), phrase) {
			break
		}
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
}

// BenchmarkBalance compares planning a leader balance with an audit. It should take at most twice as long.
func BenchmarkBalance(b *testing.B) {
	tree := unbalancedTree()
	sources := map[string]string{"--tree": writeTree(b, tree), "--zookeeper": clitest.Serve(b, tree)}
	for flag, value := range sources {
		b.Run(flag, func(b *testing.B) {
			var audit, balance commandTimer
			for b.Loop() {
				audit.run(b, "audit "+flag, value, "uneven")
				balance.run(b, "elect balance --dry-run "+flag, value, "No data will be copied")
			}

			b.ReportMetric(float64(balance.wall)/float64(audit.wall), "times(aim:2)")
			b.ReportMetric(audit.cpu.Seconds()/float64(b.N), "cpu-s/audit")
			b.ReportMetric(balance.cpu.Seconds()/float64(b.N), "cpu-s/balance")
		})
	}
}

// unbalancedTree returns a large cluster with random replicas. The lowest broker ID leads each
// partition, so many leaders must change.
func unbalancedTree() *state.File {
	r := rand.New(rand.NewPCG(1, 1))
	znodes := clitest.ClusterZnodes(askBrokers, scaleTopics, scalePartitions, func(int, int) (replicas []int32, leader int32) {
		for _, i := range r.Perm(askBrokers)[:3] {
			replicas = append(replicas, int32(i+1))
		}
		slices.Sort(replicas)
		return replicas, replicas[0]
	})
	return treeOf(append(znodes, server.Znode{Path: model.ControllerPath, Data: clitest.ControllerData()}))
}

// A commandTimer adds up the time that commands take.
type commandTimer struct{ wall, cpu time.Duration }

func (c *commandTimer) run(b *testing.B, line, lastArg, wantStdout string) {
	start := time.Now()
	cpuBefore := cpuTime()
	runKstate(b, line, lastArg).wantExit(exitOK).wantInStdout(wantStdout)
	c.wall += time.Since(start)
	c.cpu += cpuTime() - cpuBefore
	if b.Failed() {
		b.FailNow() // the time of a failed command means nothing
	}
}
