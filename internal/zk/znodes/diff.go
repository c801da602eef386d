package znodes

import (
	"bytes"
	"reflect"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// Diff calls changed for each znode below the root that was created, modified or deleted between
// before and now. A znode doesn't count as modified if only its children changed. Shared subtrees
// are skipped, so comparing two forks of a tree visits only the changed paths and their siblings.
func Diff(before, now *Tree, changed func(model.Znode)) { diff("", before.root, now.root, changed) }

// diff compares two versions of the subtree at path. A version is nil if the znode doesn't exist in
// it, and the root's path is empty. Deleted znodes are reported before their parents, and all others
// after them.
func diff(path string, before, now *Node, changed func(model.Znode)) {
	if before == now {
		return
	}

	if before != nil {
		for name, child := range before.Children() {
			if now == nil || now.Child(name) == nil {
				diff(path+"/"+name, child, nil, changed)
			}
		}
	}
	if now == nil {
		changed(model.Znode{Path: path, Missing: true})
		return
	}

	if path != "" && (before == nil || isModified(before, now)) {
		changed(now.Znode(path))
	}
	for name, child := range now.Children() {
		var old *Node
		if before != nil {
			old = before.Child(name)
		}
		if old != child {
			diff(path+"/"+name, old, child, changed)
		}
	}
}

func isModified(before, now *Node) bool {
	return before.Czxid != now.Czxid ||
		before.Version != now.Version ||
		before.Owner != now.Owner ||
		before.Code != now.Code ||
		!bytes.Equal(before.Data, now.Data)
}

// Equal reports whether two subtrees hold the same znodes. Either may be nil. Like Diff, it skips what
// they share, so it is cheap for forks of one tree.
func (n *Node) Equal(other *Node) bool {
	if n == other {
		return true
	}
	if n == nil || other == nil || n.Len() != other.Len() {
		return false
	}

	own := *n
	own.children = other.children
	own.gen = other.gen
	if !reflect.DeepEqual(&own, other) {
		return false
	}

	for name, child := range n.Children() {
		if !child.Equal(other.Child(name)) {
			return false
		}
	}
	return true
}

// Znode converts n to a model.Znode with the given path.
func (n *Node) Znode(path string) model.Znode {
	z := model.Znode{Path: path, Data: n.Data, Stat: model.Stat{
		Czxid:          n.Czxid,
		Mzxid:          n.Mzxid,
		Ctime:          n.Ctime,
		Mtime:          n.Mtime,
		Version:        n.Version,
		EphemeralOwner: n.Owner,
	}}
	if n.Code != model.CodeOK {
		z.Err = n.Code.String()
		z.Code = n.Code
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
	t.copied += int64(max(0, len(n.Data)-smallDataBytes))
	n.setFrom(z)

	// The last change to these lists dates events that leave no znode behind, such as a broker's departure.
	switch z.Path {
	case znode.BrokerIDsPath, znode.TopicsPath, znode.DeleteTopicsPath:
		n.Pzxid = max(n.Pzxid, z.Stat.Pzxid)
	}
}

// ApplyWatched is like Apply, for a change reported by a zkwatch.Mirror. A mirror doesn't reread
// parent znodes, so ApplyWatched also adjusts the Pzxid of the lists of brokers and deletion requests.
//
// Pass false for inOrder while the mirror is catching up, because deletions may then be reported
// out of order.
func (t *Tree) ApplyWatched(z *model.Znode, inOrder bool) {
	t.Apply(z)

	switch znode.ParentPath(z.Path) {
	case znode.BrokerIDsPath:
		t.noteBrokerChange(z, inOrder)
	case znode.DeleteTopicsPath:
		requests := t.Edit(znode.DeleteTopicsPath)
		if requests != nil && z.Missing {
			requests.Pzxid = 0 // the removal's zxid is unknown
		}
	}
}

// noteBrokerChange raises the Pzxid of /brokers/ids after z, a registration, has come or gone. The
// value is only a lower bound.
func (t *Tree) noteBrokerChange(z *model.Znode, inOrder bool) {
	brokers := t.Edit(znode.BrokerIDsPath)
	if brokers == nil {
		return
	}
	if !z.Missing {
		brokers.Pzxid = max(brokers.Pzxid, z.Stat.Czxid)
		return
	}

	// The deletion's zxid is unknown, but it is higher than any that the initial read returned.
	if requests := t.Find(znode.DeleteTopicsPath); requests != nil {
		brokers.Pzxid = max(brokers.Pzxid, requests.Pzxid)
	}
	if inOrder {
		brokers.Pzxid++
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

// setFrom copies z's data and Stat to n. Any error in reading z is stored as CodeNoAuth.
func (n *Node) setFrom(z *model.Znode) {
	n.Data = z.Data
	n.Czxid = z.Stat.Czxid
	n.Mzxid = z.Stat.Mzxid
	n.Ctime = z.Stat.Ctime
	n.Mtime = z.Stat.Mtime
	n.Owner = z.Stat.EphemeralOwner
	n.Version = z.Stat.Version

	n.Code = model.CodeOK
	if z.Err != "" {
		n.Code = model.CodeNoAuth
	}
}

// Znode returns the znode at path, with Missing set if it doesn't exist. It implements history.Znodes.
func (t *Tree) Znode(path string) model.Znode {
	if n := t.Find(path); n != nil {
		return n.Znode(path)
	}
	return model.Znode{Path: path, Missing: true}
}

// Of returns a fork of the Tree in m.Znodes. It returns false if m doesn't hold a Tree. It is safe
// to call from any goroutine.
func Of(m *history.Moment) (Tree, bool) {
	shared, ok := m.Znodes.(*Tree)
	if !ok {
		return Tree{}, false
	}
	// Fork modifies its receiver, so call it on a private copy.
	private := *shared
	return private.Fork(), true
}
