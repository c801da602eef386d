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

// A replay reruns a journal on today's engine. If another version of kstate wrote the journal, the engine may
// take other steps, and the replay must then rebuild the cluster from the records alone. These tests edit
// journals to look like that. rebuilt_history_test.go compares two histories.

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

// Purpose prefixes for openDiverging.
const (
	anyCall     = ""             // the engine diverges at the very first call
	stateUpdate = "update_state" // it diverges in the middle of an event
)

// openDiverging opens a journal so that the engine disagrees with it at the first ZooKeeper call whose purpose
// starts with the given prefix. It renames those purposes, which don't appear in anything that is compared.
func openDiverging(t *testing.T, path, purposePrefix string) *replay.Source {
	return openEdited(t, path, `"purpose":"`+purposePrefix, `"purpose":"other_`+purposePrefix)
}

// The original journal, which the engine follows, is the reference for what the records alone must show.
func TestJournalShowsSameHistoryIfEngineDiverges(t *testing.T) {
	for seed := uint64(1); seed <= uint64(rounds.Tiered(2, 4, 100)); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			divergeAt := anyCall
			if seed%2 == 1 {
				divergeAt = stateUpdate
			}
			path := recordSimulation(t, seed)

			original := must(replay.Open(path))
			diverging := openDiverging(t, path, divergeAt)

			checkSameLines(t, "listing", linesAsJSON(t, diverging), linesAsJSON(t, original))
			checkRebuiltHistory(t, loadAll(diverging).Frame.History, loadAll(original).Frame.History)
		})
	}
}

func linesAsJSON(t *testing.T, source *replay.Source) (lines []string) {
	for _, line := range listLines(t, source) {
		lines = append(lines, string(must(json.Marshal(line))))
	}
	return lines
}

// Only forking a controller from the history needs the engine. Past a divergence, the operator is told that.
func TestForkFailsOnlyAfterEngineDiverges(t *testing.T) {
	path := recordHangingDeletion(t)
	original := loadAll(must(replay.Open(path)))
	diverging := loadAll(openDiverging(t, path, stateUpdate))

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
