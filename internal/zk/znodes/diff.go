package znodes

import (
	"bytes"

	"kstate/model"
)

// Diff calls changed for each znode that is new, different or gone in now. It skips what the two
// trees share, so between forks of one tree it looks only at what has changed, and at its siblings.
// A change of its children alone is no change of a znode.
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

// Znode describes the node at a path.
func (n *Node) Znode(path string) model.Znode {
	z := model.Znode{Path: path, Data: n.Data, Stat: model.Stat{Czxid: n.Czxid, Mzxid: n.Mzxid, Ctime: n.Ctime, Mtime: n.Mtime, Version: n.Version, EphemeralOwner: n.Owner}}
	if n.Code != model.CodeOK {
		z.Err = n.Code.String()
	}
	return z
}

// Apply makes the tree show a znode as it was read. Missing parents are added.
func (t *Tree) Apply(z *model.Znode) {
	if z.Missing {
		t.Remove(z.Path)
		return
	}
	n := t.Make(z.Path)
	t.copied += int64(max(0, len(n.Data)-128))
	n.show(z)
}

// ApplyWatched is Apply for a change that a mirror reports. It also keeps a lower bound for the Pzxid of /brokers/ids,
// which shows whether the last broker came or went, because a mirror does not read a parent again. inOrder is false
// while the mirror is catching up, when a deletion may be older than the changes reported before it.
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

// NodeOf is the reverse of Node.Znode; nil for a znode that is missing.
func NodeOf(z *model.Znode) *Node {
	if z.Missing {
		return nil
	}
	n := &Node{}
	n.show(z)
	return n
}

func (n *Node) show(z *model.Znode) {
	s := &z.Stat
	n.Data, n.Czxid, n.Mzxid, n.Ctime, n.Mtime, n.Owner, n.Version = z.Data, s.Czxid, s.Mzxid, s.Ctime, s.Mtime, s.EphemeralOwner, s.Version
	if n.Code = model.CodeOK; z.Err != "" {
		n.Code = model.CodeNoAuth
	}
}

// Znode implements model.Znodes.
func (t *Tree) Znode(path string) model.Znode {
	if n := t.Find(path); n != nil {
		return n.Znode(path)
	}
	return model.Znode{Path: path, Missing: true}
}

// Of is a fork of the znodes of a moment; false if it has none. Any goroutine may call it.
func Of(m *model.Moment) (Tree, bool) {
	if t, ok := m.Znodes.(*Tree); ok {
		return new(*t).Fork(), true
	}
	return Tree{}, false
}
