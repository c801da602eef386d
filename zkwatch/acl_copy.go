package zkwatch

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// DoCopyingACLs is like [Conn.Do] but gives each new znode the ACL of an existing one. The map's
// keys are the paths of the new znodes, and its values are the paths to copy the ACLs from.
//
// If DoCopyingACLs returns an error, none of the call's operations were sent. If an ACL is missing
// or can't be read in full, the error is a *PathError with code NOAUTH.
func (c *Conn) DoCopyingACLs(ctx context.Context, call *model.Call, like map[string]string) (model.Result, error) {
	acls := map[string][]zk.ACL{}
	for _, path := range slices.Sorted(maps.Keys(like)) {
		list, err := c.readACL(ctx, like[path])
		if err != nil {
			return model.Result{}, err
		}
		if len(list) == 0 || slices.ContainsFunc(list, isMasked) {
			return model.Result{}, &PathError{Op: "getACL", Path: like[path], Code: model.CodeNoAuth}
		}
		acls[path] = list
	}
	return c.do(call, acls, nil), nil
}

// isMasked finds a digest whose hash the server has hidden. Nobody could log in as that.
// ZooKeeper: FinalRequestProcessor.processRequest.
func isMasked(a zk.ACL) bool { return a.Scheme == "digest" && strings.HasSuffix(a.ID, ":x") }
