package ui

import (
	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/history"
)

// ampleHistoryBytes is a limit at which a test's history never drops a record.
const ampleHistoryBytes = 1 << 30

// A recordingEngine records each input and step result that its engine gets. A forecast replays them.
type recordingEngine struct {
	*engine.Engine
	history   *history.History
	external  *debugger.ExternalState // what a rerun needs to know about the world outside the controller
	lastStack *model.CallStack        // the call stack of the last step
	disabled  bool                    // set by benchmarks, which must not measure the recording
}

func newRecordingEngine(e *engine.Engine) *recordingEngine {
	return &recordingEngine{Engine: e, history: history.New(ampleHistoryBytes), external: debugger.NewExternalState()}
}

func (e *recordingEngine) Accept(in model.TimedInput) {
	e.record(history.Record{At: in.At, Input: in.Of})
	e.Engine.Accept(in)
}

func (e *recordingEngine) Settle(result model.Result) {
	e.lastStack = eventThreadCallStack(e.Engine)
	e.record(history.Record{At: result.At, Step: e.At(), Result: &result})
	e.Engine.Settle(result)
}

func (e *recordingEngine) record(r history.Record) {
	if e.disabled {
		return
	}
	r.EventSeq = e.EventSeq()
	r.Digest = e.Digest()

	// A rerun can start before an event or an input. From time to time, Checkpoint copies the controller there.
	if _, beginsEvent := r.Step.(*model.Begin); beginsEvent || r.Input != nil {
		r.Before = debugger.MomentOf(e.Engine)
		e.external.Checkpoint(r.Before, e.Engine)
	}
	e.external.Update(&r, e.Engine)
	e.history.Append(r)
}

// eventThreadCallStack returns the stack of Kafka methods that the controller's next step is made from.
func eventThreadCallStack(e *engine.Engine) *model.CallStack {
	const noAdminRequest = 0 // an admin request has a stack of its own
	return e.CallStack(noAdminRequest)
}
