package sim_test

import (
	"encoding/json"
	"io"
	"maps"
	"path/filepath"
	"testing"

	"kstate/internal/app/sim"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// A moment is the controller's state just before a record of its history. To save memory, a history
// stores the moment for only some records, and rebuilds the others on demand. This test replays
// simulated controllers and compares every moment with the state that the engine really had.
func TestHistoryRebuildsEveryMoment(t *testing.T) {
	rebuilt := 0
	for i := range uint64(rounds.Tiered(4, 20, 300)) {
		seed := i + 1
		history, wantViews := replayIntoHistory(t, recordSimulation(t, seed))

		checkMoments(t, seed, history, wantViews)
		rebuilt += countOmittedMoments(history)
	}

	t.Logf("%d moments were rebuilt", rebuilt)
	if rebuilt < 100 {
		t.Errorf("got %d rebuilt moments, want at least 100 for a meaningful test", rebuilt)
	}
}

// checkMoments checks that the view in the moment before record n is wantViews[n].
func checkMoments(t *testing.T, seed uint64, history model.HistoryView, wantViews []string) {
	for n := range history.N {
		step := history.At(n).Step
		moment, mismatch := history.Moment(n)
		if mismatch != "" {
			t.Fatalf("seed %d, before %v: %s", seed, step, mismatch)
		}
		if got := viewAsJSON(moment.View); got != wantViews[n] {
			t.Fatalf("seed %d, before %v:\n got %s\nwant %s", seed, step, got, wantViews[n])
		}
	}
}

// countOmittedMoments counts the records whose moment the history has to rebuild.
func countOmittedMoments(history model.HistoryView) int {
	count := 0
	for n := range history.N {
		if history.At(n).Before == nil {
			count++
		}
	}
	return count
}

// recordSimulation plays a seed and returns the path of its first controller's journal.
func recordSimulation(t *testing.T, seed uint64) string {
	const firstController = 1000
	path := filepath.Join(t.TempDir(), "journal")
	writer, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: model.LabMode}})
	if err != nil {
		t.Fatal(err)
	}

	sim.Play(sim.Options{Seed: seed, Journal: writer, Of: firstController})
	if err := writer.Close(); err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return path
}

// replayIntoHistory replays a journal. It returns a history that stores few moments, and the
// engine's actual view before each record.
func replayIntoHistory(t *testing.T, path string) (model.HistoryView, []string) {
	reader, err := journal.Open(path, false)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	replay, err := debugger.NewReplay(reader)
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Close()

	const enoughBytes = 1 << 30 // the history must drop no record
	history := model.NewHistory(enoughBytes)
	sampler := momentSampler{stretched: model.NewHistory(0)}
	var views []string
	replay.Before = func(record model.Record) {
		record.Digest = replay.Engine.Digest()
		if sampler.needsMoment(record) {
			record.Before = debugger.MomentOf(replay.Engine)
		}
		history.Append(record)
		views = append(views, viewAsJSON(replay.Engine.View()))
	}

	for {
		_, err := replay.Next()
		if err == io.EOF {
			return history.Snapshot(), views
		}
		if err != nil {
			t.Fatalf("replaying %s: %v", path, err)
		}
	}
}

// A momentSampler decides which records get a stored moment. A history omits moments only in long
// runs of similar records, which a small cluster never produces. So the sampler asks a second
// history, in which each record is repeated.
type momentSampler struct{ stretched *model.History }

func (s momentSampler) needsMoment(record model.Record) bool {
	// This is enough to count as a long run. It is odd, so that both histories start a new chunk at
	// the same records.
	const repeats = 33

	needed := s.stretched.NeedsMoment(&record)
	for range repeats {
		s.stretched.Append(record)
	}
	return needed
}

// viewAsJSON formats the whole content of a view, for comparison.
func viewAsJSON(v *model.View) string {
	parts := map[string]any{
		"view":                  v,
		"brokers":               v.Brokers(),
		"shuttingDown":          v.ShuttingDown(),
		"brokerStatuses":        v.BrokerStatuses(),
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
