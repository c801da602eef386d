package admin

import (
	"context"
	"kstate/internal/cluster/state"
	"kstate/model"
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

func change(s *state.Cluster, path, data string, czxid int64) {
	z := model.Znode{Path: path, Missing: data == absent}
	if !z.Missing {
		z.Data, z.Stat = []byte(data), model.Stat{Czxid: czxid, EphemeralOwner: 1}
	}
	s.Apply(z)
}

// confirmedRun is a prepared operation on a stage, with the options of an operator who agrees.
type confirmedRun struct {
	*stage
	operation *Operation
	options   RunOptions
	interrupt context.CancelFunc
}

func newConfirmedRun(t *testing.T, tree *state.File, plan planning) *confirmedRun {
	t.Helper()
	s := newStage(t, tree)
	ctx, interrupt := context.WithCancel(t.Context())
	t.Cleanup(interrupt)
	a := &Administrator{Ctx: ctx, Conn: s.conn, Planner: s.planner, Audit: s.audit}
	operation, err := a.Prepare(PlanFunc(plan))
	if err != nil {
		t.Fatal(err)
	}
	return &confirmedRun{stage: s, operation: operation, interrupt: interrupt, options: RunOptions{
		Show:   func(*model.Plan) error { return nil },
		Ask:    func(word string) (string, error) { return word, nil },
		Wrote:  func() {},
		Report: func(Progress) {},
	}}
}
