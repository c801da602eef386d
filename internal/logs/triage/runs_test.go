package triage_test

import (
	"testing"

	"kstate/internal/testkit/texttest"
)

// A run is a broker's life from one start to the next. These tests check which problems of earlier
// runs a summary still counts as current. The numbers given to lineAt, startAt, stopAt and so on are
// seconds after 14:00:00, and a start takes five. See helpers_test.go, also for summaryCase.

func TestProblemsAcrossRestarts(t *testing.T) {
	const (
		recordsLost       = "WARN " + fetcherPrefix + "Truncating a-1 to offset 5 below high watermark 9"
		badCheckpoint     = "ERROR Error while reading checkpoint file /d/x\njava.io.IOException: Malformed line in checkpoint file (/d/x)"
		noShutdownMarker  = "INFO Attempting recovery for all logs in /d since no clean shutdown file was found"
		outOfHeap         = "ERROR [KafkaApi-3] Unexpected error\njava.lang.OutOfMemoryError: Java heap space"
		diskFullAtStartup = "ERROR [KafkaServer id=3] Fatal error during KafkaServer startup.\njava.io.IOException: No space left on device"
	)
	twoFailedStarts := lineAt(100, "INFO starting") + lineAt(101, diskFullAtStartup) +
		lineAt(110, "INFO starting") + lineAt(111, diskFullAtStartup)
	diskFillsTwice := diskFillsAt(1000) + startAt(1100) + diskFillsAt(2000) + startAt(2100)

	// Each log follows a successful start at second 0.
	tests := []summaryCase{
		{
			name: "start ends the broker's own problem",
			log:  diskFillsAt(10) + startAt(100, uncleanRecovery),
			want: []string{
				nothingToActOn,
				"Earlier:",
				"disk space (1 time, at 14:00:10): the broker started at 14:01:45",
			},
			wantAbsent: []string{"Cause", "unclean"},
		},
		{
			name: "first of several starts ends it",
			log:  diskFillsAt(10) + startAt(100) + stopAt(200) + startAt(300),
			want: []string{"disk space", "started at 14:01:45"},
		},
		{
			name: "unfinished start does not end it",
			log:  diskFillsAt(10) + lineAt(100, "INFO starting"),
			want: []string{needsAction, "is starting", "disk space"},
		},
		{
			name:       "later starts fail for the same reason",
			log:        diskFillsAt(10) + twoFailedStarts,
			want:       []string{needsAction, "disk space (3 times"},
			wantAbsent: []string{"Earlier"},
		},
		{
			name: "start succeeds after failed ones",
			log:  diskFillsAt(10) + twoFailedStarts + startAt(200),
			want: []string{nothingToActOn},
		},
		{
			name: "same fault ends two runs in a row",
			log:  diskFillsTwice,
			want: []string{needsAction, "disk space (2 times", "run after run"},
		},
		{
			name: "much longer run follows those two",
			log:  diskFillsTwice + lineAt(9000, idleLine),
			want: []string{nothingToActOn},
		},
		{
			name: "repeated kills with nothing to recover",
			log:  startAt(600, noShutdownMarker) + startAt(1200, noShutdownMarker) + startAt(1800, noShutdownMarker),
			want: []string{needsAction, "unclean shutdown (3 times"},
		},
		{
			name: "out of heap before each stop",
			log: lineAt(600, outOfHeap) + stopAt(601) + startAt(610) +
				lineAt(1200, outOfHeap) + stopAt(1201) + startAt(1210),
			want: []string{needsAction, "heap (2 times", "run after run"},
		},
		{
			name:       "lines follow the exit without a start",
			log:        diskFillsAt(10) + everySecond(30, 35, cannotConnect),
			want:       []string{"disk space", "Not known to be over", "could not fetch"},
			wantAbsent: []string{"has not started since"},
		},
		{
			name: "lines follow the exit for a long time",
			log:  diskFillsAt(10) + lineAt(30, idleLine) + lineAt(900, idleLine),
			want: []string{nothingToActOn, "was running again by 14:00:30"},
		},
		{
			name: "warning precedes the start",
			log: diskFillsAt(10) +
				lineAt(99, "WARN supplied but isn't a known config") +
				startAt(100, uncleanRecovery),
			want:       []string{nothingToActOn},
			wantAbsent: []string{"unclean"},
		},
		{
			name: "two kills",
			log:  startAt(1000, uncleanRecovery) + startAt(2000, uncleanRecovery),
			want: []string{nothingToActOn},
		},
		{
			name: "three kills",
			log:  startAt(1000, uncleanRecovery) + startAt(2000, uncleanRecovery) + startAt(3000, uncleanRecovery),
			want: []string{needsAction, "unclean shutdown (3 times", "dmesg"},
		},
		{
			name: "lost records outlast a restart",
			log:  lineAt(10, recordsLost) + stopAt(20) + startAt(100) + lineAt(9000, idleLine),
			want: []string{needsAction, "DATA LOSS"},
		},
		{
			name: "lost records are listed after a new problem",
			log:  lineAt(10, recordsLost) + everySecond(9000, 9005, fetchDenied),
			want: []string{"2 problems", "ClusterAction", "DATA LOSS"},
		},
		{
			name: "fault may recur soon after the start",
			log:  lineAt(10, badCheckpoint) + startAt(100),
			want: []string{needsAction, "has not logged it since"},
		},
		{
			name: "fault has not recurred after the start",
			log:  lineAt(10, badCheckpoint) + startAt(100) + lineAt(140, idleLine),
			want: []string{nothingToActOn},
		},
		{
			name: "restart does not end another broker's outage",
			log:  everySecond(10, 200, cannotConnect) + stopAt(201) + startAt(210),
			want: []string{needsAction, "could not fetch from broker 2"},
		},
		{
			name: "same problem a day earlier is separate",
			log:  everySecond(10, 15, fetchDenied) + everySecond(90_000, 90_001, fetchDenied),
			want: []string{needsAction, "(2 times", "Earlier:", "(6 times"},
		},
		{
			name: "session has just expired",
			log:  lineAt(10, sessionExpired) + lineAt(12, brokerRegistered),
			want: []string{needsAction, "registered again at 14:00:12"},
		},
		{
			name: "session expired long ago",
			log:  lineAt(10, sessionExpired) + lineAt(12, brokerRegistered) + stopAt(9000) + startAt(9100),
			want: []string{nothingToActOn, "registered again at 14:00:12"},
		},
		{
			name: "unknown warning in an earlier run",
			log:  lineAt(10, "WARN something new") + stopAt(20) + startAt(100),
			want: []string{"cannot explain 1 line before the last start", "Earlier:", "something new"},
		},
		{
			name: "unknown warning does not rule out a kill",
			log:  lineAt(10, "WARN something new"),
			want: []string{"without a shutdown", "it was killed", "Not explained"},
		},
		{
			name: "recovery thread logs after the exit",
			log: lineAt(100, "INFO starting") +
				lineAt(101, diskFullAtStartup) +
				lineAt(102, "INFO Recovering unflushed segment 0") +
				lineAt(102, brokerStopping),
			want:       []string{"stopped by an error"},
			wantAbsent: []string{"wait"},
		},
		{
			name:       "start is missing from the log",
			log:        stopAt(10) + lineAt(9000, idleLine),
			want:       []string{"broker 3's log ends at 16:30:00"},
			wantAbsent: []string{"has not started since"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(startAt(0) + tt.log)
			texttest.CheckInOrder(t, summary, tt.want...)
			checkAbsent(t, summary, tt.wantAbsent...)
		})
	}
}

func TestOngoingProblemIsListedBeforeOneFromEarlierRun(t *testing.T) {
	const wrongPassword = "ERROR " + fetcherPrefix + "Connection to node 2 failed authentication due to: Invalid username or password"
	deniedThenRestarting := everySecond(0, 5, fetchDenied) + lineAt(6, brokerStopped) + lineAt(7, "INFO starting")
	thenLoginFails := deniedThenRestarting + lineAt(9, brokerStarted) + everySecond(10, 20, wrongPassword)

	runSummaryCases(t, []summaryCase{
		{
			name: "only the new problem goes on",
			log:  thenLoginFails,
			want: []string{"refused the login", "ClusterAction", "has not logged it since"},
		},
		{
			name: "both go on",
			log:  thenLoginFails + lineAt(21, fetchDenied),
			want: []string{"ClusterAction", "refused the login"},
		},
		{
			name: "completed recovery does not go on",
			log:  deniedThenRestarting + lineAt(8, "INFO Recovering unflushed segment 0") + lineAt(9, brokerStarted),
			want: []string{"ClusterAction", "Earlier:", "unclean shutdown"},
		},
	})
}

// A broker may log that it has started although one of its listeners has failed.
func TestListenerFailureLastsUntilNextRun(t *testing.T) {
	log := logOf(
		"INFO starting",
		"ERROR Unable to start acceptor\norg.apache.kafka.common.KafkaException: Socket server failed to bind to :9092",
		brokerStarted,
	)

	sameRun := log + lineAt(600, idleLine)
	texttest.CheckInOrder(t, summaryOf(sameRun), "To act on:", "could not open a listener")

	nextRun := log + lineAt(600, "INFO starting") + lineAt(601, brokerStarted)
	texttest.CheckInOrder(t, summaryOf(nextRun), nothingToActOn)
}
