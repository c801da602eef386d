package journal

import (
	"reflect"

	"kstate/model"
)

// An entry is a journal record that is waiting to be encoded. Its kind determines which of the
// other fields are set.
type entry struct {
	number uint64
	at     int64 // Unix milliseconds
	kind   Kind

	// These describe a step. A Result entry also has the step that it belongs to.
	settled        bool   // no Result entry will follow, and at is the time of the step's result
	inferred       bool   // kstate deduced the step instead of seeing it
	event          uint64 // number of the controller event that the step belongs to, or 0
	adminRequestID uint64 // ID of the admin request that the step belongs to, or 0
	step           model.Step

	// These describe a step's result.
	stepNumber uint64
	result     *model.Result // nil if the result has nothing but its time

	input model.Input // for Input
	text  string      // for Command, Notice and Engine
	gap   *Lost       // for Gap
}

// An encoder converts entries to JSON lines, such as:
//
//	{"n":7,"at":1700000000000,"notice":"WARN the session has expired"}
//
// To save space, consecutive entries share a line in two cases: a step is merged with a result that
// follows it directly, and similar state transitions are merged into a run. The encoder therefore
// holds back the latest step or run until it sees the next entry, or until flush is called.
type encoder struct {
	jsonBuffer
	onBlockFull func() // called after a line if the buffer has reached blockBytes

	heldStep *entry // a step whose result may come next, or nil
	run      transitionRun

	unanswered unansweredRequests
}

func newEncoder(onBlockFull func()) *encoder {
	return &encoder{onBlockFull: onBlockFull, unanswered: newUnansweredRequests()}
}

// add encodes x, or holds it back if it may share a line with the next entry.
func (e *encoder) add(x *entry) {
	// Merge x with what is held back, if possible.
	if step := e.heldStep; step != nil && x.directlySettles(step) {
		e.heldStep = nil
		e.stepLine(step, x)
		return
	}
	if m, ok := moveOf(x.step); ok && e.run.accepts(x, &m) {
		e.run.add(x, &m)
		return
	}

	e.flush()
	switch x.kind {
	case Input:
		e.inputLine(x)
	case Taken:
		e.addStep(x)
	case Result:
		e.resultLine(x)
	case Command:
		e.beginLine(x)
		e.stringField("command", x.text)
		e.endLine()
	case Notice:
		e.beginLine(x)
		e.stringField("notice", x.text)
		e.endLine()
	case Gap:
		e.beginLine(x)
		e.rawField("gap", encodeMasked(x.gap))
		e.endLine()
	case Engine:
		e.unanswered.clear()
		e.beginLine(x)
		e.rawField("engine", []byte(x.text))
		e.endLine()
	}
}

// directlySettles reports whether x is the result of step, with no other record in between.
func (x *entry) directlySettles(step *entry) bool {
	return x.kind == Result && x.stepNumber == step.number && x.number == step.number+1
}

// addStep encodes or holds back a step that can't be merged with earlier entries.
func (e *encoder) addStep(x *entry) {
	if !x.settled {
		step := *x // the Writer reuses the memory of x
		e.heldStep = &step
		return
	}
	if m, ok := moveOf(x.step); ok {
		e.run.start(x, &m)
		return
	}
	e.stepLine(x, nil)
}

// flush encodes any entries that are held back.
func (e *encoder) flush() {
	if step := e.heldStep; step != nil {
		e.heldStep = nil
		e.stepLine(step, nil)
	}
	e.flushRun()
}

// beginLine starts a line with the number and time of x.
func (e *encoder) beginLine(x *entry) {
	e.openObject()
	e.uintField("n", x.number)
	e.intField("at", x.at)
}

func (e *encoder) endLine() {
	e.closeObject()
	e.buf = append(e.buf, '\n')
	if len(e.buf) >= blockBytes {
		e.onBlockFull()
	}
}

// TypeName returns the name of v's type, without package or pointer. Journals use this name to
// identify inputs, steps and commands.
func TypeName(v any) string {
	t := reflect.TypeOf(v)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.Name()
}

// inputLine encodes an input. Most inputs are stored whole in the field "of".
func (e *encoder) inputLine(x *entry) {
	e.beginLine(x)
	e.stringField("input", TypeName(x.input))

	switch input := x.input.(type) {
	case *model.Responded:
		e.responseFields(input)
	case *model.Asked:
		e.uintField("id", input.ID)
		e.stringField("from", input.From)
		e.stringField("ask", input.Request.RequestName())
		e.rawField("of", encodeMasked(input.Request))
	default:
		e.rawField("of", encodeMasked(input))
	}

	e.stringField("text", x.input.String())
	e.endLine()
}
