package state

import (
	"strings"
	"testing"
)

// These benchmarks use a tree file with 1,000 topics of 100 partitions each.

// BenchmarkLoad measures parsing the file.
func BenchmarkLoad(b *testing.B) {
	text := LargeTree(b, 1000, 100)
	b.SetBytes(int64(len(text)))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Load(strings.NewReader(text)); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkSurvey measures decoding the parsed file into a Cluster.
func BenchmarkSurvey(b *testing.B) {
	file := mustLoad(b, LargeTree(b, 1000, 100))
	b.ReportAllocs()
	for b.Loop() {
		ClusterOf(file.Snapshot())
	}
}
