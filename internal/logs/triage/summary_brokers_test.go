package triage_test

import (
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check what a summary says about the state of each broker when its log ends. logOf puts
// lines one second apart, and lineAt puts a line at a given second after 14:00:00. See helpers_test.go
// for those, and for summaryCase.

func TestSummaryReportsBrokerStateAtEndOfLog(t *testing.T) {
	const startFails = "ERROR [KafkaServer id=3] Fatal error during KafkaServer startup. Prepare to shutdown\n" +
		"java.lang.IllegalArgumentException: no such thing"
	runSummaryCases(t, []summaryCase{
		{
			name: "started",
			log: logOf(
				"INFO starting",
				"INFO Loading logs.",
				"INFO Logs loading complete in 5 ms.",
				brokerStarted,
				idleLine,
			),
			want: []string{"nothing to act on", "broker 3 started at"},
		},
		{
			name: "stopped",
			log:  logOf(brokerStarted, brokerStopping, brokerStopped, brokerStopping),
			want: []string{"broker 3 shut down cleanly"},
		},
		{
			name: "stopped, in the wording of 0.11",
			log:  logOf("INFO [Kafka Server 3], shutting down", "INFO [Kafka Server 3], shut down completed"),
			want: []string{"broker 3 shut down cleanly"},
		},
		{
			name:       "still stopping",
			log:        logOf(brokerStarted, brokerStopping),
			want:       []string{"ends while broker 3 is shutting down"},
			wantAbsent: []string{"cleanly"},
		},
		{
			name: "controlled shutdown failed",
			log: logOf(
				brokerStopping,
				"WARN [KafkaServer id=3] Proceeding to do an unclean shutdown as all the controlled shutdown attempts failed",
				brokerStopped,
			),
			want:       []string{"still led partitions"},
			wantAbsent: []string{"down cleanly"},
		},
		{
			name:       "start failed",
			log:        logOf("INFO starting", startFails, brokerStopping, brokerStopped),
			want:       []string{"1 problem to act on", "stopped by an error", "no such thing"},
			wantAbsent: []string{"cleanly"},
		},
		{
			name: "start failed after another error",
			log:  logOf(fetchDenied, startFails),
			want: []string{"2 problems to act on", "no such thing", "ClusterAction"},
		},
		{
			name: "start succeeded after a failure",
			log:  logOf("INFO starting", startFails, brokerStopped, "INFO starting", brokerStarted),
			want: []string{"nothing to act on", "broker 3 started at", "Earlier:", "exited with an error"},
		},
		{
			name: "recovering two directories",
			log: logOf(
				"INFO KafkaConfig values:\n\tbroker.id = 7",
				"INFO Loading logs from log dirs ArrayBuffer(/a, /b)",
				"INFO Recovering 8 logs from /a since no clean shutdown file was found",
				"INFO Recovering 4 logs from /b since no clean shutdown file was found",
				"INFO Completed load of Log(dir=/a/x-1) with 1 segments in 9ms (2/8 completed in /a)",
				"INFO Completed load of Log(dir=/b/x-2) with 1 segments in 9ms (1/4 completed in /b)",
				"INFO [LogLoader partition=x-3, dir=/a] Recovering unflushed segment 5. 5/20 recovered for x-3.",
			),
			want: []string{"broker 7 is recovering", "3 of 12 logs", "5 of 20 segments of x-3", "wait"},
		},
		{
			name: "recovering in 1.1",
			log: logOf(
				"INFO Loading logs.",
				"INFO [Log partition=x-1, dir=/a] Recovering unflushed segment 0",
				"INFO [Log partition=x-1, dir=/a] Completed load of log with 1 segments",
			),
			want: []string{"is recovering", "1 log done"},
		},
		{
			name: "first start in 2.8 has nothing to recover",
			log: logOf(
				"INFO Attempting recovery for all logs in /a since no clean shutdown file was found",
				brokerStarted,
			),
			want: []string{"nothing to act on"},
		},
		{
			name: "recovering in 2.8",
			log: logOf(
				"INFO Attempting recovery for all logs in /a since no clean shutdown file was found",
				"INFO Completed load of Log(dir=/a/x-1) with 1 segments in 9ms (2/8 loaded in /a)",
			),
			want: []string{"is recovering", "2 of 8 logs"},
		},
		{
			name: "recovery completed",
			log:  logOf("INFO [Log partition=x-1, dir=/a] Recovering unflushed segment 0", brokerStarted),
			want: []string{"broker 3 started", "unclean shutdown", "dmesg", "the broker started at"},
		},
		{
			name: "recovery of KRaft's metadata log is routine",
			log: logOf(
				"INFO starting",
				"INFO [LogLoader partition=__cluster_metadata-0, dir=/a] Recovering unflushed segment 0. 0/1 recovered for __cluster_metadata-0.",
				brokerStarted,
			),
			want:       []string{"nothing to act on"},
			wantAbsent: []string{"unclean"},
		},
		{
			name:       "started in KRaft mode",
			log:        logOf("INFO Loading logs.", "INFO [KafkaRaftServer nodeId=3] Kafka Server started"),
			want:       []string{"started at"},
			wantAbsent: []string{"loading"},
		},
		{
			name:       "new replica is loaded after the start",
			log:        logOf(brokerStarted, "INFO [Log partition=x-1, dir=/a] Completed load of log with 1 segments"),
			want:       []string{"broker 3 started"},
			wantAbsent: []string{"loading"},
		},
		{
			name:       "two brokers in one log",
			log:        logOf("INFO starting", "INFO [KafkaServer id=1] started", "INFO starting", brokerStarted),
			want:       []string{"broker 1 started", "broker 3 started"},
			wantAbsent: []string{"starting"},
		},
		{
			name: "no start or stop in the log",
			log:  logOf(idleLine),
			want: []string{"nothing to act on", "Not in these logs: broker starts", "state-change.log"},
		},
	})
}

func TestConcatenatedLogsEndSeparately(t *testing.T) {
	log := lineAt(0, "INFO [KafkaServer id=1] started") + lineAt(0, brokerStarted) + lineAt(500, idleLine)

	texttest.CheckInOrder(t, summaryOf(log),
		"broker 1 started at 14:00:00; its log ends at 14:00:00",
		"broker 3 started at 14:00:00; its log ends at 14:08:20")
}

// "Nothing to act on" must come with its limits, and not at all while something is in doubt.
func TestAllClearNeedsEvidence(t *testing.T) {
	runSummaryCases(t, []summaryCase{
		{
			name:       "clean stop",
			log:        logOf(brokerStarted, brokerStopping, brokerStopped),
			want:       []string{"nothing to act on."},
			wantAbsent: []string{"dmesg"},
		},
		{
			name: "log ends without a stop",
			log:  logOf(brokerStarted, idleLine),
			want: []string{"nothing to act on, unless a broker has died since.", "dmesg"},
		},
		{
			name: "rotated log has neither start nor stop",
			log:  logOf(idleLine),
			want: []string{"unless a broker has died since", "dmesg"},
		},
		{
			name:       "unknown warning",
			log:        logOf(brokerStarted, "WARN something new"),
			want:       []string{"cannot explain 1 line", "something new", "Next: read"},
			wantAbsent: []string{"nothing to act on"},
		},
		{
			name:       "broker is still loading",
			log:        logOf("INFO Loading logs."),
			want:       []string{"not serving"},
			wantAbsent: []string{"nothing to act on"},
		},
		{
			name:       "problem may still last",
			log:        everySecond(0, 5, cannotConnect),
			want:       []string{"not known to be over"},
			wantAbsent: []string{"nothing to act on"},
		},
		{
			name:       "unknown error after a problem that is over",
			log:        everySecond(0, 5, cannotConnect) + lineAt(60, "ERROR something new"),
			want:       []string{"Not explained", "Earlier:"},
			wantAbsent: []string{"nothing to act on"},
		},
	})
}
