package datadir

import (
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model/znode"
)

// This file applies logged transactions to a State, as ZooKeeper does when it starts. Each change
// also keeps the State's digest and its index of ephemeral znodes up to date.

// apply applies a transaction. The tree may already have some of its changes, because a snapshot
// can contain later ones. As in ZooKeeper, changes that don't fit the tree are ignored.
// ZooKeeper: DataTree.processTxn.
func (s *State) apply(t *Txn) {
	s.Zxid = t.Zxid
	s.Time = t.Time
	if t.Failed {
		return
	}

	if t.Type == CloseSession {
		for _, path := range slices.Concat(t.Ephemeral, s.Owned(t.Session)) {
			s.remove(t, path)
		}
		delete(s.ephemerals, t.Session)
	}
	for i := range t.Ops {
		s.applyOp(t, &t.Ops[i])
	}
}

func (s *State) applyOp(t *Txn, op *Op) {
	// Give a partial tree the znodes that must have existed for the operation to succeed.
	parent := znode.ParentPath(op.Path)
	if s.partial && parent != "" {
		s.Tree.Make(parent)
		if op.Type == SetData {
			s.Tree.Make(op.Path)
		}
	}

	switch op.Type {
	case Create, Create2, CreateContainer, CreateTTL:
		s.create(t, op)
	case Delete, DeleteContainer:
		s.remove(t, op.Path)
	case SetData, Reconfig:
		s.edit(op.Path, func(n *znodes.Node) {
			n.Data = op.Data
			n.Version = op.Version
			n.Mzxid = t.Zxid
			n.Mtime = t.Time
		})
	case SetACL:
		s.edit(op.Path, func(n *znodes.Node) {
			n.ACL = s.internACL(op.ACL)
			n.AVersion = op.Version
		})
	}
}

// create adds a znode and updates its parent's count of created children.
func (s *State) create(t *Txn, op *Op) {
	parentPath := znode.ParentPath(op.Path)
	if parentPath == "" || s.Tree.Find(parentPath) == nil {
		return
	}

	// A snapshot may have the znode already, but its parent as it was before. The parent is then
	// brought up to date only for a plain Create, as in ZooKeeper.
	exists := s.Tree.Find(op.Path) != nil
	if exists && op.Type != Create {
		return
	}
	if !exists {
		n := &znodes.Node{
			Data: op.Data, ACL: s.internACL(op.ACL), Owner: ownerOf(t, op),
			Czxid: t.Zxid, Mzxid: t.Zxid, Pzxid: t.Zxid,
			Ctime: t.Time, Mtime: t.Time,
		}
		s.Tree.Add(op.Path, n)
		s.digest += digestOf(op.Path, n)
		s.indexEphemeral(op.Path, n)
	}

	s.edit(parentPath, func(parent *znodes.Node) {
		created := op.Version
		if created == nextChildCount {
			created = parent.Created + 1
		}
		if created > parent.Created {
			parent.Created = created
			parent.Pzxid = t.Zxid
		}
	})
}

// ownerOf returns the owner field of the znode that op creates.
func ownerOf(t *Txn, op *Op) int64 {
	switch {
	case op.Ephemeral:
		return t.Session
	case op.Type == CreateContainer:
		return containerOwner
	case op.Type == CreateTTL:
		return ttlOwnerMark | op.TTL
	}
	return 0
}

// remove removes a znode. It updates the parent even if the znode is gone already, because a
// snapshot that was written during the deletion may lack the znode but have the old parent.
func (s *State) remove(t *Txn, path string) {
	if path == "/" {
		return
	}

	// The znode has descendants only if the log is damaged.
	s.Tree.Walk(path, func(path string, n *znodes.Node) bool {
		s.digest -= digestOf(path, n)
		delete(s.ephemerals[Session(n)], path)
		return true
	})
	s.Tree.Remove(path)
	if strings.HasSuffix(znode.ParentPath(path), znode.BrokerIDsPath) {
		s.Unregistered[path] = t.Time
	}
	s.edit(znode.ParentPath(path), func(parent *znodes.Node) { parent.Pzxid = max(parent.Pzxid, t.Zxid) })
}

// edit changes a znode, if it exists, and updates the digest.
func (s *State) edit(path string, change func(*znodes.Node)) {
	if n := s.Tree.Edit(path); n != nil {
		s.digest -= digestOf(path, n)
		change(n)
		s.digest += digestOf(path, n)
	}
}
