//go:build real && linux

package control_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/realkafka"
)

// This benchmark compares how long kstate and Kafka's own controller need to take over, and how much
// memory they use. A takeover lasts from the creation of /controller until the last broker has
// received its LeaderAndIsr request. Both use the same ZooKeeper and the same fake brokers (see
// simulatedCluster), and kstate writes its journal.
//
// Each process takes over several times, and the mean counts. That includes the first time, because
// most real failovers are the first of their process. Kafka needs only half as long once its JIT
// compiler has warmed up.
//
// The benchmark fails if kstate misses its targets. These are ratios to a Kafka that runs on the same
// machine in the same minutes. Even so, kstate is 9 to 17 times as fast, depending on the machine.
func BenchmarkRealTakeoverBesideKafka(b *testing.B) {
	jars := realkafka.Require(b, "3.9.2")
	server := realkafka.StartZooKeeper(b, jars)
	sizes := []struct{ topics, partitionsPerTopic, takeovers int }{
		{topics: 200, partitionsPerTopic: 50, takeovers: 3},
		{topics: 1000, partitionsPerTopic: 100, takeovers: 2},
	}
	for _, size := range sizes {
		b.Run(fmt.Sprint(size.topics*size.partitionsPerTopic, " partitions"), func(b *testing.B) {
			sim := newSimulatedCluster(b, server, size.topics, size.partitionsPerTopic)

			// Measure kstate before and after Kafka, because the machine's speed can drift.
			var kstate, kafka measurement
			for b.Loop() {
				kstate = measureKstate(b, sim, size.takeovers)
				kafka = measureKafka(b, sim, jars, size.takeovers)
				kstate.merge(measureKstate(b, sim, size.takeovers))
			}

			b.Logf("kstate %v", kstate)
			b.Logf("Kafka  %v", kafka)
			b.ReportMetric(float64(kstate.mean()), "ns/op")
			b.ReportMetric(kafka.mean().Seconds()/kstate.mean().Seconds(), "times-faster")
			b.ReportMetric(float64(kafka.peakMB)/float64(kstate.peakMB), "times-smaller")
			if kstate.mean() > kafka.mean()/7 {
				b.Errorf("kstate takes over in %v, want at most a seventh of Kafka's %v", kstate.mean(), kafka.mean())
			}
			if kstate.peakMB > kafka.peakMB/3 {
				b.Errorf("kstate grows to %d MB, want at most a third of Kafka's %d MB", kstate.peakMB, kafka.peakMB)
			}
		})
	}
}

// A measurement holds the results of one controller.
type measurement struct {
	durations []time.Duration // of each takeover
	peakMB    int             // the process's peak resident memory
}

func (m measurement) mean() time.Duration {
	var sum time.Duration
	for _, duration := range m.durations {
		sum += duration
	}
	return sum / time.Duration(len(m.durations))
}

func (m *measurement) merge(other measurement) {
	m.durations = append(m.durations, other.durations...)
	m.peakMB = max(m.peakMB, other.peakMB)
}

func (m measurement) String() string {
	var seconds []string
	for _, duration := range m.durations {
		seconds = append(seconds, fmt.Sprintf("%.2f", duration.Seconds()))
	}
	return fmt.Sprintf("%7.2f s %6d MB   (%s)", m.mean().Seconds(), m.peakMB, strings.Join(seconds, ", "))
}

// measureTakeovers measures the first takeover of a controller that has just been started, and then
// has it elected again until there are count measurements.
func measureTakeovers(b *testing.B, sim *simulatedCluster, pid, count int) measurement {
	b.Helper()
	var durations []time.Duration
	for i := range count {
		if i > 0 {
			sim.mustDeleteControllerZnode(b)
		}
		electedAt := sim.waitForNewController(b)
		lastRequestAt := sim.brokers.AwaitLeaderAndISR(sim.epoch, slowTakeoverLimit)
		durations = append(durations, lastRequestAt.Sub(electedAt))
		waitUntilProcessIdle(b, pid)
	}

	peakMB, err := cost.Peak(pid)
	if err != nil {
		b.Fatal(err)
	}
	return measurement{durations: durations, peakMB: peakMB}
}

// measureKafka measures a Kafka broker that has no replicas.
func measureKafka(b *testing.B, sim *simulatedCluster, jars *realkafka.Jars, takeovers int) measurement {
	b.Helper()
	cluster := realkafka.StartCluster(b, jars, realkafka.Options{
		Brokers:        1,
		ZooKeeper:      sim.server.Addr,
		Chroot:         sim.chroot,
		Heap:           "1g",
		AsInProduction: true,
		NoAutoStart:    true,
	})
	cluster.StartBroker(1)
	result := measureTakeovers(b, sim, cluster.PID(1), takeovers)
	cluster.KillBroker(1)
	return result
}

func measureKstate(b *testing.B, sim *simulatedCluster, takeovers int) measurement {
	b.Helper()
	journal := filepath.Join(b.TempDir(), "takeover.journal")
	cmd := kstateCommand(b, "control", "--headless", "--take-over", "--zookeeper", sim.connect(), "--listener", "127.0.0.1:0",
		"--override", "authorizer.class.name=", "--override", "delete.topic.enable=true", // the brokers report no configs
		"--inter-broker-protocol", "3.9", "--override", "auto.leader.rebalance.enable=false", "--journal", journal)
	var output clitest.SharedText
	cmd.Stdout = &output
	cmd.Stderr = &output
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}

	result := measureTakeovers(b, sim, cmd.Process.Pid, takeovers)
	logCostOfReadingCommands(b, sim)

	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		b.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		b.Errorf("kstate: %v\n%s", err, output.String())
	}
	if text := output.String(); strings.Contains(text, "missing") || strings.Contains(text, "lacks") {
		b.Errorf("kstate reports that something is missing:\n%s", text)
	}
	if info, err := os.Stat(journal); err != nil {
		b.Error(err)
	} else {
		b.Logf("the journal has %d kB", info.Size()/1024)
	}
	return result
}

// logCostOfReadingCommands logs the time and memory of "state", which only reads the cluster, and of
// "audit" and "check", which also look for problems. Their targets, which aren't enforced, are twice
// the time of "state", and 400 MB.
func logCostOfReadingCommands(b *testing.B, sim *simulatedCluster) {
	b.Helper()
	for _, name := range []string{"state", "audit", "check"} {
		peakFile := filepath.Join(b.TempDir(), "peak")
		cmd := kstateCommand(b, name, "--json", "--zookeeper", sim.connect(), "--zookeeper-only")
		cmd.Env = append(cmd.Env, clitest.PeakMemoryFileEnv+"="+peakFile)

		start := time.Now()
		output, err := cmd.Output()
		took := time.Since(start)
		if cmd.ProcessState.ExitCode() > clitest.ExitFound || len(output) == 0 {
			b.Fatalf("%s: %v", name, err)
		}

		peak, err := os.ReadFile(peakFile)
		if err != nil {
			b.Fatal(err)
		}
		peakMB, err := strconv.Atoi(string(peak))
		if err != nil {
			b.Fatal(err)
		}
		b.Logf("kstate %-6s %v, %d MB", name, took.Round(10*time.Millisecond), peakMB)
	}
}

// kstateCommand returns a command that runs the test binary as kstate.
func kstateCommand(b *testing.B, args ...string) *exec.Cmd {
	b.Helper()
	self, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), clitest.RunAsKstateEnv+"=1")
	return cmd
}
