package parsers

import (
	"context"
	"reflect"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// These targets fuzz the recordings that kstate replay reads: Kafka's logs, journals and bundles.

// Whatever a log's layout, its lines must be delivered in time order, and sorting them on disk must
// give the same result as sorting them in memory.
func FuzzLogLayouts(f *testing.F) {
	const message = "[Controller id=1 epoch=1] Changed partition a-0 from NewPartition to OnlinePartition"
	// Two log4j patterns, during the hour that repeats when daylight saving time ends.
	f.Add("[pod/k] 2026-10-25T00:30:00.1Z [2026-10-25 02:30:00,100] INFO " + message + " (state.change.logger) [main]\n" +
		"[WARN] 25 Oct 2026 02:10:00,100 [main] k.c.Log warn - Broker 1 x")
	// JSON, flat and nested.
	f.Add(`{"@timestamp":"2026-12-17T14:24:16.440+01:00","level":"INFO","message":"` + message + `"}` + "\n" +
		`[{"a":{"log":"[2026-12-17 14:24:16,440] INFO x\n"},"time":1797517456440}]`)
	// CSV with a field that spans lines.
	f.Add("time;level;message\n\"Dec 17, 2026 @ 14:25:43.569\";WARN;\"" + message + "\n\"\"at\"\n")

	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		zone = time.FixedZone("", 3600)
	}

	f.Fuzz(func(t *testing.T, text string) {
		const defaultMemory, tinyMemory = 0, 500
		inMemory, ok := readLogInOrder(t, text, zone, defaultMemory)
		if !ok {
			return
		}
		onDisk, ok := readLogInOrder(t, text, zone, tinyMemory)
		if !ok {
			return
		}

		if !reflect.DeepEqual(onDisk, inMemory) {
			t.Errorf("sorted on disk, got %v, want the same as in memory: %v", onDisk, inMemory)
		}
	})
}

// readLogInOrder returns a log's lines and checks that they are in time order. Lines beyond memoryBytes
// are sorted on disk. ok is false if kstate rejects the text.
func readLogInOrder(t *testing.T, text string, zone *time.Location, memoryBytes int) (lines []kafkalog.Line, ok bool) {
	log, err := kafkalog.Read(context.Background(), []userfile.Source{stream(text)}, kafkalog.Options{
		Zone:    zone,
		Memory:  memoryBytes,
		Matters: func(model.Level, string) bool { return true },
	})
	if err != nil {
		return nil, false
	}
	defer log.Close()

	collect := func(line *kafkalog.Line) error {
		lines = append(lines, *line)
		return nil
	}
	if _, err := log.Play(context.Background(), collect, func(kafkalog.Doubt) {}); err != nil {
		t.Fatal(err)
	}

	for i := 1; i < len(lines); i++ {
		if lines[i].At < lines[i-1].At {
			t.Errorf("%v is delivered after the later line %v", lines[i], lines[i-1])
		}
	}
	return lines, true
}

// Replaying a journal must not panic.
func FuzzJournal(f *testing.F) {
	for name, text := range readFixture(f, "internal/cli/testdata/releases/2847ee3") {
		if strings.HasSuffix(name, ".journal") {
			f.Add(firstLines(text, 40))
		}
	}

	f.Fuzz(func(_ *testing.T, text string) { replayRecording(text) })
}

// Replaying a support bundle must not panic. The arguments are the contents of three of its files.
func FuzzBundle(f *testing.F) {
	const (
		transition = `{"at":1,"type":"transition","what":"x","subject":"a-0@1","from":"NewReplica","to":"OnlineReplica"}`
		startup    = `{"at":1,"type":"event","what":"begin Startup"}`
		topicWrite = `{"type":"write","what":"x","znodes":[{"path":"/brokers/topics/a","data":"{\"partitions\":{\"0\":[1]}}"}]}`
	)
	bundle := readFixture(f, "internal/cli/testdata/format3/bundle.zip")
	f.Add(bundle["versions.json"], bundle["tree.json"], firstLines(bundle["past.jsonl"], 5)+transition)
	f.Add(`{"kstate_bundle":1}`, "", startup+topicWrite)

	f.Fuzz(func(_ *testing.T, versions, tree, past string) {
		replayRecording(tarred(map[string]string{"versions.json": versions, "tree.json": tree, "past.jsonl": past}))
	})
}

// replayRecording reads a journal or bundle both line by line, as the text output does, and into
// memory, as the dashboard does. It ignores errors.
func replayRecording(data string) {
	source, err := replay.OpenJournalOrBundle(stream(data))
	if err != nil {
		return
	}

	const maxBytes = 1 << 24
	source.Lines(replay.Span{}, func(*replay.Line) error { return nil })
	source.Load(replay.Span{}, maxBytes, func(*replay.Entry) bool { return false })
}
