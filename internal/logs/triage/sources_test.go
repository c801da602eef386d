package triage_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/texttest"
	"kstate/internal/util/userfile"
)

// These tests check summaries of logs from several sources: a controller and a broker, two brokers, or
// a broker and other programs. The numbers given to lineAt, startAt and so on are seconds after
// 14:00:00, and the broker is broker 3. See helpers_test.go, also for summaryCase.

func TestControllerLogShowsWhatBecameOfBroker(t *testing.T) {
	liveAt := func(second int, ids string) string {
		return lineAt(second, "INFO [Controller id=1] Newly added brokers: , deleted brokers: , all live brokers: "+ids)
	}
	exitsAtSecond10 := startAt(0) + diskFillsAt(10)

	tests := []struct {
		name string
		logs []string // broker 3's, if any, and controller 1's
		want []string // phrases of the summary, in order
	}{
		{
			name: "broker comes back",
			logs: []string{exitsAtSecond10, liveAt(5, "1,3") + liveAt(30, "1") + liveAt(100, "1,3")},
			want: []string{"nothing to act on", "saw it come back at 14:01:40"},
		},
		{
			name: "broker comes back within seconds",
			logs: []string{exitsAtSecond10, liveAt(15, "1") + liveAt(20, "1,3")},
			want: []string{"nothing to act on"},
		},
		{
			name: "broker is still listed just after its exit",
			logs: []string{exitsAtSecond10, liveAt(5, "1,3") + liveAt(15, "1,2,3")},
			want: []string{"1 problem to act on", "has not started since"},
		},
		{
			name: "broker is first listed just after its exit",
			logs: []string{exitsAtSecond10, liveAt(15, "1,2,3")},
			want: []string{"1 problem to act on", "has not started since"},
		},
		{
			name: "broker is killed",
			logs: []string{startAt(0), liveAt(5, "1,3") + liveAt(30, "1")},
			want: []string{"has lost a broker", "the controller lost it at 14:00:30", "it was killed"},
		},
		{
			name: "broker is lost and its log is missing",
			logs: []string{liveAt(5, "1,3") + liveAt(30, "1")},
			want: []string{"has lost a broker", "lost broker 3 at 14:00:30"},
		},
		{
			name: "controlled shutdown",
			logs: []string{liveAt(5, "1,3") + lineAt(20, "INFO [Controller id=1] Shutting down broker 3") + liveAt(30, "1")},
			want: []string{"nothing to act on"},
		},
		{
			name: "controller resigns and would miss the broker's return",
			logs: []string{liveAt(5, "1,3") + liveAt(30, "1") + lineAt(40, "INFO [Controller id=1] Resigned")},
			want: []string{"nothing to act on"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			texttest.CheckInOrder(t, summaryOf(tt.logs...), tt.want...)
		})
	}
}

func TestControlledShutdownIsReportedIfOnlyControllerLogsIt(t *testing.T) {
	controllerLog := logOf(
		"INFO [Controller id=1] Newly added brokers: , all live brokers: 1,3",
		"INFO [Controller id=1] Shutting down broker 3",
		"INFO [Controller id=1] Newly added brokers: , all live brokers: 1",
	)

	texttest.CheckInOrder(t, summaryOf(lineAt(0, brokerStarted), controllerLog), "after a controlled shutdown\n  - ")
}

// The lines of the failed start name no broker, so it may be that of either stopped broker.
func TestFailedStartInSharedLogLastsUntilBothBrokersStart(t *testing.T) {
	asBroker := func(id, log string) string {
		return strings.NewReplacer("id=3", "id="+id, "broker 3", "broker "+id).Replace(log)
	}
	log := asBroker("1", startAt(0)) + asBroker("2", startAt(10)) +
		asBroker("1", stopAt(100)) + asBroker("2", stopAt(110)) +
		lineAt(200, "INFO starting") +
		lineAt(201, "ERROR Fatal error during KafkaServer startup.\njava.net.BindException: in use")

	log += asBroker("1", startAt(300))
	texttest.CheckInOrder(t, summaryOf(log), "1 problem to act on", "listener")

	log += asBroker("2", startAt(310))
	summary := summaryOf(log)
	texttest.CheckInOrder(t, summary, "nothing to act on")
	checkAbsent(t, summary, "again and again")
}

// No line in log-cleaner.log names its broker.
func TestLogWithoutBrokerIDBelongsToBrokerInSameDirectory(t *testing.T) {
	dir := t.TempDir()
	files := map[string]string{
		"server.log.1":    startAt(0) + stopAt(100),
		"server.log":      startAt(200),
		"log-cleaner.log": lineAt(50, "ERROR [kafka-log-cleaner-thread-0]: Error due to\njava.lang.IllegalStateException: no"),
	}
	for name, log := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	summary := summaryOfSpan(replay.Span{}, readFiles(userfile.Path(dir)))

	texttest.CheckInOrder(t, summary, "nothing to act on", "Earlier:", "broker 3 stopped compacting")
}

func TestLinesOfOtherProgramsAreIgnored(t *testing.T) {
	const (
		zooKeeperExits = "ERROR Unexpected exception, exiting abnormally (org.apache.zookeeper.server.ZooKeeperServerMain)\njava.net.BindException: in use"
		outOfMemory    = "Terminating due to java.lang.OutOfMemoryError: Java heap space"
	)
	brokerContainer := inContainer("kafka-1", startAt(0))

	runSummaryCases(t, []summaryCase{
		{
			name:       "ZooKeeper's port is in use",
			log:        startAt(0) + lineAt(10, zooKeeperExits),
			want:       []string{"nothing to act on"},
			wantAbsent: []string{"listener"},
		},
		{
			name: "ZooKeeper runs out of heap",
			log:  startAt(0) + lineAt(10, zooKeeperExits) + "java.lang.OutOfMemoryError: Java heap space\n",
			want: []string{"nothing to act on"},
		},
		{
			name: "ZooKeeper logs in its own layout",
			log:  startAt(0) + "2025-03-04 14:00:10,000 [myid:1] - WARN  [main:Quorum@1] - no quorum\n",
			want: []string{"nothing to act on"},
		},
		{
			name: "ZooKeeper's line does not show that the broker runs",
			log:  startAt(0) + everySecond(10, 15, fetchDenied) + lineAt(900, zooKeeperExits),
			want: []string{"1 problem to act on", "its log ends at 14:00:15"},
		},
		{
			name: "another container runs out of memory",
			log:  brokerContainer + inContainer("app-1", outOfMemory),
			want: []string{"nothing to act on"},
		},
		{
			name: "ZooKeeper's container runs out of memory",
			log:  brokerContainer + inContainer("zk-1", lineAt(10, zooKeeperExits)+outOfMemory),
			want: []string{"nothing to act on"},
		},
		{
			name: "exit of the broker's container still counts",
			log:  brokerContainer + inContainer("zk-1", lineAt(10, zooKeeperExits)) + "kafka-1 exited with code 137\n",
			want: []string{"broker 3 was killed"},
		},
	})

	t.Run("Kafka Connect's log", func(t *testing.T) {
		connectLog := logOf(
			"INFO Kafka Connect started (org.apache.kafka.connect.runtime.Connect:57)",
			"WARN [Producer clientId=x] something new (org.apache.kafka.clients.NetworkClient:7)",
		)
		texttest.CheckInOrder(t, summaryOf(startAt(0), connectLog), "nothing to act on")
	})
}

// inContainer prefixes each line of a log with a container's name, as docker compose does.
func inContainer(name, log string) string {
	prefix := name + " | "
	return prefix + strings.ReplaceAll(strings.TrimSpace(log), "\n", "\n"+prefix) + "\n"
}
