package integration_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/debug/replay"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/userfile"
	"kstate/model"
)

func lines(t *testing.T, s *replay.Source) (out []*replay.Line) {
	t.Helper()
	if err := s.Lines(replay.Span{}, func(l *replay.Line) error { out = append(out, l); return nil }); err != nil {
		t.Fatal(err)
	}
	return out
}

func transitions(t *testing.T, s *replay.Source) (out []string) {
	for _, l := range lines(t, s) {
		if l.Type == "transition" {
			out = append(out, l.Subject+" "+l.From+" "+l.To)
		}
	}
	return slices.Sorted(slices.Values(out))
}

func leaders(s *replay.Source, name string) (out []*replay.Line) {
	must(s.Leadership(must(model.ParseTopicPartition(name)), replay.Span{}, func(l *replay.Line) error { out = append(out, l); return nil }))
	return out
}

func end(s *replay.Source) *model.Moment {
	l := must(s.Load(replay.Span{}, 1<<30, func(*replay.Entry) bool { return false }))
	m, _ := l.Frame.History.Moment(l.Last)
	return m
}

func logsOf(texts ...string) *replay.Source {
	var logs []userfile.Source
	for _, text := range texts {
		logs = append(logs, userfile.Stream("log", strings.NewReader(text)))
	}
	return must(replay.Logs(context.Background(), logs, "", time.UTC, func(string) {}))
}

// bundled writes a bundle, and returns it with all its text.
func bundled(t *testing.T, opt replay.BundleOptions) (s *replay.Source, text string) {
	var data bytes.Buffer
	path := filepath.Join(t.TempDir(), "bundle")
	opt.Last, opt.Bytes = time.Hour, 1<<30
	must(0, must(replay.CollectBundle(t.Context(), opt)).Write(t.Context(), &data))
	must(0, os.WriteFile(path, data.Bytes(), 0o600))
	for _, f := range must(zip.NewReader(bytes.NewReader(data.Bytes()), int64(data.Len()))).File {
		text += string(must(io.ReadAll(must(f.Open()))))
	}
	return must(replay.Open(path)), text
}

type recordedStep struct {
	Transitions [][]string
	Partitions  map[string]struct {
		Leader int32
		Epoch  int32 `json:"leader_epoch"`
		ISR    []int32
	}
	Tree map[string]struct{ Data string }
}

// ZooKeeper's files, Kafka's logs and a bundle each tell what was recorded on the real cluster.
func TestWhatRealClustersLeftBehind(t *testing.T) {
	releases := []string{"../testdata/kafka-3.9.2", "../testdata/kafka-3.4.1", "../testdata/kafka-2.4.1"}
	for _, dir := range rounds.Sample(releases, 3) {
		var steps []recordedStep
		must(0, json.Unmarshal(must(os.ReadFile(dir+"/recording.json")), &steps))
		var logs []string
		for _, name := range must(filepath.Glob(dir + "/broker-*/*")) {
			logs = append(logs, string(must(os.ReadFile(name))))
		}
		data := replay.PastOptions{Data: []userfile.Source{userfile.Path(dir + "/zookeeper")}, Derive: true}
		bundle, _ := bundled(t, replay.BundleOptions{Past: &data})
		for name, s := range map[string]*replay.Source{"data": must(replay.OpenRecording(t.Context(), data)).Source, "logs": logsOf(logs...), "bundle": bundle} {
			t.Run(dir+"/"+name, func(t *testing.T) { tells(t, s, steps, name != "logs") })
		}
	}
}

func tells(t *testing.T, s *replay.Source, steps []recordedStep, hasZnodes bool) {
	var want []string
	changes := map[string][]*replay.Line{}
	for _, step := range steps {
		for _, x := range step.Transitions {
			want = append(want, strings.Join(x[1:], " "))
		}
		for name, p := range step.Partitions {
			if changes[name] == nil {
				changes[name] = leaders(s, name)
			}
			if !slices.ContainsFunc(changes[name], func(l *replay.Line) bool {
				return l.Leader != nil && *l.Leader == p.Leader && *l.LeaderEpoch == p.Epoch && l.At > 0 && l.Who != "" && (!hasZnodes || l.Session != "" && slices.Equal(l.ISR, p.ISR))
			}) {
				t.Errorf("%s: no change to %+v in %v", name, p, changes[name])
			}
		}
	}
	if got := transitions(t, s); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("%d transitions, want %d: %q", len(got), len(want), got)
	}
	m, last := end(s), steps[len(steps)-1]
	if m.View.PartitionCounts[model.OnlinePartition] != len(last.Partitions) || m.View.TopicCount != 2 || !slices.Equal(m.View.Live(), []int32{1, 2}) {
		t.Errorf("the end has %d topics, %v partitions, brokers %v", m.View.TopicCount, m.View.PartitionCounts, m.View.Live())
	}
	for path, z := range last.Tree {
		if hasZnodes && string(m.Znodes.Znode(path).Data) != z.Data {
			t.Errorf("%s is %s, want %s", path, m.Znodes.Znode(path).Data, z.Data)
		}
	}
}

// hangingDeletion records a lab in which the deletion of orders waits for broker 3.
func hangingDeletion(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "journal")
	t.Run("record", func(t *testing.T) {
		d := labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Journal.Path = path })
		d.Up()
		d.Cut(3)
		d.Do(model.DeleteTopic{Topic: "orders"})
		d.Await("it hangs", func(f *model.Frame) bool {
			return f.View.ReplicaCounts[model.ReplicaDeletionSuccessful] == 6 && labtest.Idle(f)
		})
	})
	return path
}

func TestJournals(t *testing.T) {
	path := hangingDeletion(t)
	s := must(replay.Open(path))
	want := transitions(t, s)
	if m := end(s); !m.View.TopicsIneligibleForDeletion.Has("orders") || m.Znodes.Znode("/admin/delete_topics/orders").Missing || !m.Znodes.Znode("/brokers/ids/3").Missing {
		t.Error("the end does not show the deletion that waits")
	}
	if got := fmt.Sprint(leaders(s, "orders-2")); !strings.Contains(got, "the controller  leader 3 -> 1") {
		t.Error(got)
	}
	masked, text := bundled(t, replay.BundleOptions{Past: &replay.PastOptions{File: userfile.Path(path)}, Versions: replay.Versions{Masked: []string{"hosts", "topics"}}})
	if name := regexp.MustCompile(`.{20}(orders|clicks|127\.0)`).FindString(text); name != "" || len(transitions(t, masked)) != len(want) || !strings.Contains(text, "waiting for broker 3") {
		t.Errorf("the masked bundle has %q, and %d of %d transitions", name, len(transitions(t, masked)), len(want))
	}

	whole := must(os.ReadFile(path))
	must(0, os.WriteFile(path, append(whole, whole[:30]...), 0o600))
	if !slices.ContainsFunc(lines(t, s), func(l *replay.Line) bool { return l.Doubt == "torn" }) || !slices.Equal(transitions(t, s), want) {
		t.Error("the tear is not reported, or transitions are missing")
	}
}

// The logs of the oldest releases tell of the same leaders as their ZooKeeper, and every transition is found.
func TestTheOldestReleases(t *testing.T) {
	for _, dir := range []string{"../testdata/kafka-0.11.0.3", "../testdata/kafka-1.1.1"} {
		var texts []string
		for _, name := range must(filepath.Glob(dir + "/broker-*/*")) {
			texts = append(texts, string(must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(must(os.ReadFile(name)))))))))
		}
		logs, data := logsOf(texts...), must(replay.OpenRecording(t.Context(), replay.PastOptions{Data: []userfile.Source{userfile.Path(dir + "/zookeeper")}})).Source
		logged := regexp.MustCompile(`[Cc]hanged (state of replica|partition)`).FindAllString(strings.Join(texts, ""), -1)
		if got := transitions(t, logs); len(got) != len(logged) {
			t.Errorf("%s: %d of %d transitions", dir, len(got), len(logged))
		}
		for _, name := range []string{"orders-0", "orders-1", "orders-2", "solo-0", "gone-0", "moved-0"} {
			changes := func(s *replay.Source) (out []string) {
				for _, l := range leaders(s, name) {
					if l.Leader != nil {
						out = append(out, fmt.Sprint(*l.Leader, " in epoch ", *l.LeaderEpoch))
					}
					if l.Who == "" && l.Type != "failure" {
						t.Errorf("%s: nobody did this: %v", dir, l)
					}
				}
				return slices.Compact(out)
			}
			if got, want := changes(logs), changes(data); len(want) < 2 || !slices.Equal(got, want) {
				t.Errorf("%s, %s: the logs have %q, ZooKeeper has %q", dir, name, got, want)
			}
		}
	}
}

// The engine that reads the journal must drop the same step, and a masked bundle must not name what was abandoned.
func TestAJournalWithAnAbandonedDeletion(t *testing.T) {
	path := filepath.Join(t.TempDir(), "journal")
	t.Run("record", func(t *testing.T) {
		d := labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Journal.Path = path })
		d.Up()
		d.Pause()
		d.Do(model.DeleteTopic{Topic: "orders"})
		for f := d.Held(); f.View.ReplicaCounts[model.OfflineReplica] == 0; {
			f = d.Step(model.EffectGrain)
		}
		d.Session().Do(model.DropStep{Abandon: true})
		d.Await("the pause in the new term", func(f *model.Frame) bool { return f.Controller.Epoch == 2 && f.Run == model.Paused })
	})
	s := must(replay.Open(path))
	history := loaded(s).Frame.History
	for n := history.First; n < history.End(); n++ {
		if _, differs := history.Moment(n); differs != "" {
			t.Fatalf("record %d: %s", n, differs)
		}
	}
	if m := end(s); m.View.Epoch != 2 || m.View.IsQueued("orders") || m.View.Topic("orders").PartitionCounts[model.OnlinePartition] != 3 {
		t.Errorf("at the end: epoch %d, %+v", m.View.Epoch, m.View.Topic("orders"))
	}
	_, text := bundled(t, replay.BundleOptions{Past: &replay.PastOptions{File: userfile.Path(path)}, Versions: replay.Versions{Masked: []string{"topics"}}})
	if name := regexp.MustCompile(`.{20}orders`).FindString(text); name != "" {
		t.Errorf("the masked bundle has %q", name)
	}
}
