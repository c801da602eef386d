package sim_test

import (
	"encoding/json"
	"io"
	"maps"
	"path/filepath"
	"testing"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/sim"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// A moment is the controller's state just before a record of its history. To save memory, a history
// stores the moment for only some records, in Record.Before, and rebuilds the others on demand. This test
// replays simulated controllers and compares every moment with the state that the engine really had.
func TestHistoryRebuildsEveryMoment(t *testing.T) {
	seeds := uint64(rounds.Tiered(4, 20, 300)) // in a normal run, a thorough run and a sweep
	rebuilt := 0
	for seed := uint64(1); seed <= seeds; seed++ {
		records, wantViews := replayIntoHistory(t, recordSimulation(t, seed))

		checkMoments(t, seed, records, wantViews)
		rebuilt += countOmittedMoments(records)
	}

	t.Logf("%d moments were rebuilt", rebuilt)
	if rebuilt < 100 {
		t.Errorf("got %d rebuilt moments, want at least 100 for a meaningful test", rebuilt)
	}
}

// checkMoments checks that the view in the moment before record n is wantViews[n].
func checkMoments(t *testing.T, seed uint64, records history.View, wantViews []string) {
	for n := range records.N {
		step := records.At(n).Step
		moment, mismatch := records.Moment(n)
		if mismatch != "" {
			t.Fatalf("seed %d, before %v: %s", seed, step, mismatch)
		}
		if got := viewAsJSON(moment.View); got != wantViews[n] {
			t.Fatalf("seed %d, before %v:\n got %s\nwant %s", seed, step, got, wantViews[n])
		}
	}
}

// countOmittedMoments counts the records whose moment the history has to rebuild.
func countOmittedMoments(records history.View) int {
	count := 0
	for n := range records.N {
		if storedMoment := records.At(n).Before; storedMoment == nil {
			count++
		}
	}
	return count
}

// recordSimulation plays a seed and returns the path of its first controller's journal.
func recordSimulation(t *testing.T, seed uint64) string {
	path := filepath.Join(t.TempDir(), "journal")
	writer, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: frame.LabMode}})
	if err != nil {
		t.Fatal(err)
	}

	sim.Play(sim.Options{Seed: seed, Journal: writer, Of: sim.FirstControllerID})
	if err := writer.Close(); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return path
}

// replayIntoHistory replays a journal. It returns a history that stores few moments, and the
// engine's actual view before each record.
func replayIntoHistory(t *testing.T, path string) (history.View, []string) {
	const newestFileOnly = false
	reader, err := journal.Open(path, newestFileOnly)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	replay, err := debugger.NewReplay(reader)
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Close()

	recorder := newSparseRecorder()
	onEachRecord := func(next history.Record) { recorder.add(next, replay.Engine) }
	replay.Before = onEachRecord
	for {
		_, err := replay.Next()
		if err == io.EOF {
			return recorder.history.Snapshot(), recorder.views
		}
		if err != nil {
			t.Fatalf("replaying %s: %v", path, err)
		}
	}
}

// A sparseRecorder builds a history that stores as few moments as that of a large cluster.
type sparseRecorder struct {
	history *history.History
	policy  *largeClusterPolicy // decides which records get a moment
	views   []string            // the engine's view before each record
}

func newSparseRecorder() *sparseRecorder {
	const keepAllRecords = 1 << 30 // bytes
	return &sparseRecorder{history: history.New(keepAllRecords), policy: newLargeClusterPolicy()}
}

// add appends a record that the controller is about to process.
func (r *sparseRecorder) add(record history.Record, controller *engine.Engine) {
	record.Digest = controller.Digest() // lets history.View.Moment verify what it rebuilds
	needsMoment := r.policy.needsMoment(record)
	r.policy.append(record)

	if needsMoment {
		record.Before = debugger.MomentOf(controller)
	}
	r.history.Append(record)
	r.views = append(r.views, viewAsJSON(controller.View()))
}

// viewAsJSON formats the whole content of a view, for comparison.
func viewAsJSON(v *model.View) string {
	parts := map[string]any{
		"view":                  v,
		"brokers":               v.Brokers(),
		"shuttingDown":          v.ShuttingDown(),
		"brokerStatuses":        history.BrokerStatuses(v),
		"toBeDeleted":           v.TopicsToBeDeleted.Slice(),
		"deletionStarted":       v.TopicsWithDeletionStarted.Slice(),
		"ineligibleForDeletion": v.TopicsIneligibleForDeletion.Slice(),
	}
	var topics []map[string]any
	for topic := range v.Entries() {
		topics = append(topics, map[string]any{
			"topic":            topic,
			"ineligibleReason": v.IneligibleReason(topic.Name),
			"partitions":       maps.Collect(topic.Entries()),
		})
	}
	parts["topics"] = topics

	text, _ := json.Marshal(parts)
	return string(text)
}
