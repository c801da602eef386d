package integration_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kstate/internal/app/sim"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// A replay reruns a journal on today's engine. If another version of kstate wrote the journal, the engine may
// take other steps, and the replay must then rebuild the cluster from the records alone. These tests edit
// journals to look like that. The helpers that query a replay.Source are in helpers_test.go.

// recordSimulation returns the journal of one controller in a simulated cluster with random faults.
func recordSimulation(t *testing.T, seed uint64) string {
	const controllerID = 1000
	path := filepath.Join(t.TempDir(), "journal")
	w := must(journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: model.LabMode}}))
	sim.Play(sim.Options{Seed: seed, Journal: w, Of: controllerID})
	mustSucceed(w.Close())
	return path
}

// openEdited opens a copy of the journal at path, in which one text is replaced with another.
func openEdited(t *testing.T, path, from, to string) *replay.Source {
	var edited bytes.Buffer
	w := gzip.NewWriter(&edited)
	must(io.WriteString(w, strings.ReplaceAll(readGzip(path), from, to)))
	mustSucceed(w.Close())

	editedPath := filepath.Join(t.TempDir(), "edited")
	mustSucceed(os.WriteFile(editedPath, edited.Bytes(), 0o600))
	return must(replay.Open(editedPath))
}

// openDiverging opens a journal so that the engine disagrees with it at the first ZooKeeper call whose purpose
// starts with the given prefix. It renames those purposes, which don't appear in anything that is compared.
func openDiverging(t *testing.T, path, purposePrefix string) *replay.Source {
	return openEdited(t, path, `"purpose":"`+purposePrefix, `"purpose":"other_`+purposePrefix)
}

// The original journal, which the engine follows, is the reference for what the records alone must show.
func TestJournalShowsSameHistoryIfEngineDiverges(t *testing.T) {
	for seed := uint64(1); seed <= uint64(rounds.Tiered(2, 4, 100)); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			purposePrefix := "" // diverge at the first call
			if seed%2 == 1 {
				purposePrefix = "update_state" // diverge in the middle of an event
			}
			path := recordSimulation(t, seed)
			original := must(replay.Open(path))
			diverging := openDiverging(t, path, purposePrefix)

			checkSameLines(t, "listing", linesAsJSON(t, diverging), linesAsJSON(t, original))

			got := loadAll(diverging).Frame.History
			want := loadAll(original).Frame.History
			if got.N != want.N {
				t.Errorf("got %d records, want %d", got.N, want.N)
			}
			for n := range min(got.N, want.N) {
				checkSameRecord(t, n, got, want)
			}
		})
	}
}

func linesAsJSON(t *testing.T, source *replay.Source) (lines []string) {
	for _, line := range listLines(t, source) {
		lines = append(lines, string(must(json.Marshal(line))))
	}
	return lines
}

// checkSameRecord compares record n of two histories, and the controller's state before it.
func checkSameRecord(t *testing.T, n int, gotHistory, wantHistory model.HistoryView) {
	got, want := gotHistory.Record(n), wantHistory.Record(n)
	sameStepType := reflect.TypeOf(got.Step) == reflect.TypeOf(want.Step)
	sameInputType := reflect.TypeOf(got.Input) == reflect.TypeOf(want.Input)
	if !sameStepType || !sameInputType || (got.Result == nil) != (want.Result == nil) {
		t.Fatalf("record %d: got %+v, want %+v", n, got, want)
	}

	gotState, warning := gotHistory.Moment(n)
	if warning != "" {
		t.Fatalf("record %d: got the warning %q, want an exact state", n, warning)
	}
	wantState := want.Before

	// The rebuilt event queue may be incomplete, but must not be longer or older than the real one.
	if gotState.QueueLen > 0 && wantState != nil {
		if gotState.QueueLen > wantState.QueueLen || gotState.Queue[0].EnqueuedAt < wantState.Queue[0].EnqueuedAt {
			t.Fatalf("record %d: got the queue %v, want %v", n, gotState.Queue, wantState.Queue)
		}
	}

	// The rest of the state must match at the end of each event.
	if _, endsEvent := got.Step.(*model.End); endsEvent {
		where := fmt.Sprintf("record %d, %s", n, got.Step)
		checkSameLeaders(t, where, gotState, wantState)
		checkSameLines(t, where, describeState(gotState), describeState(wantState))
	}
}

// checkSameLeaders compares the leaders and ISRs that both states know. A controller sometimes reads a
// partition's state without keeping it, so got may instead have the version that is in ZooKeeper.
func checkSameLeaders(t *testing.T, where string, got, want *model.Moment) {
	t.Helper()
	for topic := range want.View.Entries() {
		for n, partition := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			gotLeadership, wantLeadership := got.View.Leadership(tp), partition.Leadership
			if gotLeadership == nil || wantLeadership == nil {
				continue
			}
			if fmt.Sprint(gotLeadership.LeaderAndIsr) == fmt.Sprint(wantLeadership.LeaderAndIsr) {
				continue
			}

			statePath := model.TopicPartitionStatePath(tp)
			if got.Znodes == nil || gotLeadership.PartitionEpoch != got.Znodes.Znode(statePath).Stat.Version {
				t.Fatalf("%s: %s has %v, want %v", where, tp, gotLeadership, wantLeadership)
			}
		}
	}
}

// describeState returns the parts of a state that don't depend on having an engine, as lines to compare.
func describeState(m *model.Moment) []string {
	view := m.View
	existingReplicas := view.ReplicaCounts[:model.NonExistentReplica]
	lines := []string{
		fmt.Sprintf("controller %+v in %v, epoch %d", m.Controller, m.Event.Event, view.Epoch),
		fmt.Sprint("state ", m.Event.Event.State()),
		fmt.Sprintf("brokers %+v", m.Brokers),
		fmt.Sprint("settings ", m.Settings),
		fmt.Sprint("counts ", view.TopicCount, view.PartitionCounts, existingReplicas, view.OfflinePartitionCount),
		fmt.Sprint("znodes ", m.Znodes != nil),
	}
	add := func(values ...any) { lines = append(lines, fmt.Sprint(values...)) }

	for _, channel := range m.Channels {
		add("channel ", channel.Broker, channel.Depth, channel.Head, channel.HeadSince)
	}
	for topic := range view.Entries() {
		name := topic.Name
		if topic.Known {
			add(name, topic.ID, view.IsQueued(name), view.TopicsWithDeletionStarted.Has(name), view.IneligibleReason(name))
		}
		for n, partition := range topic.Partitions() {
			tp := model.TP(name, n)
			add(tp, partition.State, partition.Assignment.Replicas, partition.Leadership != nil)
			for _, broker := range partition.Assignment.Replicas {
				replica := model.Replica{TopicPartition: tp, Broker: broker}
				add(tp, broker, view.ReplicaState(replica), view.OnOfflineDir(broker, tp))
			}
			if m.Znodes != nil {
				add(fmt.Sprintf("%+v", m.Znodes.Znode(model.TopicPartitionStatePath(tp))))
			}
		}
	}
	return lines
}

// checkSameLines ends the test at the first difference.
func checkSameLines(t *testing.T, where string, got, want []string) {
	t.Helper()
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%s, line %d:\n got %s\nwant %s", where, i, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		t.Fatalf("%s: got %d lines, want %d", where, len(got), len(want))
	}
}

// Only forking a controller from the history needs the engine. Past a divergence, the operator is told that.
func TestForkFailsOnlyAfterEngineDiverges(t *testing.T) {
	path := recordHangingDeletion(t)
	original := loadAll(must(replay.Open(path)))
	diverging := loadAll(openDiverging(t, path, "update_state"))

	const beforeDivergence = 5 // a record number
	must(debugger.ForkAt(original.Frame.History, original.Last)).Engine.Close()
	must(debugger.ForkAt(diverging.Frame.History, beforeDivergence)).Engine.Close()

	_, err := debugger.ForkAt(diverging.Frame.History, diverging.Last)
	if want := "takes other steps than the recorded one, from record"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("ForkAt after the divergence: got the error %v, want one with %q", err, want)
	}

	// A divergence gets a remark, but doesn't count as missing data.
	if original.Remark != "" {
		t.Errorf("original journal: got the remark %q, want none", original.Remark)
	}
	if want := "L starts a new controller"; !strings.Contains(diverging.Remark, want) {
		t.Errorf("diverging journal: got the remark %q, want one with %q", diverging.Remark, want)
	}
	if got := diverging.Frame.Doubts; got != 0 {
		t.Errorf("diverging journal: got %d warnings, want 0", got)
	}
}

func TestUnknownStepKeepsItsText(t *testing.T) {
	source := openEdited(t, recordSimulation(t, 1), `"text":"open batch `, `"text":"a new batch of `)

	listing := fmt.Sprint(listLines(t, source))

	if want := "a new batch of Controller"; !strings.Contains(listing, want) {
		t.Errorf("got a listing without %q: %.2000s", want, listing)
	}
	if warningMark := "! "; strings.Contains(listing, warningMark) {
		t.Errorf("got a listing with a warning, want none: %.2000s", listing)
	}
}
