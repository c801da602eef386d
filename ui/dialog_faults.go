package ui

import (
	"fmt"

	"kstate/model"
)

// faultMenu lists the faults that can hit the next step or a later one, and those that are
// armed.
func faultMenu(d *dashboard) *menu {
	f := d.frame
	m := &menu{yes: "apply", empty: "no faults available"}
	if f.Run == model.Paused && f.At != nil {
		m.about = []line{{{faint, "next step: "}, {plain, f.At.String()}}}
	} else {
		m.about = []line{{{faint, "A fault applies to the next matching step."}}}
	}
	a := faultMenuBuilder{menu: m, lab: f.Mode == model.LabMode}
	if f.Run == model.Paused {
		a.position = f.Position
	}
	switch s := f.At.(type) {
	case *model.Call:
		if f.Run == model.Paused {
			a.call(s)
		}
	case *model.Send:
		if f.Run == model.Paused {
			a.send(s)
		}
	}
	a.position = 0
	a.next()
	a.armed(f)
	return m
}

// A faultMenuBuilder builds the menu items for injecting faults.
type faultMenuBuilder struct {
	menu     *menu
	lab      bool
	position uint64 // of the step to hit; 0: the next one that fits
}

func (a *faultMenuBuilder) fault(m model.FaultMatch, e model.FaultEffect, text, note string) {
	if m.Nth == 0 {
		m.Nth = 1
	}
	f := model.Fault{Match: m, Effect: e}
	if f.Check() != nil {
		return
	}
	a.menu.add(text, note, model.InjectFault{Fault: f, Position: a.position})
}

const opsOffered = 8 // of each call

// call offers faults for the operations of a call.
func (a *faultMenuBuilder) call(c *model.Call) {
	for i := range c.Ops {
		if i == opsOffered {
			a.menu.head(fmt.Sprintf("%d more operations; use a scenario for them", len(c.Ops)-i))
			return
		}
		op := &c.Ops[i]
		a.menu.head(op.String())
		m := model.FaultMatch{At: model.AtOp, Op: model.OpMatch(op.Kind.String()), Path: model.Pattern(op.Path)}
		for _, code := range codesOf(op.Kind) {
			a.fault(m, model.FaultEffect{Kind: model.AnswerCode, Code: code}, "fails with "+code.String(), "the operation is not applied")
		}
		if c.Fenced && op.Kind.Writes() {
			a.fault(m, model.FaultEffect{Kind: model.FenceFails}, "fails the epoch check", "as if another controller took over")
		}
		if a.lab {
			a.fault(m, model.FaultEffect{Kind: model.LostBefore}, "is lost in transit", "kstate will retry")
			a.fault(m, model.FaultEffect{Kind: model.LostAfter}, "loses its response", "the operation is still applied")
		}
		a.fault(m, model.FaultEffect{Kind: model.ExpiresSession}, "finds the session expired", "the controller has to reconnect")
	}
}

// codesOf returns the errors that ZooKeeper could return for an operation.
func codesOf(k model.OpKind) []model.Code {
	switch k {
	case model.OpCreate:
		return []model.Code{model.CodeNodeExists, model.CodeNoNode, model.CodeNoAuth, model.CodeAuthFailed}
	case model.OpSet:
		return []model.Code{model.CodeBadVersion, model.CodeNoNode, model.CodeNoAuth, model.CodeAuthFailed}
	case model.OpDelete:
		return []model.Code{model.CodeBadVersion, model.CodeNoNode, model.CodeNotEmpty, model.CodeNoAuth, model.CodeAuthFailed}
	}
	return []model.Code{model.CodeNoNode, model.CodeNoAuth, model.CodeAuthFailed}
}

// send offers faults for a request and its response.
func (a *faultMenuBuilder) send(s *model.Send) {
	kind := s.Request.Kind()
	m := model.FaultMatch{At: model.AtAnswer, Broker: s.Broker, Request: kind}
	a.menu.head(fmt.Sprintf("broker %d's response to %s", s.Broker, kind))
	a.fault(m, model.FaultEffect{Kind: model.HoldAnswer}, "is held back", "until you release it here")
	a.fault(m, model.FaultEffect{Kind: model.DropAnswer}, "is dropped", "the connection breaks; the request is sent again")
	a.fault(m, model.FaultEffect{Kind: model.DelayAnswer, Millis: 5000}, "is delayed by 5 s", "later requests wait")
	for _, e := range []model.KafkaError{model.ErrKafkaStorageError, model.ErrStaleControllerEpoch, model.ErrFencedLeaderEpoch, model.ErrUnknownServerError} {
		if kind != model.UpdateMetadataKind || e != model.ErrKafkaStorageError {
			a.fault(m, model.FaultEffect{Kind: model.ErrorAnswer, Error: e}, "returns "+e.String(), "for every partition")
		}
	}
	if !a.lab {
		return
	}
	m.At = model.AtSend
	a.menu.head("before it is sent")
	for _, c := range []model.Command{model.KillBroker{Broker: s.Broker}, model.FailLogDir{Broker: s.Broker}, model.CutBroker{Broker: s.Broker, From: model.ControllerSide}} {
		a.fault(m, model.FaultEffect{Kind: model.DoFirst, Do: c}, model.CommandText(c), "")
	}
}

// next offers faults for the next write and the next response, whatever they are.
func (a *faultMenuBuilder) next() {
	a.menu.head("the next write to ZooKeeper")
	m := model.FaultMatch{At: model.AtOp, Op: model.AnyWrite, Path: "*"}
	a.fault(m, model.FaultEffect{Kind: model.AnswerCode, Code: model.CodeBadVersion}, "fails with BADVERSION", "the operation is not applied")
	a.fault(m, model.FaultEffect{Kind: model.FenceFails}, "fails the epoch check", "as if another controller took over")
	a.fault(m, model.FaultEffect{Kind: model.LeavesDirty}, "leaves the batch open", "later transitions are rejected (KAFKA-12315)")
	if a.lab {
		a.fault(m, model.FaultEffect{Kind: model.LostAfter}, "loses its response", "the operation is still applied")
	}
	a.fault(m, model.FaultEffect{Kind: model.ExpiresSession}, "finds the session expired", "the controller has to reconnect")
	a.menu.head("the next response from any broker")
	x := model.FaultMatch{At: model.AtAnswer, Broker: model.AnyBroker}
	a.fault(x, model.FaultEffect{Kind: model.HoldAnswer}, "is held back", "until you release it here")
	a.fault(x, model.FaultEffect{Kind: model.DropAnswer}, "is dropped", "the connection breaks; the request is sent again")
}

// armed lists the responses that are held back, to release them, and the armed faults, to
// remove them.
func (a *faultMenuBuilder) armed(f *model.Frame) {
	if len(f.Held) > 0 {
		a.menu.head("responses held back")
	}
	told := map[int32]bool{}
	for _, h := range f.Held {
		if !told[h.Broker] {
			told[h.Broker] = true
			a.menu.add(fmt.Sprintf("release broker %d's responses", h.Broker), h.Request, model.ReleaseAnswers{Broker: h.Broker})
		}
	}
	if len(f.Faults) > 0 {
		a.menu.head("armed")
	}
	for i := range f.Faults {
		x := &f.Faults[i]
		a.menu.add("clear "+x.Fault.String(), fmt.Sprintf("matched %d, hit %d", x.Seen, x.Hit), model.ClearFault{ID: x.ID})
	}
}
