package debugger

import (
	"errors"
	"fmt"

	"kstate/engine"
	"kstate/internal/debug/journal"
	"kstate/model"
	"kstate/model/history"
)

// A Replay feeds a journal's records to a new engine and verifies that the engine takes the same steps.
//
// The engine is the controller's state machine, and the journal is a recording of an earlier run. It
// starts with an Engine record, which holds the settings. The records after that hold the engine's inputs,
// the steps that it took, and the results of those steps.
type Replay struct {
	Engine *engine.Engine // nil until the journal's first Engine record

	// These callbacks are optional.
	Each    func(s model.Step)             // gets every step when it is replayed, before its result
	Before  func(history.Record)           // gets each input and step before the engine processes it
	Settled func(model.Step, model.Result) // gets the result of each Call and Draw step

	reader *journal.Reader

	// Later records refer to a step by its record number, which is the key of these maps.
	awaitingResponse map[uint64]model.ControlRequest // the requests that were sent to brokers
	awaitingResult   map[uint64]uint64               // each step's admin request ID, or 0 for an event's step
}

// NewReplay returns a Replay that reads from reader. It returns an error if the journal's beginning is
// missing or it was recorded while kstate was only observing the controller.
func NewReplay(reader *journal.Reader) (*Replay, error) {
	if reader.Header.Mode.Observes() {
		return nil, fmt.Errorf("%s was recorded from outside (observe or admin mode), and cannot be replayed",
			reader.Paths()[0])
	}
	if !reader.Complete() {
		return nil, fmt.Errorf("%s begins with record %d: it cannot be replayed without the files before it",
			reader.Paths()[0], reader.Header.From)
	}

	return &Replay{
		reader:           reader,
		awaitingResponse: map[uint64]model.ControlRequest{},
		awaitingResult:   map[uint64]uint64{},
	}, nil
}

// Next replays the next record and returns it. It passes on io.EOF and *journal.CorruptError from
// the journal.Reader. Any other error means that the engine and the journal disagree, either
// because a different version of kstate wrote the journal or because records are missing.
func (p *Replay) Next() (*journal.Record, error) {
	rec, err := p.reader.Read()
	if err != nil {
		return nil, err
	}
	return rec, p.Feed(rec)
}

// Feed is like Next, for callers that read the records themselves. After an error, the next record
// passed to Feed must be an Engine record.
func (p *Replay) Feed(rec *journal.Record) error {
	if err := p.replayRecord(rec); err != nil {
		return fmt.Errorf("record %d: %w", rec.N, err)
	}
	return nil
}

func (p *Replay) replayRecord(rec *journal.Record) error {
	needsEngine := rec.Kind == journal.Input || rec.Kind == journal.Taken || rec.Kind == journal.Result
	if needsEngine && p.Engine == nil {
		return errors.New("there is no engine yet")
	}

	switch rec.Kind {
	case journal.Engine:
		return p.startEngine(rec.Settings)
	case journal.Input:
		return p.replayInput(rec)
	case journal.Taken:
		// One record can stand for several consecutive steps.
		for i := range rec.Moves {
			if err := p.replayStep(rec, i); err != nil {
				return err
			}
		}
	case journal.Result:
		return p.replayResult(rec)
	case journal.Gap:
		return errors.New(rec.Text + ": the rest cannot be replayed")
	}
	return nil
}

// startEngine replaces the current engine, if any, with a new one that has the recorded settings.
func (p *Replay) startEngine(settings []byte) error {
	e, err := engineFromSettings(settings)
	if err != nil {
		return err
	}

	p.Close()
	p.Engine = e
	clear(p.awaitingResponse)
	clear(p.awaitingResult)
	return nil
}

func (p *Replay) replayInput(rec *journal.Record) error {
	switch input := rec.Input.(type) {
	case *model.Remarked, *model.ZnodeSeen:
		// These only annotate the history, so the engine doesn't get them.
		p.callBefore(rec, nil)
		return nil

	case *model.Responded:
		// The journal refers to the request by number, but the engine needs the request itself.
		request := p.awaitingResponse[rec.Of]
		if request == nil {
			return fmt.Errorf("broker %d answers request %d, which was not sent", input.Broker, rec.Of)
		}
		input.Request = request
		delete(p.awaitingResponse, rec.Of)
	}

	p.callBefore(rec, nil)
	p.Engine.Accept(model.TimedInput{At: rec.At, Of: rec.Input})
	return nil
}

// replayStep replays the ith step in rec, returning an error if the engine proposes a different step.
func (p *Replay) replayStep(rec *journal.Record, i int) error {
	step := pendingStep(p.Engine, rec.AdminRequestID)
	if err := rec.Matches(step, i); err != nil {
		return fmt.Errorf("the engine takes another step than the journal has: %w", err)
	}

	p.callBefore(rec, step)
	if p.Each != nil {
		p.Each(step)
	}

	if send, ok := step.(*model.Send); ok {
		p.awaitingResponse[rec.N] = send.Request
	}
	if rec.Settled { // the record includes the result
		p.settle(rec.AdminRequestID, rec.Result)
	} else {
		p.awaitingResult[rec.N] = rec.AdminRequestID
	}
	return nil
}

func (p *Replay) replayResult(rec *journal.Record) error {
	requestID, ok := p.awaitingResult[rec.Of]
	if !ok {
		return fmt.Errorf("a result for step %d, which needs none", rec.Of)
	}
	delete(p.awaitingResult, rec.Of)
	p.settle(requestID, rec.Result)
	return nil
}

// callBefore calls p.Before, if it is set. step is nil if rec is an input.
func (p *Replay) callBefore(rec *journal.Record, step model.Step) {
	if p.Before == nil {
		return
	}
	p.Before(history.Record{
		At:             rec.At,
		EventSeq:       p.Engine.EventSeq(),
		Input:          rec.Input,
		Step:           step,
		AdminRequestID: rec.AdminRequestID,
		CallStack:      p.Engine.CallStack(rec.AdminRequestID),
	})
}

// settle completes the pending step of the given admin request, or of the current event if requestID is 0.
func (p *Replay) settle(requestID uint64, result model.Result) {
	if step := pendingStep(p.Engine, requestID); hasResult(step) && p.Settled != nil {
		p.Settled(step, result)
	}
	settleStep(p.Engine, requestID, result)
}

// Close closes the engine. It does not close the journal.Reader.
func (p *Replay) Close() {
	if p.Engine != nil {
		p.Engine.Close()
	}
}
