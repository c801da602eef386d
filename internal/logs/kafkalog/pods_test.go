package kafkalog

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/model"
)

// The last line names no broker, but its pod's earlier line does.
func TestEachPodIsItsOwnAuthor(t *testing.T) {
	const log = `[pod/a] [2026-12-17 10:00:00,001] INFO [KafkaServer id=1] started
[pod/b] [2026-12-17 10:00:00,002] INFO [KafkaServer id=2] started
[pod/a] [2026-12-17 10:00:00,003] INFO [ZooKeeperClient Kafka server] Session expired.`

	lines, _ := playLogs(t, "UTC", log)

	requireLineCount(t, lines, 3)
	if got, want := lines[2].Author, "broker 1"; got != want {
		t.Errorf("author of the last line = %q, want %q", got, want)
	}
}

// A sign of life is a line that is kept only to show that its broker was running. Those within one
// millisecond have equal sort keys. Their order therefore depends on the order in which all records
// reach the sorter, including the warnings that are pending when a file ends.
func TestSignsOfLifeHaveDeterministicOrder(t *testing.T) {
	const pods = 20
	var log string
	for id := range pods {
		log += fmt.Sprintf("[pod/k%d] [2026-12-17 10:00:01,000] INFO [KafkaServer id=%[1]d] alive\n", id)
	}
	for id := range pods {
		log += fmt.Sprintf("[pod/k%d] [2026-12-17 10:00:%02[1]d,500] WARN [KafkaServer id=%[1]d] slow\n", id)
	}
	onlyWarnings := Options{
		Zone:    time.UTC,
		Matters: func(level model.Level, _ string) bool { return level >= model.Warn },
	}
	playTexts := func() []string {
		lines, _ := playLogsWith(t, onlyWarnings, log)
		var texts []string
		for _, line := range lines {
			texts = append(texts, line.Text)
		}
		return texts
	}

	first := playTexts()
	if len(first) != 2*pods {
		t.Fatalf("got %q, want a sign of life and a warning from each pod", first)
	}
	for range 20 {
		if again := playTexts(); !slices.Equal(again, first) {
			t.Fatalf("the order changed from\n%q\nto\n%q", first, again)
		}
	}
}
