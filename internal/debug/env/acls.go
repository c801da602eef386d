package env

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/znode"
)

// Authorizer holds the settings of Kafka's AclAuthorizer, which stores its ACLs in ZooKeeper.
type Authorizer struct {
	SuperUsers     []string // each has the form User:NAME
	EveryoneIfNone bool     // allow.everyone.if.no.acl.found
}

// An aclFollower keeps an up-to-date copy of the Kafka ACLs stored in ZooKeeper. Until they have been
// read, only super users are authorized. Kafka: AclAuthorizer, ZkAclChangeStore.
type aclFollower struct {
	notifier
	authorizer Authorizer
	do         zkCaller

	onFailure func(error)
	onReady   func() // called once, after the first attempt to read the ACLs, even if it failed

	rules atomic.Pointer[security.Rules] // the ACLs in effect
}

func newACLFollower(authorizer Authorizer, do zkCaller, onFailure func(error), onReady func()) *aclFollower {
	a := &aclFollower{
		notifier:   newNotifier(),
		authorizer: authorizer,
		do:         do,
		onFailure:  onFailure,
		onReady:    onReady,
	}

	// EveryoneIfNone must not apply yet, or it would admit everybody until the ACLs are read.
	a.rules.Store(security.NewRules(nil, authorizer.SuperUsers, false))
	return a
}

// run loads the ACLs and keeps them up to date until ctx is done. It reloads them whenever a watch
// fires or a new ZooKeeper session starts.
func (a *aclFollower) run(ctx context.Context) {
	a.reload()
	a.onReady()
	a.onEach(ctx, a.reload)
}

// watches reports whether path is one of the znodes watched for ACL changes.
func (a *aclFollower) watches(path string) bool {
	return path == znode.ACLChangesPath || path == znode.ExtendedACLChangesPath
}

// reload reloads the ACLs. It sets the watches first so that no change is missed. If reading fails,
// the old ACLs remain in effect.
func (a *aclFollower) reload() {
	a.watchChanges(znode.ACLChangesPath)
	a.watchChanges(znode.ExtendedACLChangesPath)

	rules, err := a.readRules()
	if err != nil {
		a.onFailure(fmt.Errorf("read the access control lists: %w", err))
		return
	}
	a.rules.Store(security.NewRules(rules, a.authorizer.SuperUsers, a.authorizer.EveryoneIfNone))
}

// watchChanges sets a watch for new change notifications under path. If path doesn't exist, it
// watches for its creation instead.
func (a *aclFollower) watchChanges(path string) {
	result := a.do.single("get_acl_changes", model.Op{Kind: model.OpChildren, Path: path, Watch: true})
	if firstErrorCode(result) != model.CodeNoNode {
		return
	}

	result = a.do.single("await_acl_changes", model.Op{Kind: model.OpExists, Path: path, Watch: true})
	if firstErrorCode(result) == model.CodeOK {
		a.notify() // path was created between the two calls, so try again
	}
}

// readRules reads the ACLs of all resources. It stops at the first ZooKeeper error, but it reports
// all znodes that can't be decoded.
func (a *aclFollower) readRules() ([]security.Rule, error) {
	var all []security.Rule
	var decodeErrors []error
	for _, pattern := range []string{znode.LiteralPattern, znode.PrefixedPattern} {
		isPrefixed := pattern == znode.PrefixedPattern
		for _, resourceType := range security.ResourceTypes {
			names, znodes, err := a.readChildren(znode.ACLTypePath(pattern, string(resourceType)))
			if err != nil {
				return nil, err
			}

			for i, node := range znodes {
				if node.Missing {
					continue // it was just deleted, which causes another notification
				}
				rules, err := security.DecodeRules(node.Data, resourceType, isPrefixed, names[i])
				if err != nil {
					decodeErrors = append(decodeErrors, fmt.Errorf("%s: %w", node.Path, err))
				}
				all = append(all, rules...)
			}
		}
	}
	return all, errors.Join(decodeErrors...)
}

// readChildren returns the names of the resources under parent, and their znodes in the same order.
// If parent doesn't exist, there are none.
func (a *aclFollower) readChildren(parent string) (names []string, znodes []model.Znode, err error) {
	result := a.do.single("get_acl_resources", model.Op{Kind: model.OpChildren, Path: parent})
	code := firstErrorCode(result)
	if code == model.CodeNoNode {
		return nil, nil, nil
	}
	if code != model.CodeOK || len(result.Ops) != 1 {
		return nil, nil, fmt.Errorf("children of %s: ZooKeeper answered %s", parent, code)
	}

	names = result.Ops[0].Children
	paths := make([]string, len(names))
	for i, name := range names {
		paths[i] = parent + "/" + name
	}
	znodes, err = model.ReadZnodes(a.do, "get_acls", paths...)
	return names, znodes, err
}
