package zkwatch

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// DoCopyingACLs is Do, but a znode that it creates gets the access control list of another one:
// like maps the path of the first to that of the second. After an error, nothing was sent; it
// is a *PathError with NOAUTH if only a part of a list may be read.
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
