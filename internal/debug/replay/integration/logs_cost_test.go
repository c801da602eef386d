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
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// busyLog is a state-change.log in which broker 1 fails, with five lines for each partition. A topic has 100.
func busyLog(partitions int) string {
	var b strings.Builder
	at := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range partitions {
		at = at.Add(time.Millisecond)
		tp := model.TP(fmt.Sprintf("busy-%05d", i/100), int32(i%100))
		state := fmt.Sprintf("PartitionState(topicName='%s', partitionIndex=%d, controllerEpoch=1, leader=2, leaderEpoch=1, isr=[2, 3], partitionEpoch=1, replicas=[1, 2, 3], isNew=false)", tp.Topic, tp.Partition)
		for _, text := range []string{
			"INFO [Controller id=3 epoch=1] Partition %s state changed to (Leader:2,ISR:2,3,LeaderEpoch:1,ZkVersion:1,ControllerEpoch:1) after removing replica 1 from the ISR",
			"TRACE [Controller id=3 epoch=1] Changed state of replica 1 for partition %s from OnlineReplica to OfflineReplica",
			"TRACE [Controller id=3 epoch=1] Sending become-leader LeaderAndIsr request LeaderAndIsr" + state + " to broker 2 for partition %s",
			"TRACE [Controller id=3 epoch=1] Sending become-follower LeaderAndIsr request LeaderAndIsr" + state + " to broker 3 for partition %s",
			"TRACE [Broker id=3] Cached leader info UpdateMetadata" + state + " for partition %s in response to UpdateMetadata request",
		} {
			fmt.Fprintf(&b, "[%s] %s (state.change.logger)\n", at.Format("2006-01-02 15:04:05,000"), fmt.Sprintf(text, tp))
		}
	}
	return b.String()
}

// about reads logs as kstate history does for a partition of that topic.
func about(topic string, texts ...string) *replay.Source {
	var logs []userfile.Source
	for i, text := range texts {
		logs = append(logs, userfile.Stream(fmt.Sprint("log", i), strings.NewReader(text)))
	}
	return must(replay.Logs(context.Background(), logs, topic, time.UTC, func(string) {}))
}

// Real logs lose files and lines, and come in other orders and layouts. Lines about busy topics come first,
// so that all the others are subject to the filter.
func TestOneTopicIsReadAsInTheWholeLog(t *testing.T) {
	folders, busy := must(filepath.Glob("../testdata/kafka-*")), busyLog(210)
	r, changes := rand.New(rand.NewPCG(3, 4)), 0
	for round := range rounds.Of(4, 200) {
		var texts []string
		prefix, lost := []string{"", "kafka-0 | "}[r.IntN(2)], []int{0, 10}[r.IntN(2)]
		for _, name := range must(filepath.Glob(folders[round%len(folders)] + "/broker-*/*.log.gz")) {
			lines := slices.Collect(strings.Lines(must(userfile.Read(userfile.Path(name), limit.Tree))))
			lines = slices.DeleteFunc(lines, func(string) bool { return r.IntN(100) < lost })
			if r.IntN(2) == 0 && len(texts) > 0 {
				texts[len(texts)-1] += prefix + strings.Join(lines, prefix) // as cat joins them
			} else if r.IntN(8) > 0 {
				texts = append(texts, busy+prefix+strings.Join(lines, prefix))
			}
		}
		whole := about("", texts...)
		var names []string
		for _, l := range lines(t, whole) {
			if _, err := model.ParseTopicPartition(l.Subject); err == nil && !strings.HasPrefix(l.Subject, "busy") {
				names = append(names, l.Subject)
			}
		}
		for range min(len(names), 2) {
			name := names[r.IntN(len(names))]
			got, want := leaders(about(must(model.ParseTopicPartition(name)).Topic, texts...), name), leaders(whole, name)
			if changes += len(want); !reflect.DeepEqual(got, want) {
				t.Fatalf("round %d, %s:\n%v\nwant\n%v", round, name, got, want)
			}
		}
	}
	if changes < 10 {
		t.Errorf("only %d changes were compared", changes)
	}
}

func TestAFilterHidesNoDoubt(t *testing.T) {
	log := busyLog(300)
	last := log[strings.LastIndex(log[:len(log)-1], "\n")+1:]
	for name, end := range map[string]string{
		"joined":   strings.TrimSuffix(last, "\n") + " " + last,
		"no level": strings.Replace(last, "TRACE ", "", 1),
		"no time":  last[strings.Index(last, "TRACE"):],
		"cut off":  last[:100],
		"wrapped":  last[:100] + "\n" + last[100:],
	} {
		doubts := func(topic string) (texts []string) {
			for _, l := range leaders(about(topic, log+end), "busy-00000-0") {
				if l.Doubt != "" {
					texts = append(texts, l.What)
				}
			}
			return texts
		}
		if got, want := doubts("busy-00000"), doubts(""); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestWhatALineOfALogCosts(t *testing.T) {
	const partitions, count = 2000, 5 * 2000
	log := busyLog(partitions)
	all, _ := cost.Allocations(func() { lines(t, about("", log)) })
	one, _ := cost.Allocations(func() { leaders(about("busy-00019", log), "busy-00019-0") })
	if t.Logf("%d allocations for all of %d lines, %d for one topic", all, count, one); all > 20*count || one > all/5 {
		t.Error("that is too many")
	}
}

// What kstate replay does with 50 MB of a state-change.log, but for the printing.
func BenchmarkReplayOfALog(b *testing.B) {
	log := busyLog(40_000)
	b.SetBytes(int64(len(log)))
	b.ReportAllocs()
	for b.Loop() {
		must(0, about("", log).Lines(replay.Span{}, func(*replay.Line) error { return nil }))
	}
}

// The same for kstate history.
func BenchmarkHistoryInALog(b *testing.B) {
	log := busyLog(40_000)
	b.SetBytes(int64(len(log)))
	b.ReportAllocs()
	for b.Loop() {
		if got := leaders(about("busy-00399", log), "busy-00399-0"); len(got) != 1 {
			b.Fatal(got)
		}
	}
}
