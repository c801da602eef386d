package model_test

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
	var pictures []string
	p.Before = func(r model.Record) {
		if r.Digest = p.Engine.Digest(); h.NeedsMomentInALongRun(&r) {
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

func TestAMomentThatCannotBeRebuiltSaysSo(t *testing.T) {
	c, h := model.NewCluster(), model.NewHistory(0)
	for n := range int32(100) {
		r := model.Record{Digest: c.Digest(), Step: &model.MovePartition{TopicPartition: model.TP("t", n), To: model.NewPartition}}
		if h.NeedsMoment(&r) {
			r.Before = &model.Moment{View: c.Freeze()}
		}
		h.Append(r)
		if c.Apply(r.Step); n == 70 { // no step says that
			c.PutLeadership(model.TP("t", 0), &model.LeaderIsrAndControllerEpoch{})
		}
	}
	for n, want := range map[int]bool{70: false, 71: true} {
		if _, differs := h.Snapshot().Moment(n); (differs != "") != want {
			t.Errorf("record %d: %q", n, differs)
		}
	}
}
