package journal

import (
	"kstate/model"
	"kstate/model/command"
	"kstate/model/history"
)

// This file has the Writer's recording methods. Each queues an entry to be encoded in the
// background, and does nothing on a nil *Writer. All times are Unix milliseconds.

// Input records an input to the controller.
func (w *Writer) Input(in model.TimedInput) {
	if w == nil {
		return
	}
	w.enqueue(entry{kind: Input, at: in.At, input: in.Of})
}

// Step records step s before it is executed and returns a record number to pass to Settled. The
// event parameter is the current event's number. If s belongs to an admin request, adminRequestID
// is that request's ID. Otherwise it is 0.
func (w *Writer) Step(at int64, event, adminRequestID uint64, s model.Step) uint64 {
	if w == nil {
		return 0
	}
	w.detectTakeover(s)
	return w.enqueue(entry{kind: Taken, at: at, event: event, adminRequestID: adminRequestID, step: s})
}

// Settled records the result r of step s. stepNumber is the record number that Step returned for s.
func (w *Writer) Settled(stepNumber uint64, s model.Step, r model.Result) {
	if w == nil {
		return
	}

	x := entry{kind: Result, at: r.At, stepNumber: stepNumber, step: s}
	hasDetails := r.Ops != nil || r.Code != model.CodeOK || !r.ID.IsZero()
	if hasDetails {
		x.result = &r
	}
	w.enqueue(x)
}

// Taken records a step that the engine completes internally, such as a state transition. The first
// argument is the time of the step's result.
func (w *Writer) Taken(at int64, event, adminRequestID uint64, s model.Step) {
	if w == nil {
		return
	}
	w.detectTakeover(s)
	w.enqueue(entry{kind: Taken, settled: true, at: at, event: event, adminRequestID: adminRequestID, step: s})
}

// Seen records an input or step of a controller that kstate is only observing.
func (w *Writer) Seen(r history.Record) {
	if w == nil {
		return
	}

	switch {
	case r.Input != nil:
		w.enqueue(entry{kind: Input, at: r.At, input: r.Input})
	case r.Step != nil:
		w.enqueue(entry{kind: Taken, settled: true, at: r.At, event: r.EventSeq, step: r.Step, inferred: r.Inferred})
	}
}

// Command records an operator command, with its secrets masked.
func (w *Writer) Command(at int64, c command.Command) {
	if w == nil {
		return
	}

	// encodeMasked recognizes secrets by field name, so it can't find them inside a znode's data.
	if write, ok := c.(command.WriteZnode); ok {
		write.Data = maskData(write.Path, write.Data)
		c = write
	}
	w.enqueue(entry{kind: Command, at: at, text: TypeName(c) + " " + string(encodeMasked(c))})
}

// Notice records a message shown to the operator.
func (w *Writer) Notice(at int64, level model.Level, text string) {
	if w == nil {
		return
	}
	w.enqueue(entry{kind: Notice, at: at, text: level.String() + " " + text})
}

// Engine records the start of a new engine, which replaces any previous one. The settings are the
// engine's config, encoded as JSON. They must not contain secrets.
func (w *Writer) Engine(at int64, settings []byte) {
	if w == nil {
		return
	}
	w.enqueue(entry{kind: Engine, at: at, text: string(settings)})
}
