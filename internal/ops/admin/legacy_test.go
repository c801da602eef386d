package admin

import (
	"context"
	"kstate/internal/cluster/state"
	"testing"
	"time"
)

// attentiveEngine keeps the znodes that it takes for the operator's.
type attentiveEngine struct {
	Engine
	refusal error
	own     []string
}

func (e *attentiveEngine) AnnounceWrite(_ context.Context, created []string, _ time.Time) error {
	e.own = created
	return e.refusal
}

func (e *attentiveEngine) RetractWrite([]string) { e.own = nil }

// onSaved plans changes of a cluster that is not live, and tries them on a copy.
func onSaved(t *testing.T, snap *state.Snapshot) *Administrator {
	return &Administrator{Ctx: t.Context(), Saved: snap, Planner: &Planner{Source: OfSnapshot(snap), Name: "a tree"}}
}
