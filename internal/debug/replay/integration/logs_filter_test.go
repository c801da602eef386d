package integration_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// For speed, "kstate history" skips the log lines about other topics. These tests check that the filter changes
// nothing in the result. busyLog, in logs_cost_test.go, generates lines about topics named busy-00000 and so on.

// readLogsAbout is like readLogs, but lets the reader skip lines about other topics.
func readLogsAbout(topic string, contents ...string) *replay.Source {
	var files []userfile.Source
	for i, content := range contents {
		files = append(files, userfile.Stream(fmt.Sprint("log", i), strings.NewReader(content)))
	}
	return must(replay.Logs(context.Background(), files, topic, time.UTC, ignoreNote))
}

func TestTopicFilterKeepsPartitionHistory(t *testing.T) {
	releases := must(filepath.Glob("../testdata/kafka-*"))
	preamble := busyLog(210) // long enough that the filter applies to all the lines after it
	r := rand.New(rand.NewPCG(3, 4))
	comparedLines := 0

	for round := range rounds.Of(4, 200) {
		logs := mangledLogs(r, releases[round%len(releases)], preamble)
		unfiltered := readLogsAbout(allTopics, logs...)
		partitions := realPartitionsIn(t, unfiltered)

		for range min(len(partitions), 2) {
			partition := partitions[r.IntN(len(partitions))]
			topic := must(model.ParseTopicPartition(partition)).Topic

			got := leadershipHistory(readLogsAbout(topic, logs...), partition)

			want := leadershipHistory(unfiltered, partition)
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("round %d, %s:\n got %v\nwant %v", round, partition, got, want)
			}
			comparedLines += len(want)
		}
	}

	if comparedLines < 10 {
		t.Errorf("compared %d lines, want at least 10 for a meaningful comparison", comparedLines)
	}
}

// mangledLogs returns the brokers' logs in dir as users might supply them: with a prefix on each line, with
// lines or files missing, or with files concatenated. Each resulting file starts with preamble.
func mangledLogs(r *rand.Rand, dir, preamble string) (logs []string) {
	prefix := pickOne(r, "", "kafka-0 | ")
	percentLost := pickOne(r, 0, 10)

	for _, path := range must(filepath.Glob(dir + "/broker-*/*.log.gz")) {
		content := must(userfile.Read(userfile.Path(path), limit.Tree))
		lines := slices.Collect(strings.Lines(content))
		lines = slices.DeleteFunc(lines, func(string) bool { return r.IntN(100) < percentLost })
		text := prefix + strings.Join(lines, prefix)

		switch {
		case r.IntN(2) == 0 && len(logs) > 0:
			logs[len(logs)-1] += text // as cat joins files
		case r.IntN(8) == 0:
			// The file is lost.
		default:
			logs = append(logs, preamble+text)
		}
	}
	return logs
}

// realPartitionsIn returns the subject of each partition transition in source, except those from busyLog.
func realPartitionsIn(t *testing.T, source *replay.Source) (partitions []string) {
	for _, line := range listLines(t, source) {
		_, err := model.ParseTopicPartition(line.Subject)
		if err == nil && !strings.HasPrefix(line.Subject, "busy") {
			partitions = append(partitions, line.Subject)
		}
	}
	return partitions
}

// A damaged line must cause the same warning even if it seems to be about another topic.
func TestTopicFilterHidesNoWarning(t *testing.T) {
	log := busyLog(300)
	lines := slices.Collect(strings.Lines(log))
	line := lines[len(lines)-1] // about busy-00002
	damagedLines := map[string]string{
		"two lines joined": strings.TrimSuffix(line, "\n") + " " + line,
		"no level":         strings.Replace(line, "TRACE ", "", 1),
		"no time":          line[strings.Index(line, "TRACE"):],
		"cut off":          line[:100],
		"wrapped":          line[:100] + "\n" + line[100:],
	}
	for name, damaged := range damagedLines {
		t.Run(name, func(t *testing.T) {
			want := warningsInHistory(readLogsAbout(allTopics, log+damaged), "busy-00000-0")
			if len(want) == 0 {
				t.Fatal("got no warning without the filter, want one")
			}

			got := warningsInHistory(readLogsAbout("busy-00000", log+damaged), "busy-00000-0")

			if !slices.Equal(got, want) {
				t.Errorf("got the warnings %q, want %q", got, want)
			}
		})
	}
}

func warningsInHistory(source *replay.Source, partition string) (warnings []string) {
	for _, line := range leadershipHistory(source, partition) {
		if line.Doubt != "" {
			warnings = append(warnings, line.What)
		}
	}
	return warnings
}
