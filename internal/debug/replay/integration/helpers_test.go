package integration_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/history"
)

// This file has the helpers that make a replay.Source from logs, and that query any Source. For example,
//
//	history := leadershipHistory(readLogs(timestamped("INFO ...", "WARN ...")), "a-2")
//	wantLines(t, history, "leader 5", "a-2 is offline")
//
// checks that a log of two lines gives partition a-2 a history of two entries, with those phrases.

// must returns v, or panics if err is not nil.
func must[T any](v T, err error) T {
	mustSucceed(err)
	return v
}

func mustSucceed(err error) {
	if err != nil {
		panic(err)
	}
}

func pickOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// readGzip returns the decompressed content of a file.
func readGzip(path string) string {
	unzipped := must(gzip.NewReader(bytes.NewReader(must(os.ReadFile(path)))))
	return string(must(io.ReadAll(unzipped)))
}

// timestamped returns a log of the given lines. They are one second apart, from 14:00:00 on.
func timestamped(lines ...string) string {
	var log strings.Builder
	for second, line := range lines {
		fmt.Fprintf(&log, "[2025-03-04 14:00:%02d,000] %s\n", second, line)
	}
	return log.String()
}

// readLogs returns a Source for log files with the given contents.
func readLogs(contents ...string) *replay.Source {
	var files []userfile.Source
	for _, content := range contents {
		files = append(files, userfile.Stream("log", strings.NewReader(content)))
	}
	return must(replay.Logs(context.Background(), files, allTopics, time.UTC, ignoreNote))
}

// allTopics is the topic argument that makes replay.Logs keep the lines about every topic.
const allTopics = ""

func ignoreNote(string) {}

// dataDirectory returns the files of a ZooKeeper data directory, for replay.RecordingOptions.ZooKeeperData.
func dataDirectory(dir string) []userfile.Source { return []userfile.Source{userfile.Path(dir)} }

// listLines returns the lines that "kstate replay" prints for source.
func listLines(t *testing.T, source *replay.Source) (lines []*replay.Line) {
	t.Helper()
	_, err := source.Lines(replay.Span{}, func(line *replay.Line) error {
		lines = append(lines, line)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// sortedTransitions returns the state transitions in source, as in "orders-0 NewPartition OnlinePartition".
func sortedTransitions(t *testing.T, source *replay.Source) (transitions []string) {
	t.Helper()
	for _, line := range listLines(t, source) {
		if line.Type == "transition" {
			transitions = append(transitions, line.Subject+" "+line.From+" "+line.To)
		}
	}
	slices.Sort(transitions)
	return transitions
}

// leadershipHistory returns the lines that "kstate history" prints for a partition such as "orders-0".
func leadershipHistory(source *replay.Source, partition string) (lines []*replay.Line) {
	tp := must(model.ParseTopicPartition(partition))
	must(source.Leadership(tp, replay.Span{}, func(line *replay.Line) error {
		lines = append(lines, line)
		return nil
	}))
	return lines
}

// wantLines checks that there is one line for each phrase, in order, and that it contains the phrase.
func wantLines(t *testing.T, got []*replay.Line, phrases ...string) {
	t.Helper()
	hasPhrase := func(line *replay.Line, phrase string) bool { return strings.Contains(line.What, phrase) }
	if !slices.EqualFunc(got, phrases, hasPhrase) {
		t.Errorf("got the lines %v, want one for each of %q", got, phrases)
	}
}

// loadLatest loads as many of the latest records as fit into maxBytes.
func loadLatest(source *replay.Source, maxBytes int64) (*replay.LoadedHistory, error) {
	return source.Load(replay.Span{}, maxBytes, func(*replay.Entry) bool { return false })
}

// ampleBytes is enough memory for any recording in these tests.
const ampleBytes = 1 << 30

func loadAll(source *replay.Source) *replay.LoadedHistory {
	return must(loadLatest(source, ampleBytes))
}

// lastMoment returns the last known state of the cluster in source.
func lastMoment(source *replay.Source) *history.Moment {
	loaded := loadAll(source)
	moment, _ := loaded.Frame.History.Moment(loaded.LastKnownIndex)
	return moment
}
