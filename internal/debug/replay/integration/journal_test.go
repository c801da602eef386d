package integration_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/app/sim"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// simulated records a controller of the simulation, with its faults.
func simulated(t *testing.T, seed uint64) string {
	path := filepath.Join(t.TempDir(), "journal")
	w := must(journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: model.LabMode}}))
	sim.Play(sim.Options{Seed: seed, Journal: w, Of: 1000})
	must(0, w.Close())
	return path
}

// edited is a journal with other lines.
func edited(t *testing.T, path string, edit func([]byte) []byte) *replay.Source {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	must(z.Write(edit(must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(must(os.ReadFile(path))))))))))
	must(0, z.Close())
	path = filepath.Join(t.TempDir(), "edited")
	must(0, os.WriteFile(path, out.Bytes(), 0o600))
	return must(replay.Open(path))
}

// ofAnotherEngine gives the calls of some purpose another one, which nothing that is compared shows.
func ofAnotherEngine(t *testing.T, path, purpose string) *replay.Source {
	return edited(t, path, func(text []byte) []byte {
		return bytes.ReplaceAll(text, []byte(`"purpose":"`+purpose), []byte(`"purpose":"other_`+purpose))
	})
}

func loaded(s *replay.Source) *replay.Loaded {
	return must(s.Load(replay.Span{}, 1<<30, func(*replay.Entry) bool { return false }))
}

// picture is a moment as text, without what only an engine knows.
func picture(m *model.Moment) []string {
	v := m.View
	out := []string{fmt.Sprintf("controller %+v in %v, epoch %d", m.Controller, m.Event.Event, v.Epoch), fmt.Sprint("state ", m.Event.Event.State()),
		fmt.Sprintf("brokers %+v", m.Brokers), fmt.Sprint("settings ", m.Settings),
		fmt.Sprint("counts ", v.TopicCount, v.PartitionCounts, v.ReplicaCounts[:model.NonExistentReplica], v.OfflinePartitionCount), fmt.Sprint("znodes ", m.Znodes != nil)}
	for _, c := range m.Channels {
		out = append(out, fmt.Sprint("channel ", c.Broker, c.Depth, c.Head, c.HeadSince))
	}
	for t := range v.Entries() {
		if t.Known {
			out = append(out, fmt.Sprint(t.Name, t.ID, v.IsQueued(t.Name), v.TopicsWithDeletionStarted.Has(t.Name), v.IneligibleReason(t.Name)))
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			out = append(out, fmt.Sprint(tp, p.State, p.Assignment.Replicas, p.Leadership != nil))
			for _, id := range p.Assignment.Replicas {
				out = append(out, fmt.Sprint(tp, id, v.ReplicaState(model.Replica{TopicPartition: tp, Broker: id}), v.OnOfflineDir(id, tp)))
			}
			if m.Znodes != nil {
				out = append(out, fmt.Sprintf("%+v", m.Znodes.Znode(model.TopicPartitionStatePath(tp))))
			}
		}
	}
	return out
}

// checkLeaders allows for what a controller has read without keeping it.
func checkLeaders(t *testing.T, what string, got, want *model.Moment) {
	t.Helper()
	for topic := range want.View.Entries() {
		for n, p := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			l := got.View.Leadership(tp)
			if l == nil || p.Leadership == nil || fmt.Sprint(l.LeaderAndIsr) == fmt.Sprint(p.Leadership.LeaderAndIsr) {
				continue
			}
			if got.Znodes == nil || l.PartitionEpoch != got.Znodes.Znode(model.TopicPartitionStatePath(tp)).Stat.Version {
				t.Fatalf("%s: %s has %v, want %v", what, tp, l, p.Leadership)
			}
		}
	}
}

func sameLines(t *testing.T, what string, got, want []string) bool {
	t.Helper()
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Errorf("%s, line %d:\n got %s\nwant %s", what, i, got[i], want[i])
			return false
		}
	}
	if len(got) != len(want) {
		t.Errorf("%s: %d lines, want %d", what, len(got), len(want))
	}
	return len(got) == len(want)
}

// The engine that agrees with a journal is the reference for what the records alone must show.
func TestAJournalShowsTheSameWhateverTheEngineDoes(t *testing.T) {
	listed := func(s *replay.Source) (out []string) {
		for _, l := range lines(t, s) {
			out = append(out, string(must(json.Marshal(l))))
		}
		return out
	}
	for seed := uint64(1); seed <= uint64(rounds.Tiered(2, 4, 100)); seed++ {
		path := simulated(t, seed)
		purpose := []string{"", "update_state"}[seed%2] // from the first call on, or from the middle of an event
		same, other := must(replay.Open(path)), ofAnotherEngine(t, path, purpose)
		sameLines(t, fmt.Sprint("seed ", seed), listed(other), listed(same))
		want, got := loaded(same).Frame.History, loaded(other).Frame.History
		for n := range min(want.N, got.N) {
			a, b := got.Record(n), want.Record(n)
			m, differs := got.Moment(n)
			if fmt.Sprintf("%T %T", a.Step, a.Input) != fmt.Sprintf("%T %T", b.Step, b.Input) || (a.Result == nil) != (b.Result == nil) || differs != "" {
				t.Fatalf("seed %d, record %d is %+v, want %+v; %s", seed, n, a, b, differs)
			}
			if m.QueueLen > 0 && b.Before != nil && (m.QueueLen > b.Before.QueueLen || m.Queue[0].EnqueuedAt < b.Before.Queue[0].EnqueuedAt) {
				t.Errorf("seed %d, record %d: the queue is %v, want %v", seed, n, m.Queue, b.Before.Queue)
				break
			}
			if _, ends := a.Step.(*model.End); ends {
				what := fmt.Sprintf("seed %d, record %d, %s", seed, n, a.Step)
				if checkLeaders(t, what, m, b.Before); !sameLines(t, what, picture(m), picture(b.Before)) {
					break
				}
			}
		}
	}
}

func TestOnlyGoingOnDependsOnTheEngineAndSaysSo(t *testing.T) {
	path := hangingDeletion(t)
	same, other := loaded(must(replay.Open(path))), loaded(ofAnotherEngine(t, path, "update_state"))
	must(debugger.ForkAt(same.Frame.History, same.Last)).Engine.Close()
	must(debugger.ForkAt(other.Frame.History, 5)).Engine.Close()
	if _, err := debugger.ForkAt(other.Frame.History, other.Last); err == nil || !strings.Contains(err.Error(), "takes other steps than the recorded one, from record") {
		t.Errorf("a copy at the end: %v", err)
	}
	if same.Remark != "" || !strings.Contains(other.Remark, "L starts a new controller") || other.Frame.Doubts != 0 {
		t.Errorf("the remarks are %q and %q, with %d doubts", same.Remark, other.Remark, other.Frame.Doubts)
	}
}

func TestAStepThatThisKstateCannotReadKeepsItsText(t *testing.T) {
	s := edited(t, simulated(t, 1), func(text []byte) []byte {
		return bytes.ReplaceAll(text, []byte(`"text":"open batch `), []byte(`"text":"a new batch of `))
	})
	if all := fmt.Sprint(lines(t, s)); !strings.Contains(all, "a new batch of Controller") || strings.Contains(all, "! ") {
		t.Errorf("%.2000s", all)
	}
}
