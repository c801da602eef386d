package graph

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
)

// The small drawings have every legal edge but those that they are said to leave out.
func TestEdgesOfTheSmallGraphs(t *testing.T) {
	got := slices.Concat(undrawn(t, smallPartitions(), model.PartitionStateMachine), undrawn(t, smallReplicas(), model.ReplicaStateMachine))
	if want := []string{"{ReplicaDeletionIneligible OnlineReplica}"}; !slices.Equal(got, want) {
		t.Errorf("left out: %v, want %v", got, want)
	}
	if undrawn(t, partitionRow(), model.PartitionStateMachine); len(partitionRow().Edges) != 3 {
		t.Errorf("one row has %v", partitionRow().Edges)
	}
}

func undrawn(t *testing.T, p *Picture, m model.Machine) (out []string) {
	g := Of(m)
	for e := range p.Edges {
		if !g.Allows(e.From, e.To) {
			t.Errorf("%v is drawn, but illegal", e)
		}
	}
	for _, e := range g.Edges {
		if p.Edges[e] == nil && e.From != e.To {
			out = append(out, fmt.Sprint(e))
		}
	}
	return out
}
