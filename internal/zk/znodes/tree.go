package znodes

import (
	"iter"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// A Node is a single znode. It doesn't store its own name, and is kept small because a tree can
// have 400,000 nodes.
type Node struct {
	Data                []byte
	ACL                 *ACL // nil if it is unknown
	Czxid, Mzxid, Pzxid int64
	Ctime, Mtime        int64 // milliseconds since 1970
	Owner               int64 // the session of an ephemeral znode, or 0
	Version, AVersion   int32
	Created             int32      // number of children ever created, which is the next sequence number
	Code                model.Code // why it can't be read, or CodeOK

	children *children
	gen      uint64 // the generation in which this copy was made; see Tree
}

// An ACL is a znode's access control list. Znodes with identical lists share one ACL.
type ACL struct {
	Entries []Permission
	Open    bool // everybody may do everything
	Bytes   int  // what it adds to the size of each znode; 0 if Open
}

// A Permission is one entry in an access control list.
type Permission struct {
	Perms  int32
	Scheme string
	ID     string
}

// Len returns the number of n's children.
func (n *Node) Len() int { return n.children.len() }

// Child returns the child with the given name, or nil if there is none.
func (n *Node) Child(name string) *Node { return n.children.get(name) }

// Names returns the names of n's children in sorted order.
func (n *Node) Names() []string { return n.children.names() }

// Children returns an iterator over n's children, sorted by name.
func (n *Node) Children() iter.Seq2[string, *Node] { return n.children.all() }

// A Tree is a copy-on-write tree of znodes. It must be copied only with Fork.
//
// Fork starts a new generation in both the original and the copy. A node from an earlier generation
// may be shared, so a tree copies it, along with its ancestors, before changing it. A node of the
// tree's current generation is changed in place.
type Tree struct {
	root   *Node
	gen    uint64
	size   int   // number of nodes
	copied int64 // see Copied
}

// Estimates for Tree.Copied.
const (
	nodeBytes = 160 // a Node without its data

	// smallDataBytes is how much of a node's data counts when the node is copied. Larger data
	// mostly belongs to a parent and stays shared, so the rest counts only when Apply replaces it.
	smallDataBytes = 128
)

// New returns a tree that contains only the root node.
func New() Tree { return Tree{root: &Node{}, size: 1} }

// Fork returns an independent copy of the tree in constant time.
func (t *Tree) Fork() Tree {
	t.gen++
	return *t
}

// Subtree returns a fork of the subtree rooted at path, or an empty tree if path doesn't exist.
func (t *Tree) Subtree(path string) Tree {
	n := t.Find(path)
	if n == nil {
		return New()
	}
	sub := t.Fork()
	sub.root = n
	sub.size = 1 + n.Below()
	return sub
}

// Gen returns the tree's copy-on-write generation. It can be used to write to a cow.Map that is
// forked together with the tree.
func (t *Tree) Gen() uint64 { return t.gen }

// Copied returns roughly how many bytes have been copied or replaced by changes to the tree. It
// implements history.Znodes.
func (t *Tree) Copied() int64 { return t.copied }

// Len returns the number of znodes in the tree, including the root.
func (t *Tree) Len() int { return t.size }

// Find returns the node at path, or nil if there is none. The path isn't normalized, so "" and
// "/a/" match nothing.
func (t *Tree) Find(path string) *Node {
	if path == "/" {
		return t.root
	}
	if path == "" || path[0] != '/' {
		return nil
	}

	n := t.root
	for name := range strings.SplitSeq(path[1:], "/") {
		n = n.Child(name)
		if n == nil {
			return nil
		}
	}
	return n
}

// Edit returns the node at path for modification, copying it first if it is shared with a fork. It
// returns nil if there is no such node.
func (t *Tree) Edit(path string) *Node { return t.editPath(path, stopIfMissing) }

// Make is like Edit but creates the node and any missing ancestors.
func (t *Tree) Make(path string) *Node { return t.editPath(path, createIfMissing) }

// A missingPolicy says what editPath does about a node that doesn't exist.
type missingPolicy uint8

const (
	stopIfMissing missingPolicy = iota
	createIfMissing
)

// editPath unshares each node from the root down to path, and returns the last one.
func (t *Tree) editPath(path string, policy missingPolicy) *Node {
	if path == "" || path[0] != '/' {
		return nil
	}
	t.root = t.unshare(t.root)
	if path == "/" {
		return t.root
	}

	n := t.root
	for name := range strings.SplitSeq(path[1:], "/") {
		child := n.Child(name)
		switch {
		case child == nil && policy == stopIfMissing:
			return nil
		case child == nil:
			child = &Node{gen: t.gen}
			t.size++
			t.setChild(n, name, child)
		case child.gen != t.gen:
			child = t.unshare(child)
			t.setChild(n, name, child)
		}
		n = child
	}
	return n
}

// setChild adds or replaces a child of parent, which must not be shared.
func (t *Tree) setChild(parent *Node, name string, child *Node) {
	t.copied += parent.children.cost(t.gen, name)
	parent.children = parent.children.with(t.gen, name, child)
}

// unshare returns n if no fork can share it, and otherwise a copy of it.
func (t *Tree) unshare(n *Node) *Node {
	if n.gen == t.gen {
		return n
	}
	t.copied += nodeBytes + int64(min(len(n.Data), smallDataBytes))
	clone := *n
	clone.gen = t.gen
	clone.children = n.children.fork()
	return &clone
}

// Add inserts n at path as a leaf and returns its parent, which the caller may modify. If the
// parent doesn't exist, Add adds nothing and returns nil.
func (t *Tree) Add(path string, n *Node) (parent *Node) {
	parent = t.Edit(znode.ParentPath(path))
	if parent == nil {
		return nil
	}

	n.gen = t.gen
	n.children = nil
	before := parent.Len()
	t.setChild(parent, znode.ChildName(path), n)
	t.size += parent.Len() - before // 0 if n has replaced a node
	return parent
}

// Remove deletes the node at path and its descendants, and returns its parent, which the caller may
// modify. It does nothing and returns nil if path is the root or doesn't exist.
func (t *Tree) Remove(path string) (parent *Node) {
	n := t.Find(path)
	if n == nil || n == t.root {
		return nil
	}

	parent = t.Edit(znode.ParentPath(path))
	name := znode.ChildName(path)
	t.copied += nodeBytes + int64(len(n.Data)) + parent.children.cost(t.gen, name)
	parent.children = parent.children.without(t.gen, name)
	t.size -= 1 + n.Below()
	return parent
}

// Below returns the number of n's descendants.
func (n *Node) Below() int {
	total := n.Len()
	for _, child := range n.Children() {
		total += child.Below()
	}
	return total
}

// Walk calls visit for the node at path and each of its descendants, stopping if visit returns
// false. Parents are visited before their children, and siblings in name order.
func (t *Tree) Walk(path string, visit func(path string, n *Node) bool) {
	if n := t.Find(path); n != nil {
		walk(path, n, visit)
	}
}

func walk(path string, n *Node, visit func(path string, n *Node) bool) bool {
	if !visit(path, n) {
		return false
	}
	for name, child := range n.Children() {
		if !walk(znode.ChildPath(path, name), child, visit) {
			return false
		}
	}
	return true
}

// HasChildren reports whether the znode at path exists and has children.
func (t *Tree) HasChildren(path string) bool {
	n := t.Find(path)
	return n != nil && n.Len() > 0
}
