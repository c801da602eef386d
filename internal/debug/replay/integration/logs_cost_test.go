package integration_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/cost"
	"kstate/model"
)

// This file measures the reading of a state-change.log: whole, as "kstate replay" does, and filtered for
// one topic, as "kstate history" does. readLogsAbout is in logs_filter_test.go.

// busyLog returns a state-change.log in which broker 1 fails. It has five lines for each partition.
// The topics are busy-00000, busy-00001 and so on, with 100 partitions each.
func busyLog(partitions int) string {
	const stateFormat = "PartitionState(topicName='%s', partitionIndex=%d, controllerEpoch=1, leader=2, leaderEpoch=1, isr=[2, 3], partitionEpoch=1, replicas=[1, 2, 3], isNew=false)"
	var log strings.Builder
	at := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range partitions {
		at = at.Add(time.Millisecond)
		tp := model.TP(fmt.Sprintf("busy-%05d", i/100), int32(i%100))
		state := fmt.Sprintf(stateFormat, tp.Topic, tp.Partition)
		formats := []string{
			"INFO [Controller id=3 epoch=1] Partition %s state changed to (Leader:2,ISR:2,3,LeaderEpoch:1,ZkVersion:1,ControllerEpoch:1) after removing replica 1 from the ISR",
			"TRACE [Controller id=3 epoch=1] Changed state of replica 1 for partition %s from OnlineReplica to OfflineReplica",
			"TRACE [Controller id=3 epoch=1] Sending become-leader LeaderAndIsr request LeaderAndIsr" + state + " to broker 2 for partition %s",
			"TRACE [Controller id=3 epoch=1] Sending become-follower LeaderAndIsr request LeaderAndIsr" + state + " to broker 3 for partition %s",
			"TRACE [Broker id=3] Cached leader info UpdateMetadata" + state + " for partition %s in response to UpdateMetadata request",
		}
		for _, format := range formats {
			fmt.Fprintf(&log, "[%s] %s (state.change.logger)\n", at.Format("2006-01-02 15:04:05,000"), fmt.Sprintf(format, tp))
		}
	}
	return log.String()
}

func TestAllocationsPerLogLine(t *testing.T) {
	const (
		partitions = 2000
		lines      = 5 * partitions
		maxPerLine = 20
	)
	log := busyLog(partitions)

	whole, _ := cost.Allocations(func() { listLines(t, readLogsAbout(allTopics, log)) })
	oneTopic, _ := cost.Allocations(func() { leadershipHistory(readLogsAbout("busy-00019", log), "busy-00019-0") })

	t.Logf("%d allocations for all of %d lines, %d for one topic", whole, lines, oneTopic)
	if whole > maxPerLine*lines {
		t.Errorf("whole log: got %d allocations, want at most %d", whole, maxPerLine*lines)
	}
	if oneTopic > whole/5 {
		t.Errorf("one topic: got %d allocations, want at most a fifth of the whole log's %d", oneTopic, whole)
	}
}

// This is what "kstate replay" does with 50 MB of a state-change.log, except for the printing.
func BenchmarkReplayOfALog(b *testing.B) {
	log := busyLog(40_000)
	discard := func(*replay.Line) error { return nil }
	b.SetBytes(int64(len(log)))
	b.ReportAllocs()

	for b.Loop() {
		must(readLogsAbout(allTopics, log).Lines(replay.Span{}, discard))
	}
}

// This is what "kstate history" does for one partition of the log's last topic.
func BenchmarkHistoryInALog(b *testing.B) {
	log := busyLog(40_000)
	b.SetBytes(int64(len(log)))
	b.ReportAllocs()

	for b.Loop() {
		if got := leadershipHistory(readLogsAbout("busy-00399", log), "busy-00399-0"); len(got) != 1 {
			b.Fatalf("got the history %v, want one line", got)
		}
	}
}
