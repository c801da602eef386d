package znodes

import (
	"cmp"
	"slices"

	"kstate/model"
)

// Learn updates the tree from a completed ZooKeeper call and its result r, and returns the znodes
// that changed. It applies both reads and writes, but never replaces a znode's data with an older
// version. Ephemeral znodes created by the call are owned by session.
func (t *Tree) Learn(call *model.Call, r *model.Result, session int64) (changes []model.Znode) {
	failed := func(x model.OpResult) bool { return x.Code != model.CodeOK }
	if r == nil || len(r.Ops) != len(call.Ops) || call.Atomic && slices.ContainsFunc(r.Ops, failed) {
		return nil
	}
	put := func(z model.Znode) {
		t.Apply(&z)
		changes = append(changes, z)
	}
	for i := range call.Ops {
		op, x := &call.Ops[i], &r.Ops[i]
		switch n := t.Find(op.Path); {
		case x.Check != model.CodeOK || op.Sequential || model.CheckPath(op.Path) != nil:
		case x.Code == model.CodeNoNode || x.Code == model.CodeOK && op.Kind == model.OpDelete:
			t.forget(op.Path, put)
		case x.Code != model.CodeOK:
		case op.Kind == model.OpChildren:
			t.learnChildren(op.Path, x.Children, r.At, put)
		case op.Kind == model.OpCreate && n == nil:
			z := model.Znode{Path: op.Path, Data: op.Data, Stat: model.Stat{Ctime: r.At, Mtime: r.At}}
			if op.Ephemeral {
				z.Stat.EphemeralOwner = cmp.Or(session, 1)
			}
			put(z)
		case n != nil && n.Mzxid >= x.Stat.Mzxid:
		case op.Kind == model.OpSet:
			put(model.Znode{Path: op.Path, Data: op.Data, Stat: x.Stat})
		case op.Kind == model.OpGet:
			put(model.Znode{Path: op.Path, Data: x.Data, Stat: x.Stat})
		}
	}
	return changes
}

// forget removes a znode with all below it, children first.
func (t *Tree) forget(path string, put func(model.Znode)) {
	if n := t.Find(path); n != nil {
		for _, name := range n.Names() {
			t.forget(model.ChildPath(path, name), put)
		}
		put(model.Znode{Path: path, Missing: true})
	}
}

// learnChildren adds only requests to delete a topic: of other znodes the data matters, which is read next.
func (t *Tree) learnChildren(path string, names []string, at int64, put func(model.Znode)) {
	if t.Find(path) == nil {
		put(model.Znode{Path: path})
	}
	for _, name := range t.Find(path).Names() {
		if _, there := slices.BinarySearch(names, name); !there {
			t.forget(model.ChildPath(path, name), put)
		}
	}
	for _, name := range names {
		if path == model.DeleteTopicsPath && t.Find(path).Child(name) == nil {
			put(model.Znode{Path: model.DeleteTopicPath(name), Stat: model.Stat{Ctime: at, Mtime: at}})
		}
	}
}
