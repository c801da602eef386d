package zkwatch

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/model"
	"kstate/model/znode"
)

// DoCopyingACLs is like [Conn.Do] but gives each new znode the ACL of an existing one. The map's
// keys are the paths of the new znodes, and its values are the paths to copy the ACLs from.
//
// A znode that may hold passwords gets none of the permissions that the world has there.
// Kafka: ZkData.defaultAcls.
//
// If DoCopyingACLs returns an error, none of the call's operations were sent. If an ACL is missing
// or can't be read in full, the error is a *PathError with code NOAUTH.
func (c *Conn) DoCopyingACLs(ctx context.Context, call *model.Call, like map[string]string) (model.Result, error) {
	acls := map[string][]zk.ACL{}
	for _, path := range slices.Sorted(maps.Keys(like)) {
		source := like[path]
		acl, err := c.readACL(ctx, source)
		if err != nil {
			return model.Result{}, err
		}
		if len(acl) == 0 || slices.ContainsFunc(acl, isMasked) {
			return model.Result{}, &PathError{Op: "getACL", Path: source, Code: model.CodeNoAuth}
		}
		if znode.IsSensitivePath(path) {
			acl = slices.DeleteFunc(acl, func(entry zk.ACL) bool { return entry.Scheme == "world" })
		}
		acls[path] = acl
	}

	return c.do(call, acls, nil), nil
}

// isMasked reports whether the server has replaced the password hash in a digest entry with "x". A
// copy of such an entry would match no login. ZooKeeper: FinalRequestProcessor.processRequest.
func isMasked(entry zk.ACL) bool {
	return entry.Scheme == "digest" && strings.HasSuffix(entry.ID, ":x")
}
