package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

// Partitions share their replica lists, and the dashboard's frames share the view, so a single write
// to it would spread. This test runs audit and why on a range of broken clusters to catch one.
func TestAuditAndWhyDoNotModifyView(t *testing.T) {
	for name, snap := range sampleUnlessSweep(troubledClusters(t)) {
		a := mustAudit(t, snap)
		before := dumpView(a.Cluster.View())

		a.AddRemedies(a.Check())
		for _, subject := range allSubjects(a.Cluster) {
			_, _ = a.Explain(subject) // some snapshots name replicas that don't exist
		}

		if after := dumpView(a.Cluster.View()); after != before {
			t.Errorf("%s: the view changed from\n%s\nto\n%s", name, before, after)
		}
	}
}

// dumpView returns the view's content as text, which shares no memory with it.
func dumpView(v *model.View) string {
	var text strings.Builder
	fmt.Fprintln(&text, v.Epoch, v.Brokers(), v.Live(), v.LiveOrShuttingDown(), v.Assigned())
	fmt.Fprintln(&text, v.PartitionCounts, v.ReplicaCounts)
	for topic := range v.Topics() {
		fmt.Fprintln(&text, topic.Name, topic.ID, v.IsQueued(topic.Name))
		for n, p := range topic.Partitions() {
			fmt.Fprintln(&text, n, p.Assignment, p.Leadership, p.State, p.Reassigning, p.Replicas)
		}
	}
	return text.String()
}
