package state_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// These tests need package report, which imports package state.

// BenchmarkStateAndABrokersDeath logs two times for a cluster of 100,000 partitions on 12 brokers:
// that of writing `kstate state --json`, and that of applying the death of one broker.
func BenchmarkStateAndABrokersDeath(b *testing.B) {
	file, err := state.Load(strings.NewReader(state.LargeTree(b, 1000, 100)))
	if err != nil {
		b.Fatal(err)
	}

	for b.Loop() {
		s := state.ClusterOf(file.Snapshot())

		start := time.Now()
		var written countingWriter
		if err := report.BuildState(s, "tree", "x").WriteJSON(&written); err != nil {
			b.Fatal(err)
		}
		b.Logf("writing %d MB of JSON took %v", written>>20, time.Since(start))

		start = time.Now()
		s.Apply(model.Znode{Path: znode.BrokerIDPath(1), Missing: true})
		b.Logf("applying a broker's death took %v", time.Since(start))
	}
}

// A countingWriter discards its input and counts the bytes.
type countingWriter int

func (n *countingWriter) Write(b []byte) (int, error) {
	*n += countingWriter(len(b))
	return len(b), nil
}

// Any tree file that Load accepts must be possible to decode, report on and write again.
func FuzzLoad(f *testing.F) {
	f.Add(`{"format": 1, "chroot": "/a", "znodes": [{"path": "/a/brokers/ids/1", "data": "{}", "ephemeral": true}]}`)
	f.Add(`{"format": 1, "znodes": [{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"}]}`)

	f.Fuzz(func(t *testing.T, text string) {
		file, err := state.Load(strings.NewReader(text))
		if err != nil {
			return
		}

		s := state.ClusterOf(file.Snapshot())
		if err := report.BuildState(s, "tree", "fuzz").WriteJSON(io.Discard); err != nil {
			t.Fatalf("WriteJSON: %v", err)
		}
		if err := state.Write(io.Discard, file); err != nil {
			t.Fatalf("Write: %v", err)
		}
	})
}
