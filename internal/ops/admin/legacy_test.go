package admin

import (
	"context"
	"kstate/model"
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

func drains(id int32, via string) planning {
	return func(p *Planner) (*Plan, error) {
		return p.MoveLeaders(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{id}}, via, "")
	}
}
