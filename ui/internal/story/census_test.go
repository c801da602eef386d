package story

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/graph"
)

func TestCensusUndoReversesTransitions(t *testing.T) {
	online := graph.OfReplicas(model.OnlineReplica)
	offline := graph.OfReplicas(model.OfflineReplica)
	var census Census
	census.Add(offline, 5)
	census.Add(graph.OfPartitions(model.OnlinePartition), 7) // must not count as replicas

	census.Undo(EdgeCount{Edge: graph.Edge{From: online, To: offline}, N: 2})

	if n, total := census.Count(online); n != 2 || total != 5 {
		t.Errorf("got %d of %d replicas online, want 2 of 5", n, total)
	}
}
