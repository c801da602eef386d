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
)

// digestVersion is the only version of ZooKeeper's digest that there has been.
const digestVersion = 2

// ZooKeeper marks containers and TTL znodes with special values in the owner field.
const (
	containerOwner = math.MinInt64 // only the top bit is set
	ttlOwnerMark   = -1 << 56      // the top byte is 0xff, and the lower bytes hold the TTL
)

// A State is the znode tree immediately after a transaction. Its nodes use ZooKeeper's on-disk
// representation. In particular, Node.Created is the stored cversion, and Node.Owner isn't always a
// session ID because it also marks container and TTL znodes (see Session).
type State struct {
	Tree znodes.Tree
	Zxid int64
	Time int64 // ms since 1970, of the last transaction that was applied; 0 if there was none

	// Unregistered holds the time at which each broker's registration was last removed, by its full
	// path. It covers only the transactions that were applied, not those before the snapshot.
	Unregistered map[string]int64

	ephemerals map[int64]map[string]bool // the set of each session's ephemeral znodes
	acls       map[string]*znodes.ACL    // the lists that znodes share, by their text

	// digest is ZooKeeper's digest of the tree, the sum of digestOf over all znodes. Each change
	// subtracts a znode's old value and adds its new one.
	digest uint64

	// containsUpTo is the last transaction whose changes may be in the tree, or noZxid if that is
	// unknown. It can exceed Zxid, because the tree kept changing while its snapshot was written.
	containsUpTo int64

	// partial is set if the tree lacks the znodes from before the first transaction or before a gap.
	// They are then added when a transaction shows that they exist.
	partial bool
}

// allPermissions combines read, write, create, delete and admin.
const allPermissions = 31

var openACL = &znodes.ACL{Entries: []znodes.Permission{{Perms: allPermissions, Scheme: "world", ID: "anyone"}}, Open: true}

func newState() *State {
	return &State{
		Tree:         znodes.New(),
		Unregistered: map[string]int64{},
		ephemerals:   map[int64]map[string]bool{},
		acls:         map[string]*znodes.ACL{},
		containsUpTo: noZxid,
	}
}

// freshServerState returns the tree of a new ZooKeeper. The znodes below /zookeeper differ between
// releases, and no transaction records them.
func freshServerState() *State {
	s := newState()
	for _, path := range []string{"", "/zookeeper", "/zookeeper/quota"} {
		s.addFromSnapshot(path, &znodes.Node{ACL: openACL, Data: []byte{}})
	}
	return s
}

// Session returns the ID of the session that owns n, or 0 if n isn't ephemeral. Use it instead of n.Owner,
// which ZooKeeper also uses to mark containers and TTL znodes.
func Session(n *znodes.Node) int64 {
	if n.Owner == containerOwner || n.Owner&ttlOwnerMark == ttlOwnerMark {
		return 0
	}
	return n.Owner
}

// internACL returns the stored form of a list, which znodes with equal lists share.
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

// addFromSnapshot adds a znode to the tree. As in a snapshot, the root's path is empty.
func (s *State) addFromSnapshot(path string, n *znodes.Node) error {
	if path == "" {
		s.setRoot(n)
		return nil
	}

	added := false
	if path[0] == '/' && s.Tree.Find(path) == nil {
		added = s.Tree.Add(path, n) != nil
	}
	if !added {
		return fmt.Errorf("znode %q has no parent, or is there twice", path)
	}
	s.digest += digestOf(path, n)
	s.indexEphemeral(path, n)
	return nil
}

// setRoot copies n's fields to the root, which a Tree always has and can't replace.
func (s *State) setRoot(n *znodes.Node) {
	root := s.Tree.Edit("/")
	root.Data = n.Data
	root.ACL = n.ACL
	root.Czxid = n.Czxid
	root.Mzxid = n.Mzxid
	root.Pzxid = n.Pzxid
	root.Ctime = n.Ctime
	root.Mtime = n.Mtime
	root.Owner = n.Owner
	root.Version = n.Version
	root.AVersion = n.AVersion
	root.Created = n.Created
	s.digest += digestOf("/", root)
}

func (s *State) indexEphemeral(path string, n *znodes.Node) {
	if id := Session(n); id != 0 {
		if s.ephemerals[id] == nil {
			s.ephemerals[id] = map[string]bool{}
		}
		s.ephemerals[id][path] = true
	}
}

// Owned returns the sorted paths of a session's ephemeral znodes.
func (s *State) Owned(session int64) []string {
	return slices.Sorted(maps.Keys(s.ephemerals[session]))
}

// digestOf returns a znode's part of the digest, which is the CRC-32 of its path, data and stat.
// Znodes below /zookeeper/ don't count.
// ZooKeeper: DigestCalculator.
func digestOf(path string, n *znodes.Node) uint64 {
	if strings.HasPrefix(path, "/zookeeper/") {
		return 0
	}
	if path == "/" {
		path = ""
	}

	stat := make([]byte, 0, 64)
	for _, v := range []int64{n.Czxid, n.Mzxid, n.Pzxid, n.Ctime, n.Mtime} {
		stat = binary.BigEndian.AppendUint64(stat, uint64(v))
	}
	for _, v := range []int32{n.Version, n.Created, n.AVersion} {
		stat = binary.BigEndian.AppendUint32(stat, uint32(v))
	}
	stat = binary.BigEndian.AppendUint64(stat, uint64(n.Owner))

	sum := crc32.Update(0, crc32.IEEETable, []byte(path))
	sum = crc32.Update(sum, crc32.IEEETable, n.Data)
	sum = crc32.Update(sum, crc32.IEEETable, stat)
	return uint64(sum)
}

// latestZxidUpTo returns the highest zxid in the tree's stats that doesn't exceed limit, or 0.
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
