package datadir

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"maps"
	"math"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// digestVersion is the only version of ZooKeeper's digest that there has been.
const digestVersion = 2

// A State is the znode tree immediately after a transaction. Its nodes use ZooKeeper's on-disk
// representation. In particular, Node.Created is the stored cversion, and Node.Owner isn't always a
// session ID because it also marks container and TTL znodes (see Session).
type State struct {
	Tree znodes.Tree
	Zxid int64
	Time int64 // ms since 1970, of the last transaction that was applied; 0 if there was none

	owned        map[int64]map[string]bool // ephemeral znodes of each session
	digest       uint64                    // ZooKeeper's digest of the tree
	acls         map[string]*znodes.ACL    // access control lists by their text
	containsUpTo int64                     // when the snapshot had been written; -1 if not known

	// partial says that the tree lacks what was there before. Znodes are then added when a
	// transaction shows that they exist.
	partial bool
}

var openACL = &znodes.ACL{Entries: []znodes.Permission{{Perms: 31, Scheme: "world", ID: "anyone"}}, Open: true}

func newState() *State {
	return &State{Tree: znodes.New(), owned: map[int64]map[string]bool{}, acls: map[string]*znodes.ACL{}, containsUpTo: -1}
}

// emptyState is the tree of a new ZooKeeper. What its releases create below /zookeeper
// differs, and no transaction says it.
func emptyState() *State {
	s := newState()
	for _, path := range []string{"", "/zookeeper", "/zookeeper/quota"} {
		s.addFromSnapshot(path, &znodes.Node{ACL: openACL, Data: []byte{}})
	}
	return s
}

// Session returns the ID of the session that owns n, or 0 if n isn't ephemeral. Use it instead of n.Owner,
// which ZooKeeper also uses to mark containers (only the top bit set) and TTL znodes (top byte 0xff).
func Session(n *znodes.Node) int64 {
	if n.Owner == math.MinInt64 || uint64(n.Owner)>>56 == 0xff {
		return 0
	}
	return n.Owner
}

// internACL returns one list for all equal ones.
func (s *State) internACL(list []znodes.Permission) *znodes.ACL {
	if slices.Equal(list, openACL.Entries) {
		return openACL
	}
	key := fmt.Sprint(list)
	if s.acls[key] == nil {
		s.acls[key] = &znodes.ACL{Entries: list}
	}
	return s.acls[key]
}

// addFromSnapshot adds a znode of a snapshot. The root's path is empty there.
func (s *State) addFromSnapshot(path string, n *znodes.Node) error {
	if path == "" {
		root := s.Tree.Edit("/")
		root.Data, root.ACL, root.Czxid, root.Mzxid, root.Pzxid = n.Data, n.ACL, n.Czxid, n.Mzxid, n.Pzxid
		root.Ctime, root.Mtime, root.Owner = n.Ctime, n.Mtime, n.Owner
		root.Version, root.AVersion, root.Created = n.Version, n.AVersion, n.Created
		s.digest += digestOf("/", root)
		return nil
	}
	if path[0] != '/' || s.Tree.Find(path) != nil || s.Tree.Add(path, n) == nil {
		return fmt.Errorf("znode %q has no parent, or is there twice", path)
	}
	s.digest += digestOf(path, n)
	s.indexEphemeral(path, n)
	return nil
}

func (s *State) indexEphemeral(path string, n *znodes.Node) {
	if id := Session(n); id != 0 {
		if s.owned[id] == nil {
			s.owned[id] = map[string]bool{}
		}
		s.owned[id][path] = true
	}
}

// Owned returns the sorted paths of a session's ephemeral znodes.
func (s *State) Owned(session int64) []string {
	return slices.Sorted(maps.Keys(s.owned[session]))
}

// digestOf is a znode's part of the digest. Below /zookeeper/, nothing counts.
// ZooKeeper: DigestCalculator.
func digestOf(path string, n *znodes.Node) uint64 {
	if strings.HasPrefix(path, "/zookeeper/") {
		return 0
	}
	if path == "/" {
		path = ""
	}
	b := make([]byte, 0, 64)
	for _, v := range []int64{n.Czxid, n.Mzxid, n.Pzxid, n.Ctime, n.Mtime} {
		b = binary.BigEndian.AppendUint64(b, uint64(v))
	}
	for _, v := range []int32{n.Version, n.Created, n.AVersion} {
		b = binary.BigEndian.AppendUint32(b, uint32(v))
	}
	b = binary.BigEndian.AppendUint64(b, uint64(n.Owner))
	sum := crc32.Update(0, crc32.IEEETable, []byte(path))
	return uint64(crc32.Update(crc32.Update(sum, crc32.IEEETable, n.Data), crc32.IEEETable, b))
}

// edit changes a znode, if it is there.
func (s *State) edit(path string, change func(*znodes.Node)) {
	if n := s.Tree.Edit(path); n != nil {
		s.digest -= digestOf(path, n)
		change(n)
		s.digest += digestOf(path, n)
	}
}

// apply applies a transaction. The tree may already have some of its changes, because a
// snapshot can hold later ones: what doesn't fit is ignored, as ZooKeeper does.
// ZooKeeper: DataTree.processTxn.
func (s *State) apply(t *Txn) {
	s.Zxid, s.Time = t.Zxid, t.Time
	if t.Failed {
		return
	}
	if t.Type == CloseSession {
		for _, path := range slices.Concat(t.Ephemeral, s.Owned(t.Session)) {
			s.remove(t, path)
		}
		delete(s.owned, t.Session)
	}
	for i := range t.Ops {
		s.applyOp(t, &t.Ops[i])
	}
}

func (s *State) applyOp(t *Txn, op *Op) {
	if parent := model.ParentPath(op.Path); s.partial && parent != "" {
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
		s.edit(op.Path, func(n *znodes.Node) { n.Data, n.Version, n.Mzxid, n.Mtime = op.Data, op.Version, t.Zxid, t.Time })
	case SetACL:
		s.edit(op.Path, func(n *znodes.Node) { n.ACL, n.AVersion = s.internACL(op.ACL), op.Version })
	}
}

func (s *State) create(t *Txn, op *Op) {
	parent := model.ParentPath(op.Path)
	if parent == "" || s.Tree.Find(parent) == nil {
		return
	}
	if s.Tree.Find(op.Path) == nil {
		n := &znodes.Node{Data: op.Data, ACL: s.internACL(op.ACL), Czxid: t.Zxid, Mzxid: t.Zxid, Pzxid: t.Zxid, Ctime: t.Time, Mtime: t.Time}
		switch {
		case op.Ephemeral:
			n.Owner = t.Session
		case op.Type == CreateContainer:
			n.Owner = math.MinInt64
		case op.Type == CreateTTL:
			n.Owner = -1<<56 | op.TTL
		}
		s.Tree.Add(op.Path, n)
		s.digest += digestOf(op.Path, n)
		s.indexEphemeral(op.Path, n)
	} else if op.Type != Create {
		return
	}
	s.edit(parent, func(n *znodes.Node) {
		created := op.Version
		if created == -1 {
			created = n.Created + 1
		}
		if created > n.Created {
			n.Created, n.Pzxid = created, t.Zxid
		}
	})
}

// remove removes a znode. If a snapshot was written while that happened, it may lack the znode, but
// have its parent as it was before: so the parent is always brought up to date.
func (s *State) remove(t *Txn, path string) {
	if path == "/" {
		return
	}
	s.Tree.Walk(path, func(path string, n *znodes.Node) bool { // only a damaged log deletes more than one
		s.digest -= digestOf(path, n)
		delete(s.owned[Session(n)], path)
		return true
	})
	s.Tree.Remove(path)
	s.edit(model.ParentPath(path), func(n *znodes.Node) { n.Pzxid = max(n.Pzxid, t.Zxid) })
}

// latestZxidUpTo is the last transaction up to a limit that left a trace in the tree, or 0.
func (s *State) latestZxidUpTo(limit int64) int64 {
	var last int64
	s.Tree.Walk("/", func(_ string, n *znodes.Node) bool {
		for _, zxid := range []int64{n.Czxid, n.Mzxid, n.Pzxid} {
			if zxid <= limit {
				last = max(last, zxid)
			}
		}
		return true
	})
	return last
}
