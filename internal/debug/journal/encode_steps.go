package journal

import "kstate/model"

// stepLine encodes step x and its result, which may be nil. The result goes on the same line unless
// the step needs several lines.
func (e *encoder) stepLine(x, result *entry) {
	call, isCall := x.step.(*model.Call)
	needsMoreLines := isCall && len(call.Ops) > maxOpsPerLine
	resultIsInline := result != nil && !needsMoreLines

	lastNumber := x.number
	if resultIsInline {
		lastNumber = result.number
	}
	e.beginStepLine(x, lastNumber, TypeName(x.step))
	if isCall {
		e.callFields(call)
	} else {
		e.stepFields(x)
	}
	e.stepFlags(x)
	if resultIsInline {
		e.inlineResult(result)
	}
	e.endLine()

	if needsMoreLines {
		e.remainingOpLines(x.number, call.Ops)
		if result != nil {
			e.resultLine(result)
		}
	}
}

// beginStepLine starts a line that covers the records from step x up to lastNumber.
func (e *encoder) beginStepLine(x *entry, lastNumber uint64, stepName string) {
	e.openObject()
	e.uintField("n", x.number)
	if lastNumber > x.number {
		e.uintField("to", lastNumber)
	}
	e.intField("at", x.at)

	if x.event > 0 {
		e.uintField("event", x.event)
	}
	if x.adminRequestID > 0 {
		e.uintField("aside", x.adminRequestID)
	}
	e.stringField("step", stepName)
}

// stepFields encodes a step other than a ZooKeeper call. Each such step is stored as its text. Some
// types also have fields for what their text leaves out.
func (e *encoder) stepFields(x *entry) {
	switch step := x.step.(type) {
	case *model.Begin:
		e.stringField("cause", step.Event.Cause)
		e.intField("enqueued_at", step.Event.EnqueuedAt)
	case *model.Send:
		e.unanswered.add(step, x.number)
		e.sendFields(step)
	case *model.Link:
		// The controller opens or closes its connection to a broker, which discards queued requests.
		e.unanswered.removeBroker(step.Broker.ID)
		e.rawField("of", encodeMasked(step))
	case *model.Reply:
		e.uintField("ask", step.RequestID)
		e.rawField("of", encodeMasked(step.Response))
	case *model.Alarm, *model.Draw, *model.Probe:
		e.rawField("of", encodeMasked(step))
	}
	e.stringField("text", x.step.String())
}

func (e *encoder) stepFlags(x *entry) {
	e.flagField("settled", x.settled)
	e.flagField("inferred", x.inferred)
}

// inlineResult encodes a result as a field of its step's line.
func (e *encoder) inlineResult(x *entry) {
	e.key("result")
	e.openObject()
	e.intField("at", x.at)
	e.resultFields(x)
	e.closeObject()
}

// resultLine encodes a result on a line of its own, which refers to the step by number.
func (e *encoder) resultLine(x *entry) {
	e.beginLine(x)
	e.uintField("result_of", x.stepNumber)
	e.resultFields(x)
	e.endLine()
}
