package env

import (
	"context"
	"testing"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// If the lists can't be read, the old ones must stay in force: no rules would let everybody
// in, or nobody.
func TestUnreadListsAreNoEmptyLists(t *testing.T) {
	do := func(c *model.Call) model.Result {
		if c.Ops[0].Kind == model.OpChildren {
			return model.Result{Ops: []model.OpResult{{Children: []string{"orders"}}}}
		}
		return model.Result{Code: model.CodeConnectionLoss}
	}
	var failed error
	a := newACLFollower(Authorizer{EveryoneIfNone: true}, do, func(err error) { failed = err }, nil)
	before := a.rules.Load()
	a.reload()
	if failed == nil || a.rules.Load() != before {
		t.Errorf("error %v, the lists were replaced: %t", failed, a.rules.Load() != before)
	}
}

// Clients must wait until it is known who may do what, or they would be refused.
func TestNobodyIsServedBeforeTheListsAreRead(t *testing.T) {
	do := func(c *model.Call) model.Result {
		return model.Result{Ops: []model.OpResult{{Code: model.CodeNoNode}}}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var a *aclFollower
	var before, then *security.Rules
	a = newACLFollower(Authorizer{EveryoneIfNone: true}, do, func(err error) { t.Error(err) }, func() { then = a.rules.Load(); cancel() })
	before = a.rules.Load()
	a.run(ctx)
	if then == nil || then == before {
		t.Error("clients are served before the lists have been read")
	}
}
