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

// picture is all that a view says.
func picture(v *model.View) string {
	all := []any{v, v.Brokers(), v.ShuttingDown(), v.BrokerStatuses(), v.TopicsToBeDeleted.Slice(), v.TopicsWithDeletionStarted.Slice(), v.TopicsIneligibleForDeletion.Slice()}
	for t := range v.Entries() {
		all = append(all, t, v.IneligibleReason(t.Name), maps.Collect(t.Entries()))
	}
	text, _ := json.Marshal(all)
	return string(text)
}

// longRun is more records than model keeps a moment for each of. It is odd, so that both histories in
// randomHistory begin a chunk at the same records.
const longRun = 33

// randomHistory is that of a controller in the simulation, with a picture from before each record.
func randomHistory(t *testing.T, seed uint64) (model.HistoryView, []string) {
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	path := filepath.Join(t.TempDir(), "journal")
	w, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: model.LabMode}})
	must(err)
	sim.Play(sim.Options{Seed: seed, Journal: w, Of: 1000})
	must(w.Close())
	in, err := journal.Open(path, false)
	must(err)
	defer in.Close()
	p, err := debugger.NewReplay(in)
	must(err)
	defer p.Close()
	h := model.NewHistory(1 << 30)
	// Only a long run of similar records goes without moments, and small clusters have none. So this history,
	// which gets each record many times, decides where moments are needed.
	stretched := model.NewHistory(0)
	var pictures []string
	p.Before = func(r model.Record) {
		r.Digest = p.Engine.Digest()
		needsMoment := stretched.NeedsMoment(&r)
		for range longRun {
			stretched.Append(r)
		}
		if needsMoment {
			r.Before = debugger.MomentOf(p.Engine)
		}
		h.Append(r)
		pictures = append(pictures, picture(p.Engine.View()))
	}
	for _, err := p.Next(); err != io.EOF; _, err = p.Next() {
		must(err)
	}
	return h.Snapshot(), pictures
}

func TestEveryMomentIsWhatWasThere(t *testing.T) {
	rebuilt := 0
	for seed := range uint64(rounds.Tiered(4, 20, 300)) {
		h, want := randomHistory(t, seed+1)
		for n := range h.N {
			if h.At(n).Before == nil {
				rebuilt++
			}
			if m, differs := h.Moment(n); differs != "" || picture(m.View) != want[n] {
				t.Fatalf("seed %d, before %v: %s\n%s\nwant\n%s", seed+1, h.At(n).Step, differs, picture(m.View), want[n])
			}
		}
	}
	if t.Logf("%d moments were rebuilt", rebuilt); rebuilt < 100 {
		t.Error("too few")
	}
}
