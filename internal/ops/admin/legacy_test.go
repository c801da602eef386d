package admin

import (
	"context"
	"kstate/internal/cluster/state"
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

func change(s *state.Cluster, path, data string, czxid int64) {
	z := model.Znode{Path: path, Missing: data == absent}
	if !z.Missing {
		z.Data, z.Stat = []byte(data), model.Stat{Czxid: czxid, EphemeralOwner: 1}
	}
	s.Apply(z)
}

func drains(id int32, via string) planning {
	return func(p *Planner) (*Plan, error) {
		return p.MoveLeaders(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{id}}, via, "")
	}
}
