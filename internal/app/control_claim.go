package app

import (
	"errors"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// Like Kafka's controller, the engine runs for every vacant /controller. But kstate may become the
// controller only when asked: --take-over asks for the whole run, and a confirmed takeover for one
// term. Whatever leads to a term, it begins with a claim, which is the transaction that creates
// /controller. So the decision is made there. A claim that isn't allowed is never sent, and the engine
// is told that it has lost the election.

var errNotAsked = errors.New("it was not asked to take over")

// A takeoverRequest is the operator's request for one term.
type takeoverRequest struct {
	from int32 // the controller that the operator has agreed to replace, or engine.NoController
}

// allows reports whether r covers a claim against the given incumbent. A nil r covers none.
func (r *takeoverRequest) allows(incumbent int32) bool {
	return r != nil && (incumbent == engine.NoController || incumbent == r.from)
}

// isClaim reports whether a call would make kstate the controller.
func isClaim(call *model.Call) bool {
	for _, op := range call.Ops {
		if op.Kind == model.OpCreate && op.Path == znode.ControllerPath {
			return true
		}
	}
	return false
}

// performClaim sends a claim if it is allowed, and returns the result for the engine.
func (c *Control) performClaim(claim *model.Call) model.Result {
	get := model.Op{Kind: model.OpGet, Path: znode.ControllerPath}
	read := c.conns.Perform(&model.Call{Purpose: "look", Ops: []model.Op{get}})
	if len(read.Ops) == 0 {
		return read // the session has ended, so the claim would fail in the same way
	}

	incumbent := engine.NoController
	switch existing := read.Ops[0]; {
	case existing.Code == model.CodeNoNode:
	case existing.Code != model.CodeOK:
		return model.Result{At: read.At, Code: existing.Code}
	case existing.Stat.EphemeralOwner == c.conns.Conn.State().SessionID:
		// kstate succeeds itself, as after a dropped step. It has had the role all along.
		return c.conns.Perform(claim)
	default:
		incumbent, _, _ = znode.DecodeController(znode.ControllerPath, existing.Data) // the engine has checked it
	}

	err := c.checkClaim(incumbent)
	if err == nil {
		return c.conns.Perform(claim)
	}

	message := text.Printable(fmt.Sprintf("kstate stays out of the election, and sends no claim to ZooKeeper: %v", err))
	c.Session().Remark(message)
	if !errors.Is(err, errNotAsked) {
		c.Session().Notify(model.Warn, message)
	}
	return lostElection(claim)
}

// checkClaim returns the reason why kstate may not take the role from incumbent, which may be
// engine.NoController. It uses up the operator's request, whatever becomes of the claim.
func (c *Control) checkClaim(incumbent int32) error {
	request := c.request.Swap(nil)
	if !c.opt.TakeOver && !request.allows(incumbent) {
		return errNotAsked
	}

	// With --take-over, the plan may be days old.
	return c.checkBrokers(c.freshSurvey(c.admin.Ctx), brokerContact.deniesConfigs)
}

// lostElection returns the result that a claim has if somebody else holds /controller.
func lostElection(claim *model.Call) model.Result {
	result := model.Result{At: time.Now().UnixMilli(), Ops: make([]model.OpResult, len(claim.Ops))}
	for i, op := range claim.Ops {
		result.Ops[i].Code = model.CodeRuntimeInconsistency // as for each bystander in a failed transaction
		if op.Kind == model.OpCreate {
			result.Ops[i].Code = model.CodeNodeExists
		}
	}
	return result
}

// expireRequest forgets the operator's request after an event that has ended it without a claim.
// Otherwise it would cover some later election.
func (c *Control) expireRequest(ended model.Event, eng *engine.Engine) {
	switch ended.(type) {
	case *model.Expire:
		c.request.Store(nil)
	case *model.OperatorTakeover:
		awaitsProtocol := eng.Config().TakeOver // the claim follows once the brokers have named theirs
		if !awaitsProtocol {
			c.request.Store(nil)
		}
	}
}
