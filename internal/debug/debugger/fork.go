package debugger

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"kstate/engine"
	"kstate/model"
)

// checkpointRecords is how many records lie between two checkpoints at least.
const checkpointRecords = 256

// A checkpoint is a copy of a controller taken between two events. It is stored in a model.Moment.
type checkpoint struct {
	mu       sync.Mutex // forking changes both
	engine   *engine.Engine
	external *ExternalState
}

// An inheritedCheckpoint value takes the place of a forked controller's first checkpoint. Instead of holding
// a copy of the engine, it refers to a record in the original controller's history. Later forks of
// the forked controller are suitable only for a Forecast. Their ExternalState lacks the watches and
// other state that the original had set up.
type inheritedCheckpoint struct {
	history model.HistoryView
	record  int
}

// forkOf returns a new Fork created from m's checkpoint.
func forkOf(m *model.Moment) (*Fork, error) {
	switch c := m.Checkpoint.(type) {
	case *NoCheckpoint:
		return nil, c.Why
	case *inheritedCheckpoint:
		return ForkAt(c.history, c.record)
	}
	c := m.Checkpoint.(*checkpoint)
	c.mu.Lock()
	defer c.mu.Unlock()
	return &Fork{Engine: c.engine.Fork(), ExternalState: c.external.fork()}, nil
}

// Checkpoint sets m.Checkpoint to a copy of e and t if a checkpoint is due and the engine can be forked.
func (t *ExternalState) Checkpoint(m *model.Moment, e *engine.Engine) {
	if t.recordsUntilCheckpoint > 0 {
		return
	}
	first := t.inherited
	t.inherited = nil
	if fork := e.Fork(); fork != nil {
		m.Checkpoint = &checkpoint{engine: fork, external: t.fork()}
		t.recordsUntilCheckpoint = checkpointRecords + m.QueueLen // the queue is copied
	} else if first != nil {
		m.Checkpoint = first
	}
}

// NoCheckpoint is stored in a Moment's Checkpoint field to explain why the controller can't be
// rerun from that point.
type NoCheckpoint struct{ Why error }

// A Fork is a copy of a controller as it was at some point in its history, possibly in the middle
// of an event. The caller must either close its engine or pass the Fork to a Session.
type Fork struct {
	Engine *engine.Engine
	*ExternalState
	From, Record int               // it has taken the records from the one up to before the other
	history      model.HistoryView // that has them

	// The caller may set these. A Session begins with them.
	Faults []model.ArmedFault
	Held   []model.HeldAnswer
}

// ErrNoCheckpoint means that a history does not have the controller as it was before a record.
var ErrNoCheckpoint = errors.New("the history has no earlier state of the controller")

// ForkAt returns a copy of the controller as it was just before record n of h, where n may be
// h.End(). If the controller was waiting for a ZooKeeper call at that point, it is unknown whether
// the call had taken effect. In that case, the fork stops before the call.
func ForkAt(h model.HistoryView, n int) (*Fork, error) {
	if n < h.End() {
		if _, first := h.Record(n).Input.(*model.Started); first {
			n++
		}
	}
	for from := min(n, h.End()-1); from >= h.First; from-- {
		r := h.Record(from)
		if hasResult(r.Step) && r.Result == nil || from+r.Overtaken >= n {
			n = from
		}
		if r.Before == nil || r.Before.Checkpoint == nil {
			continue
		}
		f, err := forkOf(r.Before)
		if err != nil {
			return nil, err
		}
		f.From = from
		f.Record = n
		f.history = h
		if err := f.run(h); err != nil {
			f.Engine.Close()
			return nil, err
		}
		return f, nil
	}
	return nil, ErrNoCheckpoint
}

// run advances the fork's engine from record f.From to f.Record by replaying the recorded inputs
// and results in their original order.
func (f *Fork) run(h model.HistoryView) error {
	e := f.Engine
	e.TraceOrigins()
	due := map[int][]*model.Record{} // steps, by the record after which they were settled
	for n := f.From; n < f.Record; n++ {
		r := h.Record(n)
		if e.Digest() != r.Digest || r.Step != nil && reflect.TypeOf(pendingStep(e, r.Aside)) != reflect.TypeOf(r.Step) {
			return fmt.Errorf("the controller does not take the same steps again (record %d)", r.Position)
		}
		f.Take(r, e)
		if r.Step != nil {
			due[n+r.Overtaken] = append(due[n+r.Overtaken], r)
		} else if _, remark := r.Input.(*model.Remarked); !remark {
			e.Accept(model.TimedInput{At: r.At, Of: r.Input})
		}
		for _, r := range slices.Backward(due[n]) { // a step that needs no waiting is first
			result := cmp.Or(r.Result, &model.Result{At: r.At})
			f.Settled(r.Step, result)
			settleStep(e, r.Aside, *result)
		}
		delete(due, n)
	}
	return nil
}

// pendingStep returns e's pending step for the admin request with the given ID, or for the current
// event if the ID is 0. It returns nil if there is no such step.
func pendingStep(e *engine.Engine, aside uint64) model.Step {
	if aside == 0 {
		return e.At()
	}
	for _, a := range e.Asides() {
		if a.ID == aside {
			return a.Step
		}
	}
	return nil
}

func settleStep(e *engine.Engine, aside uint64, r model.Result) {
	if aside == 0 {
		e.Settle(r)
	} else {
		e.SettleAside(aside, r)
	}
}

// hasResult reports whether s produces data that the engine needs, such as a ZooKeeper response or
// random bytes.
func hasResult(s model.Step) bool {
	switch s.(type) {
	case *model.Call, *model.Draw:
		return true
	}
	return false
}
