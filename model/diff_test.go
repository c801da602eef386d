package model

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

// Whatever is written to a cluster, the diff has each topic that comes or goes and each partition whose
// leader or ISR changes, and nothing if nothing was written.
func TestADiffMissesNothing(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		c := NewCluster()
		t.Repeat(clusterWriter{c}.actions())
		before := c.Freeze()
		if d := DiffViews(before, c.Freeze()); d.Brokers != nil || d.Topics != nil || d.Partitions != nil {
			t.Fatalf("without a change: %+v", d)
		}
		t.Repeat(clusterWriter{c}.actions())
		after := c.Freeze()
		d := DiffViews(before, after)
		for _, name := range []string{"a", "b", "c", "d"} {
			was, is := before.KnowsTopic(name), after.KnowsTopic(name)
			if was != is && !slices.ContainsFunc(d.Topics, func(x TopicDiff) bool { return x.Name == name && (x.Before != nil) == was && (x.After != nil) == is }) {
				t.Fatalf("topic %s is missing in %+v", name, d)
			}
			if !was || !is {
				continue
			}
			for n, p := range before.Topic(name).Partitions() {
				q := after.Topic(name).Partition(n)
				if q == nil || q.Assignment == nil {
					continue
				}
				differs := p.Leader() != q.Leader() || !slices.Equal(p.ISR(), q.ISR()) || before.IsLiveOrShuttingDown(p.Leader()) != after.IsLiveOrShuttingDown(p.Leader())
				if differs && !slices.Contains(d.Partitions, PartitionDiff{TP(name, n), p, q}) {
					t.Fatalf("%v is missing in %+v", TP(name, n), d)
				}
			}
		}
	})
}
