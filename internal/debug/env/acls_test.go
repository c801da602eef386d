package env

import (
	"context"
	"testing"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// If the ACLs can't be read, the old ones must stay in force. Treating them as empty would let in either
// everybody or nobody.
func TestFailedACLReadKeepsOldRules(t *testing.T) {
	// Listing the resources works, but reading their ACLs fails.
	zk := func(call *model.Call) model.Result {
		if call.Ops[0].Kind == model.OpChildren {
			return model.Result{Ops: []model.OpResult{{Children: []string{"orders"}}}}
		}
		return model.Result{Code: model.CodeConnectionLoss}
	}
	var reported error
	onFailure := func(err error) { reported = err }
	acls := newACLFollower(Authorizer{EveryoneIfNone: true}, zk, onFailure, nil)
	oldRules := acls.rules.Load()

	acls.reload()

	if reported == nil {
		t.Error("the failed read was not reported")
	}
	if acls.rules.Load() != oldRules {
		t.Error("the rules were replaced, want the old ones kept")
	}
}

// Clients are served once onReady is called. If that happened before the ACLs were read, they would be rejected.
func TestACLsAreReadBeforeClientsAreServed(t *testing.T) {
	emptyZK := func(*model.Call) model.Result {
		return model.Result{Ops: []model.OpResult{{Code: model.CodeNoNode}}}
	}
	ctx, stop := context.WithCancel(context.Background())
	var acls *aclFollower
	var rulesWhenReady *security.Rules
	onReady := func() {
		rulesWhenReady = acls.rules.Load()
		stop()
	}
	onFailure := func(err error) { t.Errorf("reading the ACLs: %v", err) }
	acls = newACLFollower(Authorizer{EveryoneIfNone: true}, emptyZK, onFailure, onReady)
	initialRules := acls.rules.Load()

	acls.run(ctx)

	if rulesWhenReady == nil || rulesWhenReady == initialRules {
		t.Error("onReady was not called with the rules from ZooKeeper in force")
	}
}
