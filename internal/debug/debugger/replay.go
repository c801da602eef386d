package debugger

import (
	"errors"
	"fmt"

	"kstate/engine"
	"kstate/internal/debug/journal"
	"kstate/model"
)

// A Replay feeds a journal's records to a new engine and verifies that the engine takes the same steps.
type Replay struct {
	Engine *engine.Engine // nil until its record has come
	// Each, if set, gets every step when its record comes, before its result.
	Each func(s model.Step)
	// Before, if set, gets each input and step before the engine does, and Settled the result of each Call and Draw.
	Before  func(model.Record)
	Settled func(model.Step, model.Result)

	in    *journal.Reader
	sends map[uint64]model.ControlRequest // by the number of the Send
	open  map[uint64]openStep             // steps without a result
}

type openStep struct {
	aside uint64
	name  string
}

// NewReplay returns a Replay that reads from in. It returns an error if the journal's beginning is
// missing or it was recorded while kstate was only observing the controller.
func NewReplay(in *journal.Reader) (*Replay, error) {
	if in.Header.Mode.Beside() {
		return nil, fmt.Errorf("%s was recorded from outside (observe or admin mode), and cannot be replayed", in.Paths()[0])
	}
	if !in.Complete() {
		return nil, fmt.Errorf("%s begins with record %d: it cannot be replayed without the files before it", in.Paths()[0], in.Header.From)
	}
	return &Replay{in: in, sends: map[uint64]model.ControlRequest{}, open: map[uint64]openStep{}}, nil
}

// Next replays the next record and returns it. It passes on io.EOF and *journal.CorruptError from
// the journal.Reader. Any other error means that the engine and the journal disagree, either
// because a different version of kstate wrote the journal or because records are missing.
func (p *Replay) Next() (*journal.Record, error) {
	rec, err := p.in.Read()
	if err != nil {
		return nil, err
	}
	return rec, p.Feed(rec)
}

// Feed is like Next, for callers that read the records themselves. After an error, the next record
// passed to Feed must be an Engine record.
func (p *Replay) Feed(rec *journal.Record) error {
	if err := p.feed(rec); err != nil {
		return fmt.Errorf("record %d: %w", rec.N, err)
	}
	return nil
}

func (p *Replay) feed(rec *journal.Record) error {
	if p.Engine == nil && (rec.Kind == journal.Input || rec.Kind == journal.Taken || rec.Kind == journal.Result) {
		return errors.New("there is no engine yet")
	}
	switch rec.Kind {
	case journal.Input:
		return p.input(rec)
	case journal.Taken:
		for i := range rec.Moves {
			if err := p.take(rec, i); err != nil {
				return err
			}
		}
	case journal.Result:
		open, ok := p.open[rec.Of]
		if !ok {
			return fmt.Errorf("a result for step %d, which needs none", rec.Of)
		}
		delete(p.open, rec.Of)
		p.settle(open.aside, rec.Result)
	case journal.Gap:
		return errors.New(rec.Text + ": the rest cannot be replayed")
	case journal.Engine:
		e, err := engineFromSettings(rec.Settings)
		if err != nil {
			return err
		}
		p.Close()
		p.Engine = e
		clear(p.sends)
		clear(p.open)
	}
	return nil
}

func (p *Replay) input(rec *journal.Record) error {
	switch r := rec.Input.(type) {
	case *model.Remarked, *model.ZnodeSeen: // they are not for the engine
		p.tell(rec, nil)
		return nil
	case *model.Responded:
		sent := p.sends[rec.Of]
		if sent == nil {
			return fmt.Errorf("broker %d answers request %d, which was not sent", r.Broker, rec.Of)
		}
		r.Request = sent
		delete(p.sends, rec.Of)
	}
	p.tell(rec, nil)
	p.Engine.Accept(model.TimedInput{At: rec.At, Of: rec.Input})
	return nil
}

func (p *Replay) tell(rec *journal.Record, s model.Step) {
	if p.Before != nil {
		p.Before(model.Record{At: rec.At, EventSeq: p.Engine.EventSeq(), Input: rec.Input, Step: s, Aside: rec.Aside, Origin: p.Engine.Origin(rec.Aside)})
	}
}

// take replays the ith step in rec, returning an error if the engine proposes a different step.
func (p *Replay) take(rec *journal.Record, i int) error {
	at := pendingStep(p.Engine, rec.Aside)
	if err := rec.Matches(at, i); err != nil {
		return fmt.Errorf("the engine takes another step than the journal has: %w", err)
	}
	p.tell(rec, at)
	if p.Each != nil {
		p.Each(at)
	}
	if s, ok := at.(*model.Send); ok {
		p.sends[rec.N] = s.Request
	}
	if rec.Settled {
		p.settle(rec.Aside, rec.Result)
	} else {
		p.open[rec.N] = openStep{rec.Aside, rec.Step}
	}
	return nil
}

func (p *Replay) settle(aside uint64, r model.Result) {
	if s := pendingStep(p.Engine, aside); hasResult(s) && p.Settled != nil {
		p.Settled(s, r)
	}
	settleStep(p.Engine, aside, r)
}

// Close closes the engine. It does not close the journal.Reader.
func (p *Replay) Close() {
	if p.Engine != nil {
		p.Engine.Close()
	}
}
