package hold_test

import (
	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file has the inner workings of the rig (see rig_test.go). They pass inputs and steps between
// the simulated cluster, the controller engine and the Hold, as kstate's debugger does.

// inject passes an input straight to the Hold and the engine.
func (r *rig) inject(in model.Input) {
	r.hold.Input(in)
	r.engine.Accept(model.TimedInput{Of: in})
}

// deliverInputs passes on the queued inputs. It also runs CreateTopics, DeleteTopics and CreatePartitions
// requests, which bypass the event queue.
func (r *rig) deliverInputs() {
	for {
		for in, ok := r.world.Next(); ok; in, ok = r.world.Next() {
			r.inject(in.Of)
		}

		adminRequests := r.engine.AdminSteps()
		if len(adminRequests) == 0 {
			return
		}
		request := adminRequests[0]
		result := r.perform(request.Step)
		r.engine.SettleAdminStep(request.ID, result)
	}
}

func (r *rig) pollIfDue() {
	if poll, _ := r.hold.NextPoll(r.now); poll != nil {
		poll.Read(r.world.Perform)
		r.hold.FinishPoll(poll, r.now)
	}
}

// perform carries out a step in the simulated cluster and returns its result.
func (r *rig) perform(step model.Step) model.Result {
	if reply, ok := step.(*model.Reply); ok {
		r.hold.Replied(reply)
	}
	return r.world.Perform(step)
}

// startDrop makes the engine begin the drop that the Hold has scheduled.
func (r *rig) startDrop() {
	drop := r.hold.BeginDrop()
	r.inject(&drop.Input)
}

// runUntil implements run and runUpTo. It carries out any drop that the Hold schedules on the way.
func (r *rig) runUntil(isAtTarget func() bool) (reached bool) {
	for {
		r.noticeChanges()
		if r.engine.At() == nil {
			return false // the controller is idle
		}
		if isAtTarget() {
			return true
		}

		// If the step is outdated and no operator is there to decide, Judge also schedules its drop.
		verdict := r.hold.Judge()
		switch {
		case r.hold.IsDropDue():
			r.startDrop()
		case verdict == hold.Proceed:
			r.takeStep()
		default:
			return false
		}
	}
}
