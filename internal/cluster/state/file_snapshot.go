package state

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// fileSession owns the ephemeral znodes of a tree file, which has no sessions.
const fileSession = 1

// A treeBuilder builds a snapshot from a tree file's znodes, which arrive one at a time in any
// order. The file's other fields may arrive after them.
type treeBuilder struct {
	whole      znodes.Tree
	defaultACL *znodes.ACL // a node without any list is a parent that the file has not named yet
	readErrors map[string]string
}

func newTreeBuilder() *treeBuilder {
	return &treeBuilder{whole: znodes.New(), defaultACL: &znodes.ACL{}, readErrors: map[string]string{}}
}

// add adds z to the tree, creating any missing parents with null data.
func (b *treeBuilder) add(z *Znode) error {
	n := b.whole.Make(z.Path)
	if n.ACL != nil {
		return fmt.Errorf("znode %q is in the file twice", z.Path)
	}
	n.Data, n.Version, n.Czxid, n.ACL = z.Data, z.Version, z.Czxid, b.defaultACL
	if z.ACL != nil {
		n.ACL = &znodes.ACL{Entries: permissions(z.ACL)}
	}
	if z.Ephemeral {
		n.Owner = fileSession
	}
	if z.Error != "" {
		n.Code, b.readErrors[z.Path] = model.CodeNoAuth, z.Error
	}
	return nil
}

// snapshot returns the finished snapshot, taking everything except the znodes from f.
func (b *treeBuilder) snapshot(f *File) *Snapshot {
	b.defaultACL.Entries = permissions(f.DefaultACL)
	s := SnapshotAt(b.whole, f.Chroot)
	inferred := s.Config.Inferred
	s.Config, s.defaultACL, s.readErrors = f.Config, b.defaultACL, b.readErrors
	s.Config.Inferred.Release, s.Brokers = inferred.Release, f.Brokers
	if f.Config.Inferred.Protocol == model.LatestIBP.String() && inferred.Protocol == model.IBP_3_2_IV0.String() {
		s.Config.Inferred.Protocol = inferred.Protocol // ProtocolName has no name for this guess
	}
	s.UnstablePaths = slices.Sorted(slices.Values(f.UnstablePaths))
	if f.Config.Pasted() { // kstate has chosen the formats of its znodes
		s.Config.Inferred.Release = model.Release{}
	}
	if told, known := f.Brokers.release(); known {
		s.Config.Inferred.Release = told
	}
	return s
}

// Snapshot converts f to a Snapshot. If a path occurs more than once, the first znode is used.
func (f *File) Snapshot() *Snapshot {
	b := newTreeBuilder()
	for i := range f.Znodes {
		_ = b.add(&f.Znodes[i])
	}
	return b.snapshot(f)
}

// File converts s to a File. Timestamps and session IDs are lost, because tree files don't store them.
func (s *Snapshot) File() *File {
	f := &File{Chroot: s.Chroot, Config: s.Config, Brokers: s.Brokers, DefaultACL: entries(s.defaultACL), Znodes: make([]Znode, 0, s.Znodes.Len())}
	f.UnstablePaths = s.UnstablePaths
	add := func(chroot string, t *znodes.Tree) {
		t.Walk("/", func(path string, n *znodes.Node) bool {
			z := Znode{Path: model.JoinChroot(chroot, path), Data: n.Data, Ephemeral: n.Owner != 0, Version: n.Version, Czxid: n.Czxid,
				Error: s.znode(chroot, path, n).Err}
			if n.ACL != s.defaultACL {
				z.ACL = entries(n.ACL)
			}
			f.Znodes = append(f.Znodes, z)
			return true
		})
	}
	add(s.Chroot, &s.Znodes)
	if s.Outside != nil {
		add("", s.Outside)
	}
	slices.SortFunc(f.Znodes, func(a, b Znode) int { return strings.Compare(a.Path, b.Path) })
	return f
}
