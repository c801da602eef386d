package engine_test

import (
	"slices"

	"kstate/model"
)

// failureMode is one way in which a call can fail. With one, only a single op fails, and
// otherwise all.
type failureMode struct {
	name      string
	oneOp     bool
	appliesTo func(c *model.Call) bool // nil: at any call
	inject    func(s *simulation, c *model.Call, hit func(i int) bool) *model.Result
}

var sweepCodes = []model.Code{model.CodeNoNode, model.CodeNodeExists, model.CodeBadVersion, model.CodeNotEmpty, model.CodeNoAuth}

// canHit tells whether this call can fail in that way.
func (x *failureMode) canHit(c *model.Call) bool {
	return (!x.oneOp || len(c.Ops) > 1) && (x.appliesTo == nil || x.appliesTo(c))
}

func failureModes() []failureMode {
	fenced := func(c *model.Call) bool { return c.Fenced }
	single := func(c *model.Call) bool { return !c.Atomic }
	var out []failureMode
	for _, code := range sweepCodes {
		out = append(out, failureMode{name: code.String(), inject: func(s *simulation, c *model.Call, hit func(int) bool) *model.Result {
			return failOps(s, c, hit, model.OpResult{Code: code})
		}})
	}
	out = append(out,
		failureMode{name: "SESSIONEXPIRED", inject: func(s *simulation, c *model.Call, hit func(int) bool) *model.Result {
			first := 0
			for !hit(first) {
				first++
			}
			if !c.Atomic {
				applied := *c
				applied.Ops = c.Ops[:first]
				s.world.Perform(&applied)
			}
			s.world.Expire()
			s.renewWhenIdle = true
			return &model.Result{Code: model.CodeSessionExpired}
		}},
		failureMode{name: "fence failure", appliesTo: fenced, inject: func(s *simulation, c *model.Call, hit func(int) bool) *model.Result {
			return failOps(s, c, hit, model.OpResult{Code: model.CodeRuntimeInconsistency, Check: model.CodeBadVersion})
		}},
		failureMode{name: "another controller", inject: func(s *simulation, c *model.Call, _ func(int) bool) *model.Result {
			s.electRival()
			return nil
		}},
		failureMode{name: "lost before", inject: func(s *simulation, c *model.Call, hit func(int) bool) *model.Result {
			return failOps(s, c, hit, model.OpResult{Code: model.CodeConnectionLoss})
		}},
		failureMode{name: "lost after", appliesTo: single, inject: func(s *simulation, c *model.Call, hit func(int) bool) *model.Result {
			r := s.world.Perform(c)
			for i := range r.Ops {
				if hit(i) {
					r.Ops[i] = model.OpResult{Code: model.CodeConnectionLoss}
				}
			}
			return &r
		}},
		failureMode{name: "lost after, one transaction", appliesTo: func(c *model.Call) bool { return c.Atomic }, inject: func(s *simulation, c *model.Call, _ func(int) bool) *model.Result {
			r := s.world.Perform(c)
			for i := range r.Ops {
				r.Ops[i] = model.OpResult{Code: model.CodeConnectionLoss}
			}
			return &r
		}})
	for _, x := range slices.Clone(out) {
		x.oneOp, x.name = true, x.name+" at one op"
		out = append(out, x)
	}
	return out
}

// failOps carries out the ops that are not hit, and answers the others with a result. A
// transaction fails as a whole.
func failOps(s *simulation, c *model.Call, hit func(int) bool, with model.OpResult) *model.Result {
	r := &model.Result{Ops: make([]model.OpResult, len(c.Ops))}
	rest := *c
	rest.Ops = nil
	for i := range c.Ops {
		if !hit(i) {
			rest.Ops = append(rest.Ops, c.Ops[i])
		}
	}
	var done []model.OpResult
	if !c.Atomic && len(rest.Ops) > 0 {
		done = s.world.Perform(&rest).Ops
	}
	lost := with.Code == model.CodeConnectionLoss
	for i := range r.Ops {
		switch {
		case hit(i) || c.Atomic && lost:
			r.Ops[i] = with
		case c.Atomic:
			r.Ops[i].Code = model.CodeRuntimeInconsistency
		default:
			r.Ops[i], done = done[0], done[1:]
		}
	}
	return r
}
