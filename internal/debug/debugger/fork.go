package debugger

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// A Fork is a copy of a controller as it was at some point in its history, possibly in the middle
// of an event. The caller must either close its engine or pass the Fork to a Session.
//
// A history is a list of records, each an input to the controller or a step that it took. Every so
// often, a record has a checkpoint, which is a copy of the controller. Because the engine is
// deterministic, a Fork can start from the nearest checkpoint and replay the records after it.
type Fork struct {
	Engine *engine.Engine
	*ExternalState

	// The fork was made by replaying the records of history in the range [From, Record).
	From, Record int
	history      history.View

	// The caller may set the injected faults and withheld responses that a Session starts with.
	Faults []command.ArmedFault
	Held   []command.HeldAnswer
}

// ErrNoCheckpoint means that a history has no checkpoint at or before the requested record.
var ErrNoCheckpoint = errors.New("the history has no earlier state of the controller")

// ForkAt returns a copy of the controller as it was just before record n of records, where n may be
// records.End(). If the controller was waiting for a ZooKeeper call at that point, it is unknown whether
// the call had taken effect. In that case, the fork stops before the call.
func ForkAt(records history.View, n int) (*Fork, error) {
	// A fork must be a running controller, so it includes the input that starts one.
	end := n
	if end < records.End() {
		if _, starts := records.Record(end).Input.(*model.Started); starts {
			end++
		}
	}

	// Search backward for a checkpoint. On the way, move end before any step that was unfinished there.
	for i := min(end, records.End()-1); i >= records.First; i-- {
		r := records.Record(i)
		lacksResult := hasResult(r.Step) && r.Result == nil
		finishedAfter := i + r.Overtaken // Overtaken counts the records added while the step was waiting
		if lacksResult || finishedAfter >= end {
			end = i
		}

		if r.Before != nil && r.Before.Checkpoint != nil {
			return forkFromCheckpoint(records, i, end)
		}
	}
	return nil, ErrNoCheckpoint
}

// forkFromCheckpoint restores the checkpoint at record start and replays the records before end.
func forkFromCheckpoint(records history.View, start, end int) (*Fork, error) {
	f, err := restoreCheckpoint(records.Record(start).Before)
	if err != nil {
		return nil, err
	}
	f.From = start
	f.Record = end
	f.history = records

	if err := f.replay(); err != nil {
		f.Engine.Close()
		return nil, err
	}
	return f, nil
}

// replay advances the fork's engine from record f.From to f.Record by replaying the recorded inputs
// and results in their original order.
func (f *Fork) replay() error {
	f.Engine.TraceCallStacks()

	// Other records may come between a step and its result. finishedAfter holds the unfinished steps,
	// by the index of the last record before their result.
	finishedAfter := map[int][]*history.Record{}

	for n := f.From; n < f.Record; n++ {
		r := f.history.Record(n)
		if !f.agreesWith(r) {
			return fmt.Errorf("the controller does not take the same steps again (record %d)", r.Position)
		}
		f.Update(r, f.Engine)

		_, isRemark := r.Input.(*model.Remarked)
		switch {
		case r.Step != nil:
			last := n + r.Overtaken
			finishedAfter[last] = append(finishedAfter[last], r)
		case !isRemark:
			f.Engine.Accept(model.TimedInput{At: r.At, Of: r.Input})
		}

		// Go backward, because a step that didn't have to wait finished before those that did.
		for _, finished := range slices.Backward(finishedAfter[n]) {
			result := cmp.Or(finished.Result, &model.Result{At: finished.At})
			f.RecordWatches(finished.Step, result)
			settleStep(f.Engine, finished.AdminRequestID, *result)
		}
		delete(finishedAfter, n)
	}
	return nil
}

// agreesWith reports whether the fork's engine is in the state that was recorded in r and, if r is a
// step, proposes the same type of step.
func (f *Fork) agreesWith(r *history.Record) bool {
	if f.Engine.Digest() != r.Digest {
		return false
	}
	return r.Step == nil || reflect.TypeOf(pendingStep(f.Engine, r.AdminRequestID)) == reflect.TypeOf(r.Step)
}

// pendingStep returns e's pending step for the admin request with the given ID, or for the current
// event if the ID is 0. It returns nil if there is no such step.
func pendingStep(e *engine.Engine, requestID uint64) model.Step {
	if requestID == 0 {
		return e.At()
	}
	for _, request := range e.AdminSteps() {
		if request.ID == requestID {
			return request.Step
		}
	}
	return nil
}

// settleStep gives e the result of the step that pendingStep returns for the same ID.
func settleStep(e *engine.Engine, requestID uint64, result model.Result) {
	if requestID == 0 {
		e.Settle(result)
	} else {
		e.SettleAdminStep(requestID, result)
	}
}

// hasResult reports whether step produces data that the engine needs, such as a ZooKeeper response or
// random bytes.
func hasResult(step model.Step) bool {
	switch step.(type) {
	case *model.Call, *model.Draw:
		return true
	}
	return false
}
