//go:build real

package incidents_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// kstate audit sees the symptom of an incident, but often only the broker's own log has the cause.
// This test checks that the summary of "kstate replay server.log" names that cause. The helpers are
// explained in cluster_test.go and cluster_logs_test.go.

// The incidents share one cluster. The patterns given to runIncident are the problems that the logs
// must still report when the incident has ended.
func TestRealLogSummaryNamesCauseOfIncident(t *testing.T) {
	for _, version := range []string{"2.8.2", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			c := startIncidentCluster(t, version, nil)
			c.createAndWrite("load", []int32{1})
			stopLoad := c.startLoad("load", 20_000)
			defer stopLoad()

			c.runIncident(truncationAfterUncleanElection,
				`dropped records of lossy-0`, `elected a leader of lossy-0 that was not in sync`)
			c.runIncident(followerCutOffFromLeader)

			// Broker 3 stays down from the first of these until the end of the third.
			c.runIncident(killedBroker)
			c.runIncident(damagedCheckpoint, `broker 3 found a damaged checkpoint file`)
			c.runIncident(outOfHeap)

			c.runIncident(fullDisk, `broker 2 ran out of disk space`)
		})
	}
}

// inFirstProblem returns a regular expression for a summary whose first problem has text in its headline.
func inFirstProblem(text string) string {
	return `Now:\n(?: [^\n]*\n)*(?:To act on|Not known to be over)[^\n]*\n  - [^\n]*` + text
}

// truncationAfterUncleanElection elects a replica that lacks committed records, and then brings back
// the replica that has them.
func truncationAfterUncleanElection(c *incidentCluster) {
	c.CreateTopic("lossy", [][]int32{{3, 2}}, nil)
	c.write("lossy", 100)
	c.Link(3).CutFollower(2)
	shrinkISRToLeader(c, "lossy")

	c.TermBroker(3)
	c.Link(3).Repair()
	c.mustChange("elect run --strategy unclean --topic lossy --bootstrap-server " + c.Bootstrap())
	c.write("lossy", 1)

	logStart := c.endOfLog(3)
	c.startAndWait(3)
	c.waitForNoAlarms()
	c.checkSummarySince(logStart, inFirstProblem("dropped records of lossy-0"))

	c.cleanUpTopic("lossy")
}

// followerCutOffFromLeader stops broker 3 from fetching from broker 2.
func followerCutOffFromLeader(c *incidentCluster) {
	c.createAndWrite("cut", []int32{2, 3})
	logStart := c.endOfLog(3)
	c.Link(2).CutFollower(3)
	shrinkISRToLeader(c, "cut")

	c.waitForAudit("follower-not-fetching broker=3")
	c.checkKstate("audit", clitest.ExitFound, "find the cause in broker 3's server.log")
	c.checkSummarySince(logStart, inFirstProblem("could not fetch from broker 2"))

	c.Link(2).Repair()
	c.cleanUpTopic("cut")
}

// shrinkISRToLeader writes to a topic whose follower is cut off, and waits until the follower has left
// the ISR. It uses acks=1, because Kafka 2.8 would not acknowledge an acks=all write even then.
func shrinkISRToLeader(c *incidentCluster, topic string) {
	c.t.Helper()
	c.writeWithAcks1(topic, 5)
	c.waitForISRSize(topic, 1)
}

// killedBroker sends SIGKILL to broker 3, and leaves it down.
func killedBroker(c *incidentCluster) {
	// Restart the broker, so that the summarized part of its log begins with a startup.
	c.TermBroker(3)
	logStart := c.endOfLog(3)
	c.startAndWait(3)
	c.waitForNoAlarms()

	c.KillBroker(3)
	c.checkKstate("audit", clitest.ExitFound, "kstate replay server.log")
	c.checkSummarySince(logStart, `killed`)

	// The advice changes once its ZooKeeper session has expired.
	c.waitForAudit("broker-down broker=3")
	c.checkKstate("audit", clitest.ExitFound, "why it stopped")
}

// damagedCheckpoint starts broker 3 with a checkpoint file full of zeros, as after a power loss.
func damagedCheckpoint(c *incidentCluster) {
	checkpoint := filepath.Join(c.DataDir(3), "replication-offset-checkpoint")
	c.must(os.WriteFile(checkpoint, make([]byte, 40), 0o600))
	checkStartupFails(c, 3, "checkpoint")

	c.must(os.Remove(checkpoint))
	c.waitForAudit("broker-down broker=3") // it halted without closing its ZooKeeper session
}

// outOfHeap starts broker 3 with a buffer that exceeds its heap, and then starts it normally.
func outOfHeap(c *incidentCluster) {
	const bufferSize = "log.cleaner.dedupe.buffer.size"
	c.brokerConf[bufferSize] = "1000000000"
	checkStartupFails(c, 3, "ran out of heap")

	delete(c.brokerConf, bufferSize)
	c.startAndWait(3)
}

// checkStartupFails starts a broker, waits until it exits, and checks the summary of that run's log.
func checkStartupFails(c *incidentCluster, id int32, wantCause string) {
	c.t.Helper()
	logStart := c.endOfLog(id)
	c.StartBroker(id)
	c.WaitBrokerExit(id)
	c.checkSummarySince(logStart, inFirstProblem(wantCause))
}

// fullDisk makes broker 2 write its next checkpoints to /dev/full, which fails with ENOSPC.
func fullDisk(c *incidentCluster) {
	if _, err := os.Stat("/dev/full"); errors.Is(err, os.ErrNotExist) {
		return
	}
	c.TermBroker(2)
	logStart := c.endOfLog(2)
	c.startAndWait(2)

	for _, dir := range c.broker2LogDirs {
		wait.For(c.t, "a moment when no checkpoint is being written", func() bool {
			return os.Symlink("/dev/full", filepath.Join(dir, "replication-offset-checkpoint.tmp")) == nil
		})
	}
	c.createAndWrite("last", []int32{1, 2}, []int32{1, 2})

	c.WaitBrokerExit(2)
	c.checkSummarySince(logStart, inFirstProblem("ran out of disk space"))
}
