//go:build unix

package cli

import (
	"path/filepath"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/journal"
	"kstate/internal/lab"
)

// BenchmarkBundle measures bundles of 100,000 partitions: from a tree file with and without --mask, and
// from the journal of a takeover.
func BenchmarkBundle(b *testing.B) {
	cluster := treeAfterDeathOf(7, false)
	tree := writeTree(b, cluster)
	tests := []struct {
		name string
		args func() []string
	}{
		{"tree", func() []string { return []string{"--tree", tree} }},
		{"masked tree", func() []string { return []string{"--tree", tree, "--mask", "hosts,topics"} }},
		{"journal", func() []string { return []string{"--journal", recordTakeover(b, cluster)} }},
	}
	for _, tt := range tests {
		b.Run(tt.name, func(b *testing.B) {
			args := append([]string{"bundle", "--out", filepath.Join(b.TempDir(), "bundle.zip")}, tt.args()...)
			var used commandCost
			for b.Loop() { // only the last iteration is reported
				used = measureInChild(b, exitOK, args...)
			}
			reportInPlaceOfOwnCost(b, used)
			b.ReportMetric(float64(used.CPUMillis), "cpu-ms")
			b.ReportMetric(float64(used.PeakMB), "peak-MB")
		})
	}
}

// recordTakeover returns the path of a journal in which a lab's controller takes over the cluster.
func recordTakeover(b *testing.B, cluster *state.File) string {
	path := filepath.Join(b.TempDir(), "journal")
	running, err := app.StartLab(b.Context(), app.LabOptions{
		Cluster:     lab.Options{Znodes: app.LabZnodes(cluster.Snapshot())},
		KeepLeaders: true,
		Journal:     journal.Options{Path: path},
	})
	if err != nil {
		b.Fatal(err)
	}

	frames := running.Session().Frames()
	for frame := range frames {
		if frame.View.PartitionCount() > 0 && frame.PendingStep == nil {
			break
		}
	}
	go discardFrames(frames)
	if err := running.Close(); err != nil {
		b.Fatal(err)
	}
	return path
}
