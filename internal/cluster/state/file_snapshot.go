package state

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// fileSession is the session ID given to a tree file's ephemeral znodes, since the file stores no sessions.
const fileSession = 1

// A treeBuilder builds a snapshot from a tree file's znodes, which arrive one at a time in any
// order. The file's other fields may arrive after them.
type treeBuilder struct {
	tree       znodes.Tree          // by full path, including the chroot
	readErrors map[string]readError // by full path

	// defaultACL is shared by the znodes that have no ACL of their own. Its entries are filled in at
	// the end, because the file may list them after the znodes.
	defaultACL *znodes.ACL
}

func newTreeBuilder() *treeBuilder {
	return &treeBuilder{tree: znodes.New(), readErrors: map[string]readError{}, defaultACL: &znodes.ACL{}}
}

// add adds z to the tree, creating any missing parents with null data.
func (b *treeBuilder) add(z *Znode) error {
	n := b.tree.Make(z.Path)

	// Every added znode gets an ACL, whereas a node that was created only as a parent has none.
	alreadyAdded := n.ACL != nil
	if alreadyAdded {
		return fmt.Errorf("znode %q is in the file twice", z.Path)
	}

	n.Data = z.Data
	n.Version = z.Version
	n.Czxid = z.Czxid
	n.Mzxid = z.Mzxid
	n.Pzxid = z.Pzxid
	n.ACL = b.defaultACL
	if z.ACL != nil {
		n.ACL = &znodes.ACL{Entries: toZnodePermissions(z.ACL)}
	}
	if z.Ephemeral {
		n.Owner = fileSession
	}
	if z.Error != "" {
		n.Code = model.CodeNoAuth // marks the node as unreadable; readErrors has the actual error
		b.readErrors[z.Path] = readError{text: z.Error, code: CodeOfStoredError(z.Error)}
	}
	return nil
}

// CodeOfStoredError returns the model.Znode.Code for the "error" of a znode in a tree file or a bundle.
// That is free text, and other tools that write tree files spell a permission error in their own ways.
func CodeOfStoredError(text string) model.Code {
	if strings.Contains(strings.ToUpper(text), model.CodeNoAuth.String()) {
		return model.CodeNoAuth
	}
	return model.CodeOK
}

// snapshot returns the finished snapshot, taking everything except the znodes from f.
func (b *treeBuilder) snapshot(f *File) *Snapshot {
	b.defaultACL.Entries = toZnodePermissions(f.DefaultACL)

	s := SnapshotAt(b.tree, f.Chroot)
	s.Config = f.completeConfig(s.Config.Inferred)
	s.Brokers = f.Brokers
	s.UnstablePaths = slices.Sorted(slices.Values(f.UnstablePaths))
	s.defaultACL = b.defaultACL
	s.readErrors = b.readErrors
	return s
}

// completeConfig returns f.Config with the estimates that a tree file doesn't store. The argument
// holds the estimates that were made from the formats of f's znodes.
func (f *File) completeConfig(fromZnodes Inferred) Config {
	c := f.Config

	// Config.ProtocolName stores a guess of 3.2 as the latest protocol, so restore that guess.
	if c.Inferred.Protocol == model.LatestIBP.String() && fromZnodes.Protocol == model.IBP_3_2_IV0.String() {
		c.Inferred.Protocol = fromZnodes.Protocol
	}

	reported, known := f.Brokers.releases()
	switch {
	case known:
		c.Inferred.Releases = reported
	case c.Pasted():
		// kstate made up the znodes of a paste, so their formats say nothing about the release.
		c.Inferred.Releases = model.ReleaseRange{}
	default:
		c.Inferred.Releases = fromZnodes.Releases
	}
	return c
}

// Snapshot converts f to a Snapshot. If a path occurs more than once, the first znode is used.
func (f *File) Snapshot() *Snapshot {
	b := newTreeBuilder()
	for i := range f.Znodes {
		_ = b.add(&f.Znodes[i]) // fails only for a duplicate
	}
	return b.snapshot(f)
}

// File converts s to a File. Timestamps and session IDs are lost, because tree files don't store them.
// So are the zxids of later changes, unless a warning about an unfinished deletion rests on them.
func (s *Snapshot) File() *File {
	f := &File{
		Chroot:        s.Chroot,
		Config:        s.Config,
		Brokers:       s.Brokers,
		UnstablePaths: s.UnstablePaths,
		DefaultACL:    toACLEntries(s.defaultACL),
		Znodes:        make([]Znode, 0, s.Znodes.Len()),
	}

	f.Znodes = s.appendFileZnodes(f.Znodes, s.Chroot, &s.Znodes)
	if s.suggestsUnfinishedDeletion() {
		s.addLaterZxids(f.Znodes)
	}
	if s.Outside != nil {
		f.Znodes = s.appendFileZnodes(f.Znodes, "", s.Outside)
	}
	slices.SortFunc(f.Znodes, func(a, b Znode) int { return strings.Compare(a.Path, b.Path) })
	return f
}

// addLaterZxids sets Mzxid and Pzxid in a list of the znodes below s's chroot.
func (s *Snapshot) addLaterZxids(list []Znode) {
	for i := range list {
		path, _ := znode.StripChroot(s.Chroot, list[i].Path)
		node := s.Znodes.Find(path)
		list[i].Mzxid = node.Mzxid
		list[i].Pzxid = node.Pzxid
	}
}

// appendFileZnodes appends the znodes of t, whose paths are relative to chroot, to list.
func (s *Snapshot) appendFileZnodes(list []Znode, chroot string, t *znodes.Tree) []Znode {
	t.Walk("/", func(path string, n *znodes.Node) bool {
		z := Znode{
			Path:      znode.JoinChroot(chroot, path),
			Data:      n.Data,
			Ephemeral: n.Owner != 0,
			Version:   n.Version,
			Czxid:     n.Czxid,
			Error:     s.znode(chroot, path, n).Err,
		}
		if n.ACL != s.defaultACL {
			z.ACL = toACLEntries(n.ACL)
		}
		list = append(list, z)
		return true
	})
	return list
}
