package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

// Partitions share their lists of replicas, and frames share the view, so that one write would spread.
func TestAnswersLeaveTheViewUnchanged(t *testing.T) {
	for name, snap := range fewClustersUnlessSweep(troubledClusters(t)) {
		a := auditOf(t, snap)
		before := contentOf(a.Cluster.View())
		a.AddRemedies(a.Check())
		for _, subject := range everySubject(a.Cluster) {
			_, _ = a.Explain(subject) // some trees name replicas that do not exist
		}
		if after := contentOf(a.Cluster.View()); after != before {
			t.Errorf("%s was\n%s\nand is\n%s", name, before, after)
		}
	}
}

// contentOf shares no memory with the view.
func contentOf(v *model.View) string {
	var out strings.Builder
	fmt.Fprintln(&out, v.Epoch, v.Brokers(), v.Live(), v.LiveOrShuttingDown(), v.Assigned(), v.PartitionCounts, v.ReplicaCounts)
	for t := range v.Topics() {
		fmt.Fprintln(&out, t.Name, t.ID, v.IsQueued(t.Name))
		for n, p := range t.Partitions() {
			fmt.Fprintln(&out, n, p.Assignment, p.Leadership, p.State, p.Reassigning, p.Replicas)
		}
	}
	return out.String()
}
