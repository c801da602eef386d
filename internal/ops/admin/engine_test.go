package admin

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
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

func TestEngineKnowsWhoseMarkerItIs(t *testing.T) {
	marker := model.DeleteTopicPath("t")
	for name, c := range map[string]struct {
		refusal       error
		before        []server.Op
		exists, isOwn bool
	}{
		"the operator writes it": {exists: true, isOwn: true},
		"the engine forbids it":  {refusal: errors.New("the pause ended")},
		"a client is faster":     {before: []server.Op{server.Create(marker, nil, 0)}, exists: true},
		"a drop is faster":       {before: []server.Op{server.Set(model.ControllerEpochPath, []byte("99"), server.AnyVersion)}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newConfirmedRun(t, world(), deletes("t"))
			e := &attentiveEngine{refusal: c.refusal}
			r.operation.admin.Engine = e
			for _, op := range c.before {
				r.apply(op)
			}
			_, err := r.operation.send(t.Context())
			if (err == nil) != c.isOwn || r.there(marker) != c.exists || slices.Contains(e.own, marker) != c.isOwn {
				t.Errorf("%v; the marker exists: %t; the operator's znodes are %v", err, r.there(marker), e.own)
			}
		})
	}
}

func TestAbandonmentEndsAChangeOnlyOnceItIsConfirmed(t *testing.T) {
	for _, confirmed := range []bool{true, false} {
		x := new(Administrator).Abandon(model.Withdrawal{}, false)
		if p := x.progress(); p.Result != Open {
			t.Errorf("before the result: %+v", p)
		}
		x.Settle(confirmed)
		if p := x.progress(); (p != nil && p.State == "abandoned") != confirmed {
			t.Errorf("confirmed: %t; %+v", confirmed, p)
		}
	}
}
