package server

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// Load adds znodes with the given versions and owners in a single transaction, without triggering
// watches. It is meant for loading a tree file before any client connects.
//
// Missing parents are created with null data. If an ephemeral znode's session doesn't exist, Load
// creates it, and it lasts until CloseSession or Expire is called. Later transactions get zxids
// higher than every given Czxid. An invalid or duplicate path causes an error, after which the
// store is partly loaded and must not be used.
func (s *Store) Load(znodes []Znode) error {
	return s.LoadCounting(znodes, func(int) error { return nil })
}

// LoadCounting is like Load but reports progress. Before each znode, it calls count with the number
// loaded so far, while holding the store's lock. If count returns an error, loading stops and the
// store must not be used.
func (s *Store) LoadCounting(znodes []Znode, count func(done int) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begin()

	seen := make(map[string]struct{}, len(znodes))
	highestZxid := s.zxid
	for i := range znodes {
		if err := count(i); err != nil {
			return err
		}

		z := &znodes[i]
		if model.CheckPath(z.Path) != nil {
			return fmt.Errorf("load znode %q: not a valid path", z.Path)
		}
		if _, duplicate := seen[z.Path]; duplicate {
			return fmt.Errorf("load znode %s: given twice", z.Path)
		}
		seen[z.Path] = struct{}{}

		if err := s.loadOne(z); err != nil {
			return err
		}
		highestZxid = max(highestZxid, z.Czxid)
	}

	s.zxid = highestZxid
	return s.logLoad(znodes)
}

// loadOne adds z to the tree. It overwrites a znode that already exists, such as a built-in one or
// the parent of a znode that was loaded earlier.
func (s *Store) loadOne(z *Znode) error {
	acl := s.acceptACL(inProcess, z.ACL)
	if acl == nil {
		return fmt.Errorf("load znode %s: its ACL is empty or malformed", z.Path)
	}
	if s.find(z.Path) == nil {
		s.loadPath(z.Path, z.Czxid)
	}

	n := s.content.Edit(z.Path)
	s.content.unindexEphemeral(z.Path, n.Owner)
	s.content.indexEphemeral(z.Path, z.Owner)
	s.content.bytes += int64(len(z.Data) - len(n.Data) + acl.Bytes - n.ACL.Bytes)

	n.Data = z.Data
	n.ACL = acl
	n.Version = z.Version
	n.Owner = z.Owner
	if z.Czxid != 0 {
		n.Czxid = z.Czxid
		n.Mzxid = z.Czxid
		n.Pzxid = max(n.Pzxid, z.Czxid)
	}

	if z.Owner != noSession && s.sessions[z.Owner] == nil {
		s.sessions[z.Owner] = &session{id: z.Owner}
		s.lastSession = max(s.lastSession, z.Owner)
	}
	return nil
}

// loadPath creates the znode and its missing parents, with null data. A czxid of 0 stands for the
// zxid of the load.
func (s *Store) loadPath(path string, czxid int64) {
	parentPath, name, _ := splitPath(path)
	if s.find(parentPath) == nil {
		s.loadPath(parentPath, czxid)
	}

	if czxid == 0 {
		czxid = s.zxid
	}
	millis := s.lastTxnAt.UnixMilli()
	parent := s.content.addLeaf(path, &znodes.Node{
		ACL:   s.internACL(OpenACL),
		Czxid: czxid, Mzxid: czxid, Pzxid: czxid,
		Ctime: millis, Mtime: millis,
	})
	parent.Pzxid = max(parent.Pzxid, czxid)

	// If the name ends in a sequence number, the parent must continue counting above it.
	parent.Created++
	if number, ok := sequenceOf(name); ok && number >= parent.Created {
		parent.Created = number + 1
	}
}

// sequenceOf returns the number at the end of a sequential znode's name, such as 12 for
// "isr_change_0000000012".
func sequenceOf(name string) (int32, bool) {
	const sequenceDigits = 10
	if len(name) < sequenceDigits {
		return 0, false
	}
	digits := name[len(name)-sequenceDigits:]
	for i := range digits {
		if digits[i] < '0' || digits[i] > '9' {
			return 0, false
		}
	}
	n, err := strconv.ParseInt(digits, 10, 32)
	return int32(n), err == nil
}

// NewStoreOf returns a store that holds a fork of t. It assigns all ephemeral znodes to a new
// session and returns that session's ID. Only the few znodes that need adjusting are copied, and
// the caller must not modify t afterwards.
//
// The store is for in-process use only, because the znodes keep their original ACLs, which may be unknown.
func NewStoreOf(t znodes.Tree, o Options) (s *Store, owner int64) {
	s = NewStore(o)
	owner, _ = s.CreateSession(time.Hour)
	s.content = content{Tree: t.Fork()}
	s.zxid++
	loadZxid := s.zxid

	t.Walk("/", func(path string, n *znodes.Node) bool {
		s.zxid = max(s.zxid, n.Czxid, n.Mzxid)
		s.content.bytes += quotaBytes(path, n)

		if n.Owner != noSession {
			ephemeral := s.content.Edit(path)
			ephemeral.Owner = owner
			ephemeral.Czxid = cmp.Or(n.Czxid, loadZxid) // a broker's epoch is its czxid, and is never 0
			s.content.indexEphemeral(path, owner)
		}
		if number, ok := sequenceOf(znode.ChildName(path)); ok {
			parent := s.content.Edit(znode.ParentPath(path))
			parent.Created = max(parent.Created, number+1)
		}
		return true
	})
	return s, owner
}
