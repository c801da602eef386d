package debugger

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"kstate/model"
	"kstate/model/command"
)

// This file applies faults: failures that the operator injects to see how the controller reacts. A fault
// is armed until its condition matches, and then fires on a step of the controller, a ZooKeeper operation
// (see fault_calls.go) or a broker's response (see fault_responses.go). Some faults need a lab, a simulated
// cluster that kstate owns.

// armFault adds the fault in c to the fault table, or tells the operator why it can't be injected.
func (s *Session) armFault(c command.InjectFault) error {
	if err := s.checkFault(c); err != nil {
		return s.refuse(model.Warn, "no fault injected: "+err.Error())
	}
	id := s.faults.arm(c.Fault)
	s.notify(model.Info, fmt.Sprintf("fault %d is armed: %s", id, &c.Fault))
	return nil
}

// checkFault returns the reason why the fault in c can't be injected, or nil.
func (s *Session) checkFault(c command.InjectFault) error {
	kind := c.Fault.Effect.Kind
	inLab := labOf(s.opt.Env) != nil
	switch {
	case s.opt.NoFaults != "":
		return errors.New(s.opt.NoFaults)
	case (kind == command.LostBefore || kind == command.LostAfter) && !inLab:
		return errors.New("only the lab's ZooKeeper can lose a request")
	case kind == command.DoFirst && !inLab:
		return errors.New("this works only in the lab")
	case c.Position != noPosition && c.Position != s.position():
		return errors.New(s.describeMovedOn(c.Position))
	}
	return c.Fault.Check()
}

// clearFault handles the operator's command to remove one fault or all of them.
func (s *Session) clearFault(c command.ClearFault) error {
	found := s.faults.clear(c.ID)
	if !found {
		return s.refuse(model.Warn, fmt.Sprintf("there is no fault %d", c.ID))
	}
	if c.ID != allFaults {
		s.notify(model.Info, fmt.Sprintf("fault %d cleared", c.ID))
	}
	return nil
}

// runFaultCommand executes a fault's command in lab and adds the result to the history. It runs
// outside the session's loop.
func (s *Session) runFaultCommand(ctx context.Context, lab Lab, c command.Command) {
	text, err := lab.Operate(ctx, c)
	if err != nil {
		text = "could not " + command.Text(c) + ": " + err.Error()
	}
	s.remarkFault(cmp.Or(text, command.Text(c)))
}

// injectBeforeStep runs the commands of any faults that fire before step, in the background, and
// performs the step once they finish. If no fault fires, it returns false and the caller must perform
// the step.
func (s *Session) injectBeforeStep(ctx context.Context, step model.Step) (injected bool) {
	faults := s.faults.onStep(step)
	if len(faults) == 0 {
		return false
	}

	lab := labOf(s.opt.Env)
	runCommands := func() {
		for i := range faults {
			s.runFaultCommand(ctx, lab, faults[i].Effect.Do)
		}
	}
	performStep := func() {
		s.inFlight.finishEventStep()

		// A rerun of the history must know which inputs arrived during the wait. The history notes
		// that along with a result, so give the step one if it won't get its own.
		if !hasResult(step) {
			s.history.SetResult(step, model.Result{At: s.latest.recordAt})
		}
		s.dispatch(step)
	}

	s.inFlight.startEventStep(waitsForFault)
	s.runInBackground(runCommands, performStep)
	return true
}
