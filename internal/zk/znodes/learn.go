package znodes

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// unknownSession is the owner of a new ephemeral znode if the caller doesn't know its session. An
// owner of 0 would make the znode persistent.
const unknownSession = 1

// Learn updates the tree from a completed ZooKeeper call and its result r, and returns the znodes
// that changed. It applies both reads and writes, but never replaces a znode's data with an older
// version. Ephemeral znodes created by the call are owned by session.
func (t *Tree) Learn(call *model.Call, r *model.Result, session int64) (changes []model.Znode) {
	if r == nil || len(r.Ops) != len(call.Ops) {
		return nil
	}
	failed := func(result model.OpResult) bool { return result.Code != model.CodeOK }
	if call.Atomic && slices.ContainsFunc(r.Ops, failed) {
		return nil
	}

	u := callUpdate{tree: t, at: r.At, session: session}
	for i := range call.Ops {
		u.applyOp(&call.Ops[i], &r.Ops[i])
	}
	return u.changes
}

// A callUpdate applies the results of one call to a tree, and collects the changes.
type callUpdate struct {
	tree    *Tree
	at      int64 // the result's time, which stands in for the ctime of new znodes
	session int64
	changes []model.Znode
}

func (u *callUpdate) applyOp(op *model.Op, result *model.OpResult) {
	// An operation shows nothing if its check failed. For a sequential znode, op.Path is only a prefix.
	if result.Check != model.CodeOK || op.Sequential || model.CheckPath(op.Path) != nil {
		return
	}
	if result.Code == model.CodeNoNode {
		u.removeSubtree(op.Path)
		return
	}
	if result.Code != model.CodeOK {
		return
	}

	n := u.tree.Find(op.Path)
	resultIsNewer := n == nil || n.Mzxid < result.Stat.Mzxid
	switch {
	case op.Kind == model.OpDelete:
		u.removeSubtree(op.Path)
	case op.Kind == model.OpChildren:
		u.applyChildren(op.Path, result.Children)
		if op.Path == znode.DeleteTopicsPath {
			u.applyMarkers(result)
		}
	case op.Kind == model.OpCreate && n == nil:
		z := model.Znode{Path: op.Path, Data: op.Data, Stat: model.Stat{Ctime: u.at, Mtime: u.at}}
		if op.Ephemeral {
			z.Stat.EphemeralOwner = cmp.Or(u.session, unknownSession)
		}
		u.put(z)
	case op.Kind == model.OpSet && resultIsNewer:
		u.put(model.Znode{Path: op.Path, Data: op.Data, Stat: result.Stat})
	case op.Kind == model.OpGet && resultIsNewer:
		u.put(model.Znode{Path: op.Path, Data: result.Data, Stat: result.Stat})
	}
}

// applyChildren updates the tree from the sorted names of a znode's children.
func (u *callUpdate) applyChildren(path string, names []string) {
	if u.tree.Find(path) == nil {
		u.put(model.Znode{Path: path})
	}
	for _, name := range u.tree.Find(path).Names() {
		if _, listed := slices.BinarySearch(names, name); !listed {
			u.removeSubtree(znode.ChildPath(path, name))
		}
	}
}

// applyMarkers adds the markers in a listing of the requests to delete topics, which consist of their names
// alone. Other new children are added later, when their data is read.
func (u *callUpdate) applyMarkers(listing *model.OpResult) {
	unwritten := listing.Unwritten()
	for _, topic := range listing.Children {
		marker := znode.UnwrittenMarker(topic, u.at)
		if !slices.Contains(unwritten, topic) {
			marker.Stat.Version = 0
		}

		known := u.tree.Find(marker.Path)
		hasBeenWritten := u.tree.IsUnwritten(topic) && !slices.Contains(unwritten, topic)
		if known == nil || hasBeenWritten {
			u.put(marker)
		}
	}
}

// removeSubtree removes a znode and its descendants, children first.
func (u *callUpdate) removeSubtree(path string) {
	n := u.tree.Find(path)
	if n == nil {
		return
	}
	for _, name := range n.Names() {
		u.removeSubtree(znode.ChildPath(path, name))
	}
	u.put(model.Znode{Path: path, Missing: true})
}

func (u *callUpdate) put(z model.Znode) {
	u.tree.Apply(&z)
	u.changes = append(u.changes, z)
}
