//go:build unix

package cli

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model/frame"
)

// An electionSize is the size of an election in batches, and the point at which kstate is killed.
type electionSize struct {
	topics, partitionsPerTopic int
	batchSize                  int // in partitions
	killAtProgress             int // the N in kstate's "N of 11 batches"
}

var (
	smallElection = electionSize{topics: 2, partitionsPerTopic: 10, batchSize: 2, killAtProgress: 0}

	// In a single znode, this election would take 2 MB. It runs with KSTATE_SWEEP=1.
	largeElection = electionSize{topics: 500, partitionsPerTopic: 100, batchSize: 1000, killAtProgress: 20}
)

// If kstate is killed between two batches of an election, running it again elects the rest.
func TestLargeElectionResumesAfterKill(t *testing.T) {
	t.Parallel()
	size := smallElection
	if rounds.All() {
		size = largeElection
	}
	total := size.topics * size.partitionsPerTopic
	cluster := startLabLedByBroker2(t, size)
	changer := clitest.NewChanger(t, cluster.Cluster().Addr())
	line := fmt.Sprintf("elect run --strategy preferred --all --batch-size %d", size.batchSize)

	// The pause after each batch leaves time for the kill.
	args := append(strings.Fields(line), "--pause", "1s", "--yes", "--zookeeper", changer.Addr, "--audit-log", changer.Log)
	batches := 1 + total/size.batchSize // the first proves that broker 1 takes over
	runAndKillAt(t, fmt.Sprintf(" %d of %d batches", size.killAtProgress, batches), args)

	start := time.Now()
	resumed := changer.RunJSON(exitOK, line+" --pause 0")
	t.Logf("after the kill: %s in %v", resumed.Outcome.Text, time.Since(start).Round(100*time.Millisecond))

	if got := len(resumed.Elections); got == 0 || got == total {
		t.Errorf("the second run elected %d of %d partitions, want some but not all", got, total)
	}
	cluster.Await("broker 1 leads every partition", func(f *frame.Frame) bool { return f.View.Leads(1) == total })
}

// startLabLedByBroker2 starts a simulated cluster in which broker 2 leads every partition, although
// broker 1 is preferred.
func startLabLedByBroker2(t *testing.T, size electionSize) *labtest.Lab {
	const brokers = 2
	ledByBroker2 := func(_, _ int) (replicas []int32, leader int32) { return []int32{1, 2}, 2 }
	options := patientLabOptions(brokers) // no timeout expires on a slow machine
	options.Znodes = clitest.ClusterZnodes(brokers, size.topics, size.partitionsPerTopic, ledByBroker2)

	cluster := labtest.Start(t, options)
	partitions := size.topics * size.partitionsPerTopic
	cluster.AwaitOnline(partitions, brokers*partitions) // each broker has a replica of each
	return cluster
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
