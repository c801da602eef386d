package cli

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/journal"
	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/frame"
)

// These tests check that kstate still replays the journals that earlier releases recorded. They parse
// each journal as plain JSON lines, so that they don't rely on kstate's own reader.

func TestStoredJournals(t *testing.T) {
	forEachStoredFile(t, "*.journal", 48, func(t *testing.T, path string) {
		runKstate(t, "replay", path).wantExit(exitOK).wantInStdout("move replica")
		loaded := clitest.LoadHistory(t, path)
		steps := recordedSteps(t, path)
		checkRecordCount(t, &loaded.Frame, len(steps))

		for n, want := range steps {
			record := loaded.Frame.History.Record(n)
			if _, undecoded := record.Step.(*journal.Line); undecoded {
				t.Fatalf("record %d was not decoded: %+v", n, record)
			}
			if record.Step != nil && !strings.Contains(record.Step.String(), want) {
				t.Fatalf("record %d: got %q, want it to contain %q", n, record.Step, want)
			}
			_, isCall := record.Step.(*model.Call)
			if isCall && record.Result == nil && loaded.Frame.Mode == frame.ReplayMode {
				t.Fatalf("record %d is a call without a result: %+v", n, record)
			}
		}
	})
}

func TestStoredLabJournalsEndInRecordedState(t *testing.T) {
	forEachStoredFile(t, "lab.journal", 16, func(t *testing.T, path string) {
		loaded := clitest.LoadHistory(t, path)
		end, _ := loaded.Frame.History.Moment(loaded.LastKnownIndex)
		checkPartitionZnodes(t, end.Znodes, filepath.Dir(path))

		type summary struct{ topics, onlinePartitions, liveBrokers, controllerEpoch int }
		got := summary{
			topics:           end.View.TopicCount,
			onlinePartitions: end.View.PartitionCounts[model.OnlinePartition],
			liveBrokers:      len(end.View.Live()),
			controllerEpoch:  int(end.Controller.Epoch),
		}
		want := summary{topics: 3, onlinePartitions: end.View.PartitionCount(), liveBrokers: 3, controllerEpoch: 2}
		if got != want {
			t.Errorf("at the end: got %+v, want %+v", got, want)
		}

		runKstate(t, "history partition kept-0", path).wantExit(exitOK).wantInStdout("leader 1 -> 3")
	})
}

func TestStoredScenarioJournalsEndInStuckDeletion(t *testing.T) {
	forEachStoredFile(t, "scenario.journal", 16, func(t *testing.T, path string) {
		loaded := clitest.LoadHistory(t, path)
		end, _ := loaded.Frame.History.Moment(loaded.LastKnownIndex)
		if got := end.View.IneligibleReason("orders"); got != model.OfflineReplicas {
			t.Errorf("the deletion of orders: got reason %v, want %v", got, model.OfflineReplicas)
		}
		if end.View.IsLive(3) {
			t.Error("broker 3 is up, want it down")
		}
	})
}

// In this recording, kstate learns the brokers' settings, takes over, and deletes a topic.
func TestJournalFormat2Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format2/control.journal", "ReplicaDeletionSuccessful")
}

// In this recording, the operator abandons a deletion that has shrunk the ISRs, and then a reassignment.
func TestJournalFormat3Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format3/abandoned.journal", "you abandoned the reassignment of visits-0")
}

// In this recording, the operator abandons one deletion, and quits in another whose marker somebody has removed.
func TestJournalFormat4Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format4/abandoned.journal", "kstate resigns")
}

// In this recording, the operator quits in a stepped deletion, so the resignation removes its marker.
func TestJournalFormat5Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format5/abandoned.journal", "call delete /admin/delete_topics/orders")
}

// In this recording, a follower asks to change an ISR.
func TestJournalFormat6Replays(t *testing.T) {
	checkReplaysWhole(t, "testdata/format6/follower.journal", "--fix non-leader-isr")
}

// checkReplaysWhole checks that the engine repeats every step of a journal, and that the listing has text.
func checkReplaysWhole(t *testing.T, path, text string) {
	runKstate(t, "replay", path).wantExit(exitOK).wantInStdout(text)

	loaded := clitest.LoadHistory(t, path)
	checkRecordCount(t, &loaded.Frame, len(recordedSteps(t, path)))
	if got := loaded.Frame.Mode; got != frame.ReplayMode {
		t.Errorf("got mode %s, want %s", got, frame.ReplayMode)
	}
}

func checkRecordCount(t *testing.T, f *frame.Frame, want int) {
	t.Helper()
	if got := f.History.N - 1; got != want { // the last record only marks the end
		t.Fatalf("got %d records, want %d", got, want)
	}
	if f.Doubts > 0 {
		t.Fatalf("got %d warnings of missing or damaged data, want none", f.Doubts)
	}
}

// recordedSteps returns a phrase for each input and step of a journal. The replayed record must contain it.
func recordedSteps(t *testing.T, path string) (texts []string) {
	type line struct {
		Input, Step, Text, Into string
		From                    any
		Moves                   int
		Ops                     []struct{ Op, Path string }
	}
	for _, entry := range clitest.JSONValues[line](t, readGzipFile(t, path)) {
		switch {
		case entry.Moves > 0: // one line for several identical state transitions
			transition := fmt.Sprint(entry.From, " -> ", entry.Into)
			texts = append(texts, slices.Repeat([]string{transition}, entry.Moves)...)
		case entry.Step == "Call" && len(entry.Ops) > 0:
			texts = append(texts, entry.Ops[0].Op+" "+entry.Ops[0].Path)
		case entry.Step == "Alarm": // its text is rebuilt from its fields, so the wording may differ
			texts = append(texts, "timer")
		case entry.Input != "": // any text will do
			texts = append(texts, "")
		case entry.Step != "":
			texts = append(texts, entry.Text)
		}
	}
	return texts
}

func readGzipFile(t *testing.T, path string) string {
	z, err := gzip.NewReader(bytes.NewReader(clitest.MustReadFile(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
