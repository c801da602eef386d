package app

import (
	"fmt"
	"path/filepath"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/sim"
	"kstate/model/frame"
	"kstate/model/history"
)

// A fork is a controller that is recreated from a record of another controller's history. It must be in
// the state that the history has for that record.
//
// The histories come from package sim, so they include faults, admin requests outside the event queue,
// and inputs that arrive while a step waits for its result.
func TestForkMatchesHistoryAtEveryRecord(t *testing.T) {
	t.Parallel()
	seeds := uint64(rounds.Of(1, 6)) // 6 with KSTATE_SWEEP=1
	for seed := uint64(1); seed <= seeds; seed++ {
		records := simulateHistory(t, seed)
		for n := range records.N {
			if err := compareForkWithHistory(records, n); err != nil {
				t.Fatalf("seed %d, record %d: %v", seed, n, err)
			}
		}
	}
}

// simulateHistory runs a simulation, and returns the history of its first controller.
func simulateHistory(t *testing.T, seed uint64) history.View {
	const firstControllerID = 1000
	path := filepath.Join(t.TempDir(), "journal")
	writer, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: frame.LabMode}})
	must(t, err)

	sim.Play(sim.Options{Seed: seed, Journal: writer, Of: firstControllerID})
	must(t, writer.Close())
	return loadJournal(t, path).History
}

// compareForkWithHistory forks at record n, and returns an error if the fork's state or next step
// differs from the history.
func compareForkWithHistory(records history.View, n int) error {
	fork, err := debugger.ForkAt(records, n)
	if err != nil {
		return err
	}
	defer fork.Engine.Close()

	moment, _ := records.Moment(fork.Record)
	want := describeState(moment.View)
	if got := describeState(fork.Engine.View()); got != want {
		return fmt.Errorf("state: got\n%swant\n%s", got, want)
	}

	record := records.Record(fork.Record)
	ofAdminRequest := record.AdminRequestID != 0 // these run outside the event queue
	isEventStep := record.Step != nil && !ofAdminRequest
	if isEventStep && fork.Engine.At().String() != record.Step.String() {
		return fmt.Errorf("next step: got %v, want %v", fork.Engine.At(), record.Step)
	}
	return nil
}
