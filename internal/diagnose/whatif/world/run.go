package world

import "kstate/model"

// Controller is the subset of *engine.Engine's methods that TakeStep needs.
type Controller interface {
	Accept(model.TimedInput)
	Asides() []model.Aside
	SettleAside(id uint64, r model.Result)
	At() model.Step
	Settle(model.Result)
}

// TakeStep delivers all queued inputs to c, then executes c's next step and returns it with its
// result. The step is nil if c is idle.
func (w *World) TakeStep(c Controller) (model.Step, model.Result) {
	for in, ok := w.Next(); ok; in, ok = w.Next() {
		c.Accept(in)
	}
	if asides := c.Asides(); len(asides) > 0 { // requests for topics run beside the events
		a := asides[0]
		r := w.Perform(a.Step)
		c.SettleAside(a.ID, r)
		return a.Step, r
	}
	s := c.At()
	if s == nil {
		return nil, model.Result{}
	}
	r := w.Perform(s)
	c.Settle(r)
	return s, r
}
