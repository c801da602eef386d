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

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/sim"
	"kstate/internal/util/userfile"
	"kstate/model/frame"
)

// A journal records a controller's inputs and steps, as gzipped lines of JSON. A replay reruns it on today's
// controller engine. If another version of kstate wrote the journal, the engine may diverge, that is, take other
// steps. The replay must then rebuild the cluster from the records alone. These tests edit journals to look
// like that. rebuilt_history_test.go compares two histories.

// recordSimulation returns the journal of one controller in a simulated cluster with random faults.
func recordSimulation(t *testing.T, seed uint64) string {
	const recordedController = 1000 // the ID of the first one
	path := filepath.Join(t.TempDir(), "journal")
	w := must(journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: frame.LabMode}}))
	sim.Play(sim.Options{Seed: seed, Journal: w, Of: recordedController})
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
	return must(replay.OpenJournalOrBundle(userfile.Path(editedPath)))
}

// PowerShell and Notepad add a byte order mark when they save a decompressed journal.
func TestJournalWithByteOrderMarkShowsSameLines(t *testing.T) {
	path := recordSimulation(t, 1)
	want := linesAsJSON(t, must(replay.OpenJournalOrBundle(userfile.Path(path))))

	for _, marked := range []encoding.Encoding{unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)} {
		saved := must(marked.NewEncoder().String(readGzip(path)))
		savedPath := filepath.Join(t.TempDir(), "saved")
		mustSucceed(os.WriteFile(savedPath, []byte(saved), 0o600))

		checkSameLines(t, "listing", linesAsJSON(t, must(replay.OpenJournalOrBundle(userfile.Path(savedPath)))), want)
	}
}

// A journal labels each ZooKeeper call with a purpose, such as "update_state". If a purpose is renamed, the
// engine diverges at the first such call. Purposes don't appear in anything that the tests compare.

func openDivergingAtFirstCall(t *testing.T, path string) *replay.Source {
	return openEdited(t, path, `"purpose":"`, `"purpose":"other_`)
}

// openDivergingMidEvent makes the engine diverge at its first update of a partition's state znode.
func openDivergingMidEvent(t *testing.T, path string) *replay.Source {
	return openEdited(t, path, `"purpose":"update_state`, `"purpose":"other_update_state`)
}

// The original journal, which the engine follows, is the reference for what the records alone must show.
func TestJournalShowsSameHistoryIfEngineDiverges(t *testing.T) {
	const quickSeeds, thoroughSeeds, allSeeds = 2, 4, 100
	lastSeed := uint64(rounds.Tiered(quickSeeds, thoroughSeeds, allSeeds))
	divergences := []struct {
		name      string
		firstSeed uint64 // each takes every other seed
		open      func(t *testing.T, path string) *replay.Source
	}{
		{name: "mid-event", firstSeed: 1, open: openDivergingMidEvent},
		{name: "at the first call", firstSeed: 2, open: openDivergingAtFirstCall},
	}
	for _, divergence := range divergences {
		for seed := divergence.firstSeed; seed <= lastSeed; seed += 2 {
			t.Run(fmt.Sprintf("%s, seed %d", divergence.name, seed), func(t *testing.T) {
				path := recordSimulation(t, seed)

				original := must(replay.OpenJournalOrBundle(userfile.Path(path)))
				diverging := divergence.open(t, path)

				checkSameLines(t, "listing", linesAsJSON(t, diverging), linesAsJSON(t, original))
				checkRebuiltHistory(t, loadAll(diverging).Frame.History, loadAll(original).Frame.History)
			})
		}
	}
}

func linesAsJSON(t *testing.T, source *replay.Source) (lines []string) {
	for _, line := range listLines(t, source) {
		lines = append(lines, string(must(json.Marshal(line))))
	}
	return lines
}

// To fork is to start a live copy of the controller from a record of the history. That needs the engine's
// state at that record, which the records alone don't give.
func TestForkFailsOnlyAfterEngineDiverges(t *testing.T) {
	path := recordHangingDeletion(t)
	original := loadAll(must(replay.OpenJournalOrBundle(userfile.Path(path))))
	diverging := loadAll(openDivergingMidEvent(t, path))

	t.Run("original journal", func(t *testing.T) {
		checkForkSucceeds(t, original, original.LastKnownIndex)
		if note := original.OperatorNote; note != "" {
			t.Errorf("got the note %q for the operator, want none", note)
		}
	})

	t.Run("before the divergence", func(t *testing.T) {
		const recordDuringStartup = 5 // the controller has not updated any state znode yet
		checkForkSucceeds(t, diverging, recordDuringStartup)
	})

	t.Run("after the divergence", func(t *testing.T) {
		_, err := debugger.ForkAt(diverging.Frame.History, diverging.LastKnownIndex)

		const want = "takes other steps than the recorded one, from record"
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one with %q", err, want)
		}
	})

	t.Run("operator is told in advance", func(t *testing.T) {
		// On the dashboard, the key L forks the recorded controller. A note says that it can't here.
		const wantNote = "L starts a new controller"
		if note := diverging.OperatorNote; !strings.Contains(note, wantNote) {
			t.Errorf("got the note %q for the operator, want one with %q", note, wantNote)
		}
	})

	t.Run("divergence does not count as damage", func(t *testing.T) {
		if damagedSections := diverging.Frame.Doubts; damagedSections != 0 {
			t.Errorf("%d sections count as damaged or missing, want 0", damagedSections)
		}
	})
}

func checkForkSucceeds(t *testing.T, loaded *replay.LoadedHistory, record int) {
	t.Helper()
	fork, err := debugger.ForkAt(loaded.Frame.History, record)
	if err != nil {
		t.Fatalf("ForkAt(record %d): %v", record, err)
	}
	fork.Engine.Close()
}

// Another version of kstate may word a step so that this one can't parse it. Here, steps such as
// "open batch Controller..." are recorded as "a new batch of Controller...". The listing must show them as they are.
func TestUnknownStepKeepsItsText(t *testing.T) {
	const seed = 1
	source := openEdited(t, recordSimulation(t, seed), `"text":"open batch `, `"text":"a new batch of `)

	listing := fmt.Sprint(listLines(t, source))

	if want := "a new batch of Controller"; !strings.Contains(listing, want) {
		t.Errorf("got a listing without %q: %.2000s", want, listing)
	}
	const warningPrefix = "! " // starts each line that reports damaged or missing data
	if strings.Contains(listing, warningPrefix) {
		t.Errorf("got a listing with a warning, want none: %.2000s", listing)
	}
}
