package env

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// Authorizer holds the settings of Kafka's AclAuthorizer, which stores its ACLs in ZooKeeper.
type Authorizer struct {
	SuperUsers     []string // User:NAME
	EveryoneIfNone bool     // allow.everyone.if.no.acl.found
}

// aclFollower keeps an up-to-date copy of the Kafka ACLs stored in ZooKeeper. Until they have been read,
// only super users are authorized. Kafka: AclAuthorizer, ZkAclChangeStore.
type aclFollower struct {
	how  Authorizer
	do   func(*model.Call) model.Result
	fail func(error)
	// ready is called once, when the lists have been read for the first time, or could not be.
	ready func()
	notifier
	rules atomic.Pointer[security.Rules]
}

func newACLFollower(how Authorizer, do func(*model.Call) model.Result, fail func(error), ready func()) *aclFollower {
	a := &aclFollower{how: how, do: do, fail: fail, ready: ready, notifier: newNotifier()}
	a.rules.Store(security.NewRules(nil, how.SuperUsers, false))
	return a
}

// run loads the ACLs and keeps them up to date until ctx is done. It reloads them whenever a watch
// fires or a new ZooKeeper session starts.
func (a *aclFollower) run(ctx context.Context) {
	a.reload()
	a.ready()
	a.onEach(ctx, a.reload)
}

// watches reports whether path is one of the znodes watched for ACL changes.
func (a *aclFollower) watches(path string) bool {
	return path == model.ACLChangesPath || path == model.ExtendedACLChangesPath
}

// reload reloads the ACLs. It sets the watches first so that no change is missed. If reading fails,
// the old ACLs remain in effect.
func (a *aclFollower) reload() {
	for _, path := range []string{model.ACLChangesPath, model.ExtendedACLChangesPath} {
		r := a.do(&model.Call{Purpose: "get_acl_changes", Ops: []model.Op{{Kind: model.OpChildren, Path: path, Watch: true}}})
		if firstErrorCode(r) == model.CodeNoNode {
			r = a.do(&model.Call{Purpose: "await_acl_changes", Ops: []model.Op{{Kind: model.OpExists, Path: path, Watch: true}}})
			if firstErrorCode(r) == model.CodeOK {
				a.notify() // created meanwhile
			}
		}
	}
	rules, err := a.read()
	if err != nil {
		a.fail(fmt.Errorf("read the access control lists: %w", err))
		return
	}
	a.rules.Store(security.NewRules(rules, a.how.SuperUsers, a.how.EveryoneIfNone))
}

func (a *aclFollower) read() ([]security.Rule, error) {
	var out []security.Rule
	var failed []error
	for _, pattern := range []string{model.LiteralPattern, model.PrefixedPattern} {
		for _, kind := range security.ResourceTypes {
			parent := model.ACLTypePath(pattern, string(kind))
			r := a.do(&model.Call{Purpose: "get_acl_resources", Ops: []model.Op{{Kind: model.OpChildren, Path: parent}}})
			switch code := firstErrorCode(r); {
			case code == model.CodeNoNode:
				continue
			case code != model.CodeOK || len(r.Ops) != 1:
				return nil, fmt.Errorf("children of %s: ZooKeeper answered %s", parent, code)
			}
			paths := make([]string, len(r.Ops[0].Children))
			for i, name := range r.Ops[0].Children {
				paths[i] = parent + "/" + name
			}
			lists, err := model.ReadZnodes(a.do, "get_acls", paths...)
			if err != nil {
				return nil, err
			}
			for i, z := range lists {
				if z.Missing {
					continue // deleted meanwhile, which comes with a notification of its own
				}
				rules, err := security.DecodeRules(z.Data, kind, pattern == model.PrefixedPattern, r.Ops[0].Children[i])
				if err != nil {
					failed = append(failed, fmt.Errorf("%s: %w", z.Path, err))
				}
				out = append(out, rules...)
			}
		}
	}
	return out, errors.Join(failed...)
}
