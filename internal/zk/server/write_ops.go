package server

import (
	"fmt"

	"kstate/internal/util/cow"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file implements the operations that a write transaction consists of (see write.go). Except
// for checkVersion, each has two halves. The first, such as create or setData, checks the request and
// the caller's permissions. The second, such as addNode or writeData, changes the tree and records the
// change in Store.tx. The replay of the log calls the second half alone. The methods in this file need
// the store's lock.

// apply executes one operation of the current transaction.
func (s *Store) apply(c *caller, op *Op) OpResult {
	switch op.Kind {
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL:
		return s.create(c, op)
	case OpDelete:
		return OpResult{Code: s.delete(c, op)}
	case OpSetData:
		return s.setData(c, op)
	case OpSetACL:
		return s.setACL(c, op)
	case OpCheck:
		return OpResult{Code: s.checkVersion(c, op)}
	}
	return OpResult{Code: Unimplemented}
}

// maxTTL is the longest time to live, in milliseconds, that fits ZooKeeper's owner field.
const maxTTL = 0x00ff_ffff_ffff

// knownFlags reports whether ZooKeeper knows these create flags.
func knownFlags(flags int32) bool { return flags >= Persistent && flags <= SequentialTTL }

// flagsOK reports whether a create's flags are known and allowed for its operation. They make no
// difference to createContainer, which always creates a container.
func flagsOK(op *Op) bool {
	switch op.Flags {
	case Persistent, Ephemeral, Sequential, EphemeralSequential, Container:
		return op.Kind != OpCreateTTL
	case PersistentTTL, SequentialTTL:
		return op.Kind == OpCreateTTL && op.TTLMillis > 0 && op.TTLMillis <= maxTTL
	}
	return false
}

func versionMatches(expected, actual int32) bool {
	return expected == AnyVersion || expected == actual
}

// exceedsByteLimit reports whether growing by the given number of bytes would exceed Limits.Bytes.
func (s *Store) exceedsByteLimit(growth int) bool {
	return s.content.bytes+int64(growth) > s.opt.Limits.Bytes
}

// create creates a znode. It checks for errors in the same order as ZooKeeper, so that a
// client gets the same code if several apply.
func (s *Store) create(c *caller, op *Op) OpResult {
	parentPath, _, hasSlash := splitPath(op.Path)
	if !flagsOK(op) || !hasSlash || hasNUL(op.Path) {
		return OpResult{Code: BadArguments}
	}
	acl := s.acceptACL(c, op.ACL)
	if acl == nil {
		return OpResult{Code: InvalidACL}
	}

	parent := s.find(parentPath)
	if parent == nil {
		return OpResult{Code: NoNode}
	}
	if !s.may(c, parent.ACL, PermCreate) {
		return OpResult{Code: NoAuth}
	}

	// The path is validated with its sequence number, because a prefix such as "/a/" is allowed.
	path := op.Path
	if op.Flags == Sequential || op.Flags == EphemeralSequential || op.Flags == SequentialTTL {
		path += fmt.Sprintf("%010d", parent.Created)
	}
	if model.CheckPath(path) != nil {
		return OpResult{Code: BadArguments}
	}

	_, name, _ := splitPath(path)
	switch {
	case path == "/" || parent.Child(name) != nil:
		return OpResult{Code: NodeExists}
	case parent.Owner != noSession:
		return OpResult{Code: NoChildrenEphemerals}
	case s.content.Len() >= s.opt.Limits.Nodes || s.exceedsByteLimit(len(path)+len(op.Data)+acl.Bytes):
		return OpResult{Code: QuotaExceeded}
	}

	n := s.newNode(op.Data, acl)
	ephemeral := op.Flags == Ephemeral || op.Flags == EphemeralSequential
	if ephemeral && op.Kind != OpCreateContainer {
		if c.session == noSession {
			return OpResult{Code: SessionExpired}
		}
		n.Owner = c.session
	}
	sweepable := op.Kind == OpCreateContainer || op.Kind == OpCreateTTL
	s.addNode(path, n, lifetime{sweepable: sweepable, ttlMillis: op.TTLMillis})
	return OpResult{Path: path, Stat: statOf(n)}
}

// newNode returns a node with the zxid and time of the current transaction.
func (s *Store) newNode(data []byte, acl *znodes.ACL) *znodes.Node {
	return &znodes.Node{
		Data: data, ACL: acl,
		Czxid: s.tx.zxid, Mzxid: s.tx.zxid, Pzxid: s.tx.zxid,
		Ctime: s.tx.millis, Mtime: s.tx.millis,
	}
}

// addNode adds a new node to the tree and records the change.
func (s *Store) addNode(path string, n *znodes.Node, life lifetime) {
	parent := s.content.addLeaf(path, n)
	parent.Created++
	parent.Pzxid = s.tx.zxid
	if life.sweepable {
		cow.Put(&s.content.sweepable, s.content.Gen(), path, life.ttlMillis)
	}

	s.tx.changes = append(s.tx.changes, change{
		kind: changeCreate, path: path, node: n, parent: parent,
		data: n.Data, acl: n.ACL, lifetime: life,
		after: s.hookValue(n),
	})
}

func (s *Store) delete(c *caller, op *Op) Code {
	parentPath, name, hasSlash := splitPath(op.Path)
	if !hasSlash || hasNUL(op.Path) || protected(op.Path) {
		return BadArguments
	}
	parent := s.find(parentPath)
	if parent == nil {
		return NoNode
	}
	if !s.may(c, parent.ACL, PermDelete) {
		return NoAuth
	}
	n := parent.Child(name)
	switch {
	case n == nil:
		return NoNode
	case !versionMatches(op.Version, n.Version):
		return BadVersion
	case n.Len() > 0:
		return NotEmpty
	}
	s.removeNode(op.Path)
	return OK
}

// removeNode removes a childless node and records the change.
func (s *Store) removeNode(path string) {
	n := s.find(path)
	ch := change{kind: changeDelete, path: path, node: n, before: s.hookValue(n)}
	ch.parent = s.content.removeLeaf(path, n)
	ch.parent.Pzxid = s.tx.zxid
	s.tx.changes = append(s.tx.changes, ch)
}

func (s *Store) setData(c *caller, op *Op) OpResult {
	if model.CheckPath(op.Path) != nil {
		return OpResult{Code: BadArguments}
	}
	n := s.find(op.Path)
	switch {
	case n == nil:
		return OpResult{Code: NoNode}
	case !s.may(c, n.ACL, PermWrite):
		return OpResult{Code: NoAuth}
	case !versionMatches(op.Version, n.Version):
		return OpResult{Code: BadVersion}
	case s.exceedsByteLimit(len(op.Data) - len(n.Data)):
		return OpResult{Code: QuotaExceeded}
	}
	return OpResult{Stat: statOf(s.writeData(op.Path, op.Data))}
}

// writeData stores new data in a node and records the change.
func (s *Store) writeData(path string, data []byte) *znodes.Node {
	n := s.content.Edit(path)
	before := s.hookValue(n)

	s.content.bytes += int64(len(data) - len(n.Data))
	n.Data = data
	n.Mzxid = s.tx.zxid
	n.Mtime = s.tx.millis
	n.Version++
	if n.Version == AnyVersion {
		n.Version = 0 // a version of -1 could only be matched by AnyVersion
	}

	s.tx.changes = append(s.tx.changes, change{
		kind: changeData, path: path, node: n, data: data,
		before: before, after: s.hookValue(n),
	})
	return n
}

func (s *Store) setACL(c *caller, op *Op) OpResult {
	if model.CheckPath(op.Path) != nil {
		return OpResult{Code: BadArguments}
	}
	acl := s.acceptACL(c, op.ACL)
	if acl == nil {
		return OpResult{Code: InvalidACL}
	}
	n := s.find(op.Path)
	switch {
	case n == nil:
		return OpResult{Code: NoNode}
	case !s.may(c, n.ACL, PermAdmin):
		return OpResult{Code: NoAuth}
	case !versionMatches(op.Version, n.AVersion):
		return OpResult{Code: BadVersion}
	case s.exceedsByteLimit(acl.Bytes - n.ACL.Bytes):
		return OpResult{Code: QuotaExceeded}
	}
	return OpResult{Stat: statOf(s.writeACL(op.Path, acl))}
}

// writeACL stores a new ACL in a node and records the change.
func (s *Store) writeACL(path string, acl *znodes.ACL) *znodes.Node {
	n := s.content.Edit(path)
	before := s.hookValue(n)

	s.content.bytes += int64(acl.Bytes - n.ACL.Bytes)
	n.ACL = acl
	n.AVersion++

	s.tx.changes = append(s.tx.changes, change{
		kind: changeACL, path: path, node: n, acl: acl,
		before: before, after: s.hookValue(n),
	})
	return n
}

func (s *Store) checkVersion(c *caller, op *Op) Code {
	if model.CheckPath(op.Path) != nil {
		return BadArguments
	}
	n := s.find(op.Path)
	switch {
	case n == nil:
		return NoNode
	case !s.may(c, n.ACL, PermRead):
		return NoAuth
	case !versionMatches(op.Version, n.Version):
		return BadVersion
	}
	return OK
}
