package triage_test

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/logs/triage"
	"kstate/internal/testkit/texttest"
	"kstate/internal/util/limit"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
)

// Most tests in this package write a short broker log, summarize it as kstate replay does, and look
// for phrases in the printed summary. Logs begin at 14:00:00, and times are given in seconds from
// then. Unless its lines say otherwise, a log is broker 3's. For example:
//
//	log := lineAt(0, brokerStarted) + everySecond(10, 15, fetchDenied)
//	texttest.CheckInOrder(t, summaryOf(log), "1 problem to act on", "ClusterAction")

var logBegins = time.Date(2025, 3, 4, 14, 0, 0, 0, time.UTC)

const stampLayout = "[2006-01-02 15:04:05,000]"

// These lines follow the format strings in Kafka's source.
const (
	// A broker's life cycle.
	brokerStarted    = "INFO [KafkaServer id=3] started"
	brokerStopping   = "INFO [KafkaServer id=3] shutting down"
	brokerStopped    = "INFO [KafkaServer id=3] shut down completed"
	brokerRegistered = "INFO Registered broker 3 at path /brokers/ids/3 with addresses: PLAINTEXT://k3:9092"
	uncleanRecovery  = "INFO Recovering 2 logs from /d since no clean shutdown file was found"
	sessionExpired   = "INFO [ZooKeeperClient Kafka server] Session expired."

	// idleLine shows only that the broker is still running.
	idleLine = "INFO [GroupMetadataManager brokerId=3] Removed 0 expired offsets in 0 milliseconds."

	// Broker 3 fails to fetch from broker 2.
	fetcherPrefix       = "[ReplicaFetcher replicaId=3, leaderId=2, fetcherId=0] "
	disconnectException = "\njava.io.IOException: Connection to 2 was disconnected before the response was read"
	cannotConnect       = "WARN " + fetcherPrefix + "Connection to node 2 (k2/10.0.0.2:9092) could not be established. Broker may not be available."
	fetchUnanswered     = "WARN " + fetcherPrefix + "Error in response for fetch request" + disconnectException
	fetchDenied         = "ERROR " + fetcherPrefix + "Error for partition a-1 at offset 0\norg.apache.kafka.common.errors.TopicAuthorizationException: Topic authorization failed."
	inconsistentTopicID = "WARN " + fetcherPrefix + "Received INCONSISTENT_TOPIC_ID from the leader for partition a-1. This error may be returned transiently"

	// Broker 3 is the controller.
	controllerPrefix   = "INFO [Controller id=3] "
	deletionPrefix     = "INFO [Topic Deletion Manager 3] "
	resigned           = controllerPrefix + "Resigned"
	assignmentUpdated  = controllerPrefix + "Successfully updated assignment of partition a-1 to ReplicaAssignment"
	reassignmentBegins = assignmentUpdated + "(replicas=4,2,1, addingReplicas=4, removingReplicas=1)"
)

// electedIn returns the line with which broker 3 becomes the controller.
func electedIn(epoch int) string {
	return fmt.Sprint(controllerPrefix, "3 successfully elected as the controller. Epoch incremented to ", epoch)
}

// liveBrokers returns the line in which the controller lists the live brokers.
func liveBrokers(ids string) string {
	return controllerPrefix + "Newly added brokers: , all live brokers: " + ids
}

// goesOffline returns the line in which the controller fails to elect a leader for a partition.
func goesOffline(partition string) string {
	return "ERROR [Controller id=3 epoch=1] Controller 3 epoch 1 failed to change state for partition " + partition +
		" from OfflinePartition to OnlinePartition"
}

// lineAt returns a log of one line, with the timestamp of the given second.
func lineAt(second int, line string) string {
	return logBegins.Add(time.Duration(second)*time.Second).Format(stampLayout) + " " + line + "\n"
}

// everySecond returns a log that repeats a line from one second to another, inclusive.
func everySecond(from, to int, line string) string {
	var log strings.Builder
	for second := from; second <= to; second++ {
		log.WriteString(lineAt(second, line))
	}
	return log.String()
}

// logOf returns a log of the lines, one per second from second 0.
func logOf(lines ...string) string {
	var log string
	for second, line := range lines {
		log += lineAt(second, line)
	}
	return log
}

// startAt returns the log of a start that takes five seconds, and includes the given lines.
func startAt(second int, lines ...string) string {
	log := lineAt(second, "INFO starting")
	for _, line := range lines {
		log += lineAt(second+1, line)
	}
	return log + lineAt(second+4, brokerRegistered) + lineAt(second+5, brokerStarted)
}

// stopAt returns the log of a clean shutdown that takes one second.
func stopAt(second int) string {
	return lineAt(second, brokerStopping) + lineAt(second+1, brokerStopped)
}

// diskFillsAt returns the log of a broker that exits because its only disk is full.
func diskFillsAt(second int) string {
	return lineAt(second, "ERROR Error while appending records to a-1 in dir /d\njava.io.IOException: No space left on device") +
		lineAt(second, "ERROR Shutdown broker because all log dirs in /d have failed")
}

// realLogs returns the contents of the real brokers' logs in testdata whose names match a glob pattern.
func realLogs(pattern string) []string {
	var logs []string
	for _, path := range must(filepath.Glob("testdata/" + pattern + ".log.gz")) {
		logs = append(logs, must(userfile.Read(userfile.Path(path), limit.Tree)))
	}
	return logs
}

// millisAt returns a second of the log in Unix milliseconds, as a replay.Span needs it.
func millisAt(second int64) int64 { return logBegins.UnixMilli() + 1000*second }

// readLogs reads each text as a separate log file.
func readLogs(texts ...string) *replay.Source {
	var files []userfile.Source
	for i, text := range texts {
		files = append(files, userfile.Stream(fmt.Sprint("log", i), strings.NewReader(text)))
	}
	return readFiles(files...)
}

func readFiles(files ...userfile.Source) *replay.Source {
	return must(replay.Logs(context.Background(), files, "", time.UTC, func(string) {}))
}

// summaryOf returns the printed summary of the logs.
func summaryOf(logs ...string) string { return summaryOfSpan(replay.Span{}, readLogs(logs...)) }

// summaryOfSpan returns the printed summary of a part of the logs.
func summaryOfSpan(span replay.Span, logs *replay.Source) string {
	entries := must(logs.Lines(span, func(*replay.Line) error { return nil }))

	var text strings.Builder
	printer := term.NewPrinter(&text)
	triage.Print(printer, entries)
	if err := printer.Flush(); err != nil {
		panic(err)
	}
	return text.String()
}

// nowSection returns the part of a summary that describes the present.
func nowSection(summary string) string {
	_, section, _ := strings.Cut(summary, "Now:")
	for _, laterHeading := range []string{"Earlier:", "Harmless:", "Not in these"} {
		section, _, _ = strings.Cut(section, "\n"+laterHeading)
	}
	return strings.Trim(section, "\n")
}

// A summaryCase is a log and the phrases that its summary must and must not contain.
type summaryCase struct {
	name       string
	log        string
	want       []string // in this order
	wantAbsent []string
}

func runSummaryCases(t *testing.T, tests []summaryCase) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(tt.log)
			texttest.CheckInOrder(t, summary, tt.want...)
			checkAbsent(t, summary, tt.wantAbsent...)
		})
	}
}

// checkAbsent checks that a summary contains none of the phrases.
func checkAbsent(t *testing.T, summary string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if strings.Contains(summary, phrase) {
			t.Errorf("unwanted %q in:%s", phrase, summary)
		}
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
