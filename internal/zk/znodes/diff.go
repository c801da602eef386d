package znodes

import (
	"bytes"

	"kstate/model"
)

// Diff calls changed for each znode below the root that was created, modified or deleted between
// before and now. A znode doesn't count as modified if only its children changed. Shared subtrees
// are skipped, so comparing two forks of a tree visits only the changed paths and their siblings.
func Diff(before, now *Tree, changed func(model.Znode)) { diff("", before.root, now.root, changed) }

func diff(path string, a, b *Node, changed func(model.Znode)) {
	if a == b {
		return
	}
	if a != nil {
		for name, child := range a.Children() {
			if b == nil || b.Child(name) == nil {
				diff(path+"/"+name, child, nil, changed)
			}
		}
	}
	if b == nil {
		changed(model.Znode{Path: path, Missing: true})
		return
	}
	if path != "" && (a == nil || a.Czxid != b.Czxid || a.Version != b.Version || a.Owner != b.Owner || a.Code != b.Code || !bytes.Equal(a.Data, b.Data)) {
		changed(b.Znode(path))
	}
	for name, child := range b.Children() {
		var old *Node
		if a != nil {
			old = a.Child(name)
		}
		if old != child {
			diff(path+"/"+name, old, child, changed)
		}
	}
}

// Znode converts n to a model.Znode with the given path.
func (n *Node) Znode(path string) model.Znode {
	z := model.Znode{Path: path, Data: n.Data, Stat: model.Stat{Czxid: n.Czxid, Mzxid: n.Mzxid, Ctime: n.Ctime, Mtime: n.Mtime, Version: n.Version, EphemeralOwner: n.Owner}}
	if n.Code != model.CodeOK {
		z.Err = n.Code.String()
	}
	return z
}

// Apply updates the tree to match z, creating any missing parents. If z.Missing is set, it removes
// the znode and its descendants.
func (t *Tree) Apply(z *model.Znode) {
	if z.Missing {
		t.Remove(z.Path)
		return
	}
	n := t.Make(z.Path)
	t.copied += int64(max(0, len(n.Data)-128))
	n.setFrom(z)
}

// ApplyWatched is like Apply, for a change reported by a zkwatch.Mirror. It also updates the Pzxid
// of /brokers/ids, which shows when a broker last joined or left. The value is only a lower bound,
// because a mirror doesn't reread parent znodes.
//
// Pass false for inOrder while the mirror is catching up, because deletions may then be reported
// out of order.
func (t *Tree) ApplyWatched(z *model.Znode, inOrder bool) {
	t.Apply(z)
	isList := z.Path == model.BrokerIDsPath
	if !isList && model.ParentPath(z.Path) != model.BrokerIDsPath {
		return
	}
	switch list := t.Edit(model.BrokerIDsPath); {
	case list == nil:
	case isList:
		list.Pzxid = z.Stat.Pzxid
	case !z.Missing:
		list.Pzxid = max(list.Pzxid, z.Stat.Czxid)
	case inOrder:
		list.Pzxid++
	}
}

// NodeOf converts z to a Node, or returns nil if z.Missing is set. It is the inverse of Node.Znode.
func NodeOf(z *model.Znode) *Node {
	if z.Missing {
		return nil
	}
	n := &Node{}
	n.setFrom(z)
	return n
}

func (n *Node) setFrom(z *model.Znode) {
	s := &z.Stat
	n.Data, n.Czxid, n.Mzxid, n.Ctime, n.Mtime, n.Owner, n.Version = z.Data, s.Czxid, s.Mzxid, s.Ctime, s.Mtime, s.EphemeralOwner, s.Version
	if n.Code = model.CodeOK; z.Err != "" {
		n.Code = model.CodeNoAuth
	}
}

// Znode returns the znode at path, with Missing set if it doesn't exist. It implements model.Znodes.
func (t *Tree) Znode(path string) model.Znode {
	if n := t.Find(path); n != nil {
		return n.Znode(path)
	}
	return model.Znode{Path: path, Missing: true}
}

// Of returns a fork of the Tree in m.Znodes. It returns false if m doesn't hold a Tree. It is safe
// to call from any goroutine.
func Of(m *model.Moment) (Tree, bool) {
	if t, ok := m.Znodes.(*Tree); ok {
		return new(*t).Fork(), true
	}
	return Tree{}, false
}
