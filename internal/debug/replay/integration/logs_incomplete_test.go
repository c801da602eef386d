package integration_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/history"
)

// A replay reconstructs a cluster's history from Kafka's state-change logs. These tests check that it draws what
// it can from partial logs, and claims nothing more. The helpers that read and query logs are in helpers_test.go.
//
// Where data is damaged or missing, a replay emits a warning, which its API calls a "doubt". A listing shows it
// as a line of its own. The dashboard counts the warnings in Frame.Doubts, and shows them in Frame.Notices.

func TestEmptyFileIsReportedAsEmpty(t *testing.T) {
	files := []userfile.Source{userfile.Stream("server.log", strings.NewReader(""))}
	discardMessages := func(string) {}

	_, err := replay.OpenRecording(t.Context(), replay.RecordingOptions{AnyFiles: files, Notify: discardMessages})

	if want := "server.log is empty"; err == nil || err.Error() != want {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

// In each of these log fragments, controller 1 elects broker 2 for partition a-b-3.
// The first two follow the format strings in the source of those Kafka versions.
var electionFragments = map[string]string{
	// Only the second line has the ISR and the leader epoch. The third has an older leader epoch,
	// so its leader must not replace the elected one.
	"0.11": `[2017-07-01 03:12:00,001] TRACE Controller 1 epoch 4 changed partition [a-b,3] from OfflinePartition to OnlinePartition with leader 2 (state.change.logger)
[2017-07-01 03:12:00,002] TRACE Controller 1 epoch 4 sending become-leader LeaderAndIsr request (Leader:2,ISR:2,3,LeaderEpoch:7,ControllerEpoch:4) to broker 2 for partition [a-b,3] (state.change.logger)
[2017-07-01 03:12:00,003] TRACE Broker 3 received LeaderAndIsr request PartitionState(controllerEpoch=4, leader=1, leaderEpoch=6, isr=1,2,3, zkVersion=8, replicas=1,2,3) correlation id 5 from controller 1 epoch 4 for partition [a-b,3] (state.change.logger)`,

	"1.0": `[2018-07-01 03:12:00,001] TRACE [Controller id=1 epoch=4] Changed partition a-b-3 from OfflinePartition to OnlinePartition with state {"leader":2,"leader_epoch":7,"isr":[2,3]} (state.change.logger)`,

	// The election has grep's prefix. Above it is a line of a stack trace, and below it a line that was cut off.
	"pasted from grep": "  at kafka.Foo(Foo.scala:1)\r\n" +
		"b1/state-change.log:17:2026-12-17T03:12:00.001+01:00 INFO [Controller id=1 epoch=4] Changed partition a-b-3 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=2, leaderEpoch=7, isr=List(2, 3), zkVersion=9)\r\n" +
		"[2026-12",
}

func TestLogFragmentShowsItsElection(t *testing.T) {
	const wantChange = "controller 1  leader 2, ISR 2,3, leader epoch 7"
	wantTransitions := []string{"a-b-3 OfflinePartition OnlinePartition"}
	for name, log := range electionFragments {
		t.Run(name, func(t *testing.T) {
			source := readLogs(log)

			if got := sortedTransitions(t, source); !slices.Equal(got, wantTransitions) {
				t.Errorf("got the transitions %q, want %q", got, wantTransitions)
			}

			lines := leadershipHistory(source, "a-b-3")
			if len(lines) != 1 || !strings.HasSuffix(lines[0].String(), wantChange) {
				t.Errorf("got the history %v, want one line that ends in %q", lines, wantChange)
			}

			// No line says whether a broker is up.
			brokers := lastMoment(source).Brokers
			if len(brokers) == 0 {
				t.Fatal("got no brokers, want those that the log mentions")
			}
			for _, broker := range brokers {
				if broker.State != history.BrokerUnknown {
					t.Errorf("got the broker %+v, want its state unknown", broker)
				}
			}
		})
	}
}

func TestTruncatedGzipIsReadUpToDamage(t *testing.T) {
	const (
		minLines     = 40      // a lower bound for what the intact half yields
		historyBytes = 1 << 20 // the memory allowed for loading it
	)
	whole := must(os.ReadFile("../testdata/kafka-3.9.2/broker-1/state-change.log.gz"))
	half := string(whole[:len(whole)/2])

	// The listing shows what is readable, and ends with a warning.
	lines := listLines(t, readLogs(half))
	if len(lines) < minLines {
		t.Fatalf("got %d lines, want at least %d: %v", len(lines), minLines, lines)
	}
	last := lines[len(lines)-1]
	if kindOfWarning := last.Doubt; kindOfWarning != "damaged" {
		t.Errorf("got the last line %v, want a warning about the damage", last)
	}

	// The dashboard counts that warning.
	loaded := must(loadLatest(readLogs(half), historyBytes))
	if warnings := loaded.Frame.Doubts; warnings != 1 {
		t.Errorf("the dashboard would count %d warnings, want 1", warnings)
	}
}

// A partition of a deleted topic must not appear as online or offline just because log lines are missing.
// In these recorded logs, broker 1 is the controller that deletes the topic orders.
func TestDeletedTopicIsGoneInIncompleteLogs(t *testing.T) {
	controllerLog := readGzip("../testdata/kafka-3.9.2/broker-1/state-change.log.gz")
	logs := map[string]string{
		"only broker 2's log":          readGzip("../testdata/kafka-3.9.2/broker-2/state-change.log.gz"),
		"broker 1's log without TRACE": regexp.MustCompile(`.* TRACE .*`).ReplaceAllString(controllerLog, ""),
	}
	for name, log := range logs {
		got := lastMoment(readLogs(log)).View.PartitionState(model.TP("orders", 0))
		if got != model.NoPartitionState {
			t.Errorf("%s: orders-0 is %s, want it to have no state", name, got)
		}
	}
}

// A source that never lists the brokers does not show that one is down.
func TestUnknownBrokersDoNotCountAsDown(t *testing.T) {
	log := timestamped("INFO [Controller id=3 epoch=6] Changed partition a-1 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=1, isr=List(5, 6), zkVersion=1)")

	view := lastMoment(readLogs(log)).View

	if view.ShowsWhoIsDown() {
		t.Error("the view claims to know which brokers are down, although the log never lists them")
	}
}

// The warning that the beginning of a history doesn't fit in memory has two possible origins: a source that skips
// its oldest data, and loading, which drops the oldest records. If both apply, the operator must get it only once.
func TestHistoryThatDoesNotFitIsReportedOnce(t *testing.T) {
	const (
		line         = "[2026-01-01 00:01:00,001] TRACE [Controller id=1 epoch=1] Changed partition a-%d state from NonExistentPartition to NewPartition\n"
		lineCount    = 2000
		historyBytes = 10_000 // far too little for that many lines
	)
	var log strings.Builder
	for partition := range lineCount {
		fmt.Fprintf(&log, line, partition)
	}
	source := withSkippedBeginning(readLogs(log.String()))

	frame := must(loadLatest(source, historyBytes)).Frame

	if frame.History.First == 0 {
		t.Error("the history starts at record 0, want its beginning left out")
	}
	if len(frame.Notices) != 1 {
		t.Errorf("got the warnings %v, want one", frame.Notices)
	}
}

// withSkippedBeginning returns a source that warns that its beginning doesn't fit in memory, and then plays rest.
func withSkippedBeginning(rest *replay.Source) *replay.Source {
	return &replay.Source{Play: func(p *replay.Player) error {
		const kindOfWarning = "cut"
		p.Warn(kindOfWarning, replay.BeginningDoesNotFit) // loading warns with the same text
		return rest.Play(p)
	}}
}

// FuzzLogs checks that, whatever a log says, the state before each record can be reconstructed exactly.
func FuzzLogs(f *testing.F) {
	for _, log := range electionFragments {
		f.Add(log)
	}
	f.Add("[2026-12-17 03:12:00,001] INFO Halted deletion of topics a, due to offline\n" +
		"[2026-12-17 03:12:00,001] TRACE Changed state of replica 1 for partition a-0 from OfflineReplica to NonExistentReplica")

	f.Fuzz(func(t *testing.T, log string) {
		loaded, err := loadLatest(readLogs(log), ampleBytes)
		if err != nil {
			return // a log may be rejected
		}
		records := loaded.Frame.History
		for n := range records.N {
			if moment, warning := records.Moment(n); moment == nil || warning != "" {
				t.Errorf("record %d: got the warning %q, want an exact state", n, warning)
			}
		}
	})
}
