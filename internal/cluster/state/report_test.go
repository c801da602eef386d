package state_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/model"
)

func BenchmarkStateAndABrokersDeath(b *testing.B) {
	f, err := state.Load(strings.NewReader(state.LargeTree(b, 1000, 100)))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		s := state.ClusterOf(f.Snapshot())
		start := time.Now()
		var n countingWriter
		if err := report.BuildState(s, "tree", "x").WriteJSON(&n); err != nil {
			b.Fatal(err)
		}
		b.Logf("state of %d MB written in %v", n>>20, time.Since(start))
		start = time.Now()
		s.Apply(model.Znode{Path: model.BrokerIDPath(1), Missing: true})
		b.Logf("a broker of 12 goes: %v", time.Since(start))
	}
}

type countingWriter int

func (n *countingWriter) Write(b []byte) (int, error) {
	*n += countingWriter(len(b))
	return len(b), nil
}

func FuzzLoad(f *testing.F) {
	f.Add(`{"format": 1, "chroot": "/a", "znodes": [{"path": "/a/brokers/ids/1", "data": "{}", "ephemeral": true}]}`)
	f.Add(`{"format": 1, "znodes": [{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		file, err := state.Load(strings.NewReader(text))
		if err != nil {
			return
		}
		var b strings.Builder
		s := state.ClusterOf(file.Snapshot())
		if err := report.BuildState(s, "tree", "fuzz").WriteJSON(&b); err != nil {
			t.Fatal(err)
		}
		if err := state.Write(&b, file); err != nil {
			t.Fatal(err)
		}
	})
}
