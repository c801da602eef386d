package admin

import (
	"context"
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
