package triage_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/texttest"
)

// These tests check a summary's scope, size and cost. Logs are built with lineAt and everySecond, whose
// numbers are seconds after 14:00:00, and with logOf, which puts lines one second apart (see
// helpers_test.go). A span is the period that the user asks about, which may be shorter than the log.

func TestSummaryCoversOnlyItsSpan(t *testing.T) {
	logs := readLogs(lineAt(0, brokerStarted) +
		everySecond(10, 20, fetchDenied) + // an authorization error, which a summary blames on an ACL
		lineAt(200, "ERROR something new") +
		lineAt(300, brokerStopping))

	// The first 15 seconds hold six of the denied fetches, and neither later line.
	beginning := summaryOfSpan(replay.Span{To: millisAt(15)}, logs)
	texttest.CheckInOrder(t, beginning, "1 problem", "has logged no shutdown by 14:00:15", "6 times")
	checkAbsent(t, beginning, "something new")

	// From second 100 on, the denied fetches are over.
	end := summaryOfSpan(replay.Span{From: millisAt(100)}, logs)
	texttest.CheckInOrder(t, end, "not serving", "shutting down", "1 error", "something new")
	checkAbsent(t, end, "ACL")
}

func TestStartAfterSpanDoesNotHideStoppedBroker(t *testing.T) {
	firstMinute := replay.Span{To: millisAt(60)}
	laterStart := lineAt(100, "INFO starting") + lineAt(101, brokerStarted)

	t.Run("clean stop", func(t *testing.T) {
		log := logOf(brokerStarted, brokerStopping, brokerStopped) + laterStart
		texttest.CheckInOrder(t, summaryOfSpan(firstMinute, readLogs(log)), "broker 3 shut down cleanly")
	})

	t.Run("killed", func(t *testing.T) {
		// Broker 3 logs no shutdown. Only the controller's list of live brokers shows that it is gone.
		const listing = "INFO [Controller id=1] Newly added brokers: , all live brokers: "
		brokerLog := lineAt(0, brokerStarted) + laterStart
		controllerLog := lineAt(1, listing+"1,3") + lineAt(20, listing+"1")
		summary := summaryOfSpan(firstMinute, readLogs(brokerLog, controllerLog))
		texttest.CheckInOrder(t, summary, "the controller lost it at 14:00:20")
	})
}

// The offline partition and the reassignment last into the span. The failed connection doesn't.
func TestProblemFromBeforeSpanIsReportedWhileItLasts(t *testing.T) {
	log := logOf(
		liveBrokers("3"),
		reassignmentBegins, // a-1 now has replicas on brokers 1, 2 and 4, none of which is live
		goesOffline("a-1"),
		cannotConnect, // on its own, this is reported as "could not fetch"
	) + lineAt(100, idleLine)

	summary := summaryOfSpan(replay.Span{From: millisAt(60)}, readLogs(log))

	texttest.CheckInOrder(t, summary, "To act on:", "a-1 went offline", "down: brokers 1, 2 and 4")
	checkAbsent(t, summary, "could not fetch")
}

func TestSimilarProblemsShareOneEntry(t *testing.T) {
	log := logOf(
		"INFO [Topic Deletion Manager 1] Halted deletion of topics a,b,c due to offline replicas",
		"INFO [Topic Deletion Manager 1] Deletion of topic b successfully completed",
	)

	// Topics a and c share an entry, which suggests the command "why topic a".
	texttest.CheckInOrder(t, summaryOf(log),
		"To act on", "deletion of a, c is waiting for a replica", "why topic a ",
		"Earlier:", "deletion of b was put off")
}

// If the end of a log doesn't fit in the dashboard's memory, the rest allows no conclusions.
func TestPartlyLoadedLogHasNoSummary(t *testing.T) {
	logs := readLogs(everySecond(1, 3000, "WARN something new") + lineAt(3001, fetchDenied))
	fromFirstEntry := func(*replay.Entry) bool { return true }
	const enoughBytes, tooFewBytes = 1 << 30, 50_000

	whole := must(logs.Load(replay.Span{}, enoughBytes, fromFirstEntry))
	if whole.Frame.Summary == nil {
		t.Error("the whole log has no summary, want one")
	}

	part := must(logs.Load(replay.Span{}, tooFewBytes, fromFirstEntry))
	if part.Frame.Summary != nil {
		t.Errorf("a part of the log has the summary %v, want none", part.Frame.Summary)
	}
}

func TestSummaryMasksSecrets(t *testing.T) {
	summary := summaryOf(logOf(
		"ERROR Exiting Kafka.\njava.lang.RuntimeException: bad password=hunter2",
		"WARN token=hunter2",
	))

	texttest.CheckInOrder(t, summary, "masked", "masked")
	checkAbsent(t, summary, "hunter2")
}

// However many problems there are, each is either listed or counted in "... and N more".
func TestSummaryHasAtMostFortyLines(t *testing.T) {
	const maxLines = 40
	random := rand.New(rand.NewPCG(1, 2))
	for range rounds.Of(30, 500) {
		// Either kind of failure alone can be too many to list.
		eventFailures := random.IntN(45)
		deletionFailures := random.IntN(45)
		stoppingBrokers := 1 + random.IntN(9)

		summary := summaryOf(crowdedLog(eventFailures, deletionFailures, stoppingBrokers))

		if lines := strings.Count(summary, "\n"); lines > maxLines {
			t.Fatalf("got %d lines, want at most %d:%s", lines, maxLines, summary)
		}
		listed, omitted := countListedProblems(summary), countOmittedProblems(summary)
		if want := eventFailures + deletionFailures; listed+omitted != want {
			t.Fatalf("got %d problems listed and %d counted, want %d in all:%s", listed, omitted, want, summary)
		}
		texttest.CheckInOrder(t, summary, "Not explained: 1 warning")
	}
}

// crowdedLog returns a log with the given failures, and one unknown warning. Each failure has its own
// exception, which makes it a separate problem. The stopping brokers aren't problems, but they compete
// with the problems for the summary's lines.
func crowdedLog(eventFailures, deletionFailures, stoppingBrokers int) string {
	var log string
	for i := range eventFailures {
		log += lineAt(i, fmt.Sprintf("ERROR [Controller id=1] Error processing event X\njava.lang.Kind%dException: no", i))
	}
	for i := range deletionFailures {
		log += lineAt(50+i, fmt.Sprintf("ERROR Exception while deleting x\njava.lang.Kind%dException: no", i))
	}
	for i := range stoppingBrokers {
		log += lineAt(100, fmt.Sprintf("INFO [KafkaServer id=%d] shutting down", i+2))
	}
	return log + lineAt(101, "WARN something new")
}

// countListedProblems counts the entries of problems that were logged once. Each such entry says
// "(1 time, " and then when.
func countListedProblems(summary string) int { return strings.Count(summary, "(1 time, ") }

// countOmittedProblems returns the N in a summary's line "... and N more", or 0 if there is no such line.
func countOmittedProblems(summary string) int {
	var n int
	if _, rest, found := strings.Cut(summary, "\n... and "); found {
		must(fmt.Sscan(rest, &n))
	}
	return n
}

// While it builds a summary, kstate must count repeated lines rather than keep them.
func TestRepeatedLinesTakeNoMemory(t *testing.T) {
	const (
		repeats    = 4000
		totalLines = 2 * repeats
		earlyLine  = 100
		maxGrowth  = 8 * totalLines // in bytes: no more than one pointer for each line
	)
	logs := readLogs(everySecond(1, repeats, fetchDenied) + everySecond(1, repeats, "WARN something new"))

	// Measure the heap near the start of the log, and at its last line.
	var lines int
	var earlyHeap, lateHeap int64
	_, err := logs.Lines(replay.Span{}, func(*replay.Line) error {
		lines++
		switch lines {
		case earlyLine:
			earlyHeap = liveHeapBytes()
		case totalLines:
			lateHeap = liveHeapBytes()
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}

	if lines < totalLines {
		t.Fatalf("got %d lines, want %d", lines, totalLines)
	}
	if growth := lateHeap - earlyHeap; growth > maxGrowth {
		t.Errorf("the heap grew by %d bytes from line %d to line %d, want at most %d", growth, earlyLine, totalLines, maxGrowth)
	}
}

func liveHeapBytes() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
