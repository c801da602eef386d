package analysis_test

import (
	"io"
	"path/filepath"
	"testing"

	"kstate/internal/app/sim"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// In the middle of an event the controller's memory is half done. The operator may ask even then.
func TestWhyHasAnAnswerBeforeEveryStep(t *testing.T) {
	for seed := range uint64(rounds.Of(2, 40)) {
		must := func(err error) {
			if t.Helper(); err != nil {
				t.Fatalf("seed %d: %v", seed+1, err)
			}
		}
		path := filepath.Join(t.TempDir(), "journal")
		w, err := journal.Create(journal.Options{Path: path, Header: journal.Header{Mode: model.LabMode}})
		must(err)
		sim.Play(sim.Options{Seed: seed + 1, Journal: w, Of: 1000})
		must(w.Close())
		in, err := journal.Open(path, false)
		must(err)
		p, err := debugger.NewReplay(in)
		must(err)
		tree, last := znodes.New(), uint32(0)
		p.Settled = func(s model.Step, r model.Result) {
			if call, ok := s.(*model.Call); ok {
				tree.Learn(call, &r, 1)
			}
		}
		p.Before = func(r model.Record) {
			if p.Engine.Digest() == last {
				return
			}
			last = p.Engine.Digest()
			m := debugger.MomentOf(p.Engine)
			for _, s := range subjectsOf(m.View) {
				if e := analysis.Explain(&model.Frame{Mode: model.LabMode, View: m.View, Controller: m.Controller, QueueLen: 1}, analysis.Snapshot{Snapshot: state.Snapshot{Znodes: tree}, Controller: p.Engine.Config()}, s); e.Answer == "" {
					t.Fatalf("seed %d, before %v: no answer about %v", seed+1, r.Step, s)
				}
			}
		}
		for _, err := p.Next(); err != io.EOF; _, err = p.Next() {
			must(err)
		}
		p.Close()
		in.Close()
	}
}

func subjectsOf(v *model.View) []model.Subject {
	all := []model.Subject{{Kind: model.ControllerSubject}, {Kind: model.LeadershipSubject}}
	for _, b := range v.BrokerStatuses() {
		all = append(all, model.Subject{Kind: model.BrokerSubject, Broker: b.ID})
	}
	for t := range v.Entries() {
		all = append(all, model.Subject{Kind: model.TopicSubject, Topic: t.Name})
		for n := range t.Entries() {
			all = append(all, model.Subject{Kind: model.PartitionSubject, Topic: t.Name, Partition: n})
			for _, id := range v.Assignment(model.TP(t.Name, n)).Replicas {
				all = append(all, model.Subject{Kind: model.ReplicaSubject, Topic: t.Name, Partition: n, Broker: id})
			}
		}
	}
	return all
}
