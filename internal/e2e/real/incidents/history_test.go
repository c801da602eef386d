//go:build real

package incidents_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/wait"
)

// One cluster goes through several incidents. After each, kstate replay reads the brokers' logs from
// the very beginning. Its summary must lead with the current problem, not with one that is over.
func TestRealLogSummaryLeadsWithCurrentProblem(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("a full disk needs /dev/full")
	}
	for _, version := range []string{"2.4.1", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			c := startProductionCluster(t, version)
			restartEachBroker(c)
			fillDiskOfBroker2(c)
			expireSessionOfBroker3(c)
			killBroker1(c)
		})
	}
}

// restartEachBroker does a rolling restart, after which kstate must be able to explain every log line.
func restartEachBroker(c *productionCluster) {
	for _, id := range c.IDs() {
		c.TermBroker(id)
		c.StartBroker(id)
		c.waitForRecovery()
	}

	checkNothingToActOn(c, c.IDs()...)
	summary := summarizeLogs(c, c.IDs()...)
	if strings.Contains(strings.ToLower(summary), "not explained") {
		c.t.Error("the summary after a rolling restart has unexplained lines, want none")
	}
}

// fillDiskOfBroker2 makes the broker write its next checkpoint to /dev/full, which fails with ENOSPC.
func fillDiskOfBroker2(c *productionCluster) {
	checkpoint := filepath.Join(c.DataDir(2), "replication-offset-checkpoint.tmp")
	wait.For(c.t, "a moment when no checkpoint is being written", func() bool {
		return os.Symlink("/dev/full", checkpoint) == nil
	})
	c.WaitBrokerExit(2)
	checkFirstProblem(c, 2, "broker 2 ran out of disk space")

	// A successful start resolves the problem.
	c.waitForDeregistration(2)
	if err := os.Remove(checkpoint); err != nil {
		c.t.Fatal(err)
	}
	c.StartBroker(2)
	c.waitForRecovery()
	checkNothingToActOn(c, 2)
}

// expireSessionOfBroker3 suspends the broker's process until ZooKeeper expires its session.
func expireSessionOfBroker3(c *productionCluster) {
	c.PauseBroker(3)
	c.operator.AwaitISR("orders", 1, 2)
	c.waitForDeregistration(3)
	c.ResumeBroker(3)
	c.waitForRecovery()

	checkFirstProblem(c, 3, "the ZooKeeper session of broker 3 expired")
}

// killBroker1 sends SIGKILL, which leaves no error in the broker's log.
func killBroker1(c *productionCluster) {
	c.KillBroker(1)
	c.waitForDeregistration(1)
	c.operator.AwaitISR("orders", 2, 3)

	checkNothingToActOn(c, 1)
	wantAlone := regexp.MustCompile(`Now:\n  - broker 1 started .* without a shutdown\n.* it was killed`)
	if !wantAlone.MatchString(summarizeLogs(c, 1)) {
		c.t.Errorf("summary of broker 1 does not match %q", wantAlone)
	}

	// The other brokers' logs add what the controller saw.
	wantTogether := regexp.MustCompile(
		`Now:\n  - broker 1 started .* without a shutdown; the controller lost it .*\n.* it was killed`)
	wait.For(c.t, "the summary of all logs to begin with the kill", func() bool {
		return wantTogether.MatchString(summarizeLogs(c, c.IDs()...))
	})
}

// summarizeLogs runs kstate replay on the whole logs of the given brokers, and returns the summary.
func summarizeLogs(c *productionCluster, ids ...int32) string {
	args := []string{"replay"}
	for _, id := range ids {
		args = append(args, c.LogPath(id))
	}
	_, summary, _ := strings.Cut(clitest.Kstate(c.t, args...).Out, "\nSummary")
	c.t.Logf("brokers %v:%s", ids, summary)
	return summary
}

// checkFirstProblem checks how the first problem to act on begins, both in the summary of one broker's
// log and in the summary of all logs.
func checkFirstProblem(c *productionCluster, id int32, wantPrefix string) {
	c.t.Helper()
	for _, ids := range [][]int32{{id}, c.IDs()} {
		problems := drill.ProblemsToActOn(summarizeLogs(c, ids...))
		if len(problems) == 0 || !strings.HasPrefix(problems[0], wantPrefix) {
			c.t.Errorf("brokers %v: got problems %q, want %q first", ids, problems, wantPrefix)
		}
	}
}

func checkNothingToActOn(c *productionCluster, ids ...int32) {
	c.t.Helper()
	summary := summarizeLogs(c, ids...)
	if problems := drill.ProblemsToActOn(summary); len(problems) > 0 {
		c.t.Errorf("brokers %v: got problems %q, want none", ids, problems)
	}
	if strings.Contains(summary, "cannot explain") {
		c.t.Errorf("brokers %v: the summary has unexplained lines, want none", ids)
	}
}
