package world

import "kstate/model"

// Controller is the subset of *engine.Engine's methods that TakeStep needs.
type Controller interface {
	Accept(model.TimedInput)
	AdminSteps() []model.AdminStep
	SettleAdminStep(id uint64, r model.Result)
	At() model.Step      // returns the next step, or nil
	Settle(model.Result) // completes that step with its result
}

// TakeStep delivers all queued inputs to c, then executes c's next step and returns it with its
// result. The step is nil if c is idle.
func (w *World) TakeStep(c Controller) (model.Step, model.Result) {
	for in, ok := w.Next(); ok; in, ok = w.Next() {
		c.Accept(in)
	}

	// An admin request, such as CreateTopics, runs outside the controller's event queue. Its steps
	// go first.
	if adminSteps := c.AdminSteps(); len(adminSteps) > 0 {
		adminStep := adminSteps[0]
		result := w.Perform(adminStep.Step)
		c.SettleAdminStep(adminStep.ID, result)
		return adminStep.Step, result
	}

	step := c.At()
	if step == nil {
		return nil, model.Result{}
	}
	result := w.Perform(step)
	c.Settle(result)
	return step, result
}
