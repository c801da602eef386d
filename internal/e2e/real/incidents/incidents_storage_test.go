//go:build real

package incidents_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// This file has the incidents of TestRealIncidents that concern the brokers' disks. Broker 2 has two
// log directories, so it keeps running when one fails. cluster_test.go explains the cluster and the
// conditions of waitForAudit.

// logDirFailureFirst matches a log summary whose first problem is a failed directory of broker 2.
const logDirFailureFirst = `To act on:\n  - broker 2 could not read or write in`

// failedLogDir makes one of broker 2's log directories unusable, and later restores it with its data.
func failedLogDir(c *incidentCluster) {
	c.createAndWrite("solo", []int32{2})
	c.createAndWrite("shared", slices.Repeat([][]int32{{2, 3, 1}}, 4)...)

	// The failure will affect solo-0, and the partitions of "shared" and "steady" that are next to it.
	dir := logDirOf(c, "solo-0")
	partitionDirs, _ := filepath.Glob(filepath.Join(dir, "s*-?"))
	var affected []string
	for _, path := range partitionDirs {
		affected = append(affected, filepath.Base(path))
	}

	logStart := c.endOfLog(2)
	movedDir := breakLogDir(c, dir)

	report := c.waitForAudit(
		"offline-log-dir broker=2 severity=error dir="+dir+" partitions=["+strings.Join(affected, ",")+"]",
		"offline-partition partition=solo-0 because=log-dir:2",
	)
	fixes := report.Only("offline-partition").Commands()
	for _, useless := range []string{"controller move", "elect run"} {
		if strings.Contains(fixes, useless) {
			c.t.Errorf("fixes for solo-0 include %q, which can't help:\n%s", useless, fixes)
		}
	}
	c.checkKstate("audit", clitest.ExitFound, "log directory "+dir+" on broker 2 has failed")
	c.checkSummarySince(logStart, logDirFailureFirst)

	c.TermBroker(2)
	c.must(os.Remove(dir))
	c.must(os.Rename(movedDir, dir))
	c.startAndWait(2)
	c.write("solo", 1)
	c.cleanUpTopic("solo")
	c.cleanUpTopic("shared")
}

// lostLogDir destroys the log directory that holds a partition's only in-sync replica. Following
// kstate's advice must preserve the records of the other replica.
func lostLogDir(c *incidentCluster) {
	// Broker 3 gets the first 100 records, and then drops out of the ISR.
	c.CreateTopic("pair", [][]int32{{2, 3}}, nil)
	c.write("pair", 100)
	c.Link(2).CutFollower(3)
	c.write("pair", 5)

	dir := logDirOf(c, "pair-0")
	logStart := c.endOfLog(2)
	breakLogDir(c, dir)
	c.waitForAudit("offline-partition partition=pair-0 because=log-dir:2")
	c.checkSummarySince(logStart, logDirFailureFirst)
	c.Link(2).Repair()

	// The advice must elect broker 3 first. Otherwise broker 2 would return as the leader, with no records.
	advice := c.kstate("why broker 2").Out
	c.t.Log(advice)
	electionFirst := regexp.MustCompile(
		`(?s)its data is lost.*? kstate (elect run [^\n]*)\n.*remove the failed directory`)
	match := electionFirst.FindStringSubmatch(advice)
	if match == nil {
		c.t.Fatal("the advice has no election before the removal of the failed directory")
	}
	election := append(strings.Fields(match[1]), "--yes", "--audit-log", c.changer.Log)
	clitest.Kstate(c.t, election...).Check(c.t, clitest.ExitOK, "done: 1 of 1 partition", "")

	c.TermBroker(2)
	c.must(os.Remove(dir)) // the broker recreates it, empty
	c.startAndWait(2)
	c.waitForNoAlarms()

	// The next record follows broker 3's 100.
	c.write("pair", 1)
	c.checkKstate("why partition pair-0", clitest.ExitOK, "ending at offset 101")
	c.cleanUpTopic("pair")
}

// logDirOf returns the log directory in which broker 2 stores a partition.
func logDirOf(c *incidentCluster, partition string) string {
	c.t.Helper()
	for _, dir := range c.broker2LogDirs {
		if _, err := os.Stat(filepath.Join(dir, partition)); err == nil {
			return dir
		}
	}
	c.t.Fatalf("broker 2 has no log for %s", partition)
	return ""
}

// breakLogDir moves a log directory away, and puts a plain file in its place.
func breakLogDir(c *incidentCluster, dir string) (movedDir string) {
	movedDir = dir + ".away"
	c.must(os.Rename(dir, movedDir))
	c.must(os.WriteFile(dir, nil, 0o600))
	return movedDir
}

// strayReplica leaves the log of a deleted topic behind on broker 3, and then reuses the topic's name.
func strayReplica(c *incidentCluster) {
	// The deletion can't finish while broker 3 is down.
	c.createAndWrite("old", []int32{3, 1})
	c.TermBroker(3)
	c.changer.RunJSON(clitest.ExitFound, "topics delete --topic old --timeout 2000")
	c.checkKstate("why topic old", clitest.ExitFound, "queried broker 2: no logs for old")

	// Force it by removing the znodes by hand. Broker 3 returns with its log.
	znodes := []string{
		"/brokers/topics/old/partitions/0/state",
		"/brokers/topics/old/partitions/0",
		"/brokers/topics/old/partitions",
		"/brokers/topics/old",
		"/config/topics/old",
		"/admin/delete_topics/old",
	}
	for _, path := range znodes {
		c.must(c.Conn.Delete(c.Chroot+path, -1))
	}
	c.mustChange("controller move")
	c.startAndWait(3)

	isStrayLog := func(f clitest.AuditFinding) bool {
		return f["kind"] == "stray-replica" && f["partition"] == "old-0" &&
			numberField(f, "broker") == 3 && numberField(f, "bytes") > smallRecordBytes
	}
	wait.For(c.t, "audit to report the stray log", func() bool {
		return slices.ContainsFunc(c.audit().Problems, isStrayLog)
	})
	c.checkKstate("topics create --topic old --replica-assignment 3:2 --dry-run", clitest.ExitOK,
		"broker 3 still has logs from an earlier topic old")

	// Ignore that warning. Broker 3 rejects the new partition, because its log has another topic ID.
	logStart := c.endOfLog(3)
	c.CreateTopic("old", [][]int32{{3, 2}}, nil)
	c.waitForAudit("leader-not-serving partition=old-0 broker=3 severity=error")
	c.checkKstate("why partition old-0", clitest.ExitFound, "its log belongs to an earlier topic with this name")
	c.checkSummarySince(logStart, `To act on:\n  - broker 3 refused old-0`)

	c.cleanUpTopic("old")
}
