package znodes

import (
	"iter"
	"strings"

	"kstate/model"
)

// A Node is a single znode. It doesn't store its own name, and is kept small because a tree can
// have 400,000 nodes.
type Node struct {
	Data                []byte
	ACL                 *ACL // nil if it is not known
	Czxid, Mzxid, Pzxid int64
	Ctime, Mtime        int64 // milliseconds since 1970
	Owner               int64 // the session of an ephemeral znode, or 0
	Version, AVersion   int32
	Created             int32      // number of children ever created: the next sequence number
	Code                model.Code // why it can't be read, or CodeOK

	children *children
	gen      uint64 // the generation in which this copy was made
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
type Tree struct {
	root   *Node
	gen    uint64
	size   int
	copied int64 // see Copied
}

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
	sub.root, sub.size = n, 1+n.Below()
	return sub
}

// Gen returns the tree's copy-on-write generation. It can be used to write to a cow.Map that is
// forked together with the tree.
func (t *Tree) Gen() uint64 { return t.gen }

// Copied returns roughly how many bytes have been copied or replaced by changes to the tree. It
// implements model.Znodes.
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
	n, rest := t.root, path[1:]
	for {
		name, more, found := strings.Cut(rest, "/")
		if n = n.Child(name); n == nil || !found {
			return n
		}
		rest = more
	}
}

// Edit returns the node at path for modification, copying it first if it is shared with a fork. It
// returns nil if there is no such node.
func (t *Tree) Edit(path string) *Node { return t.editPath(path, false) }

// editPath makes the way to a node the tree's own, and with create adds what is missing.
func (t *Tree) editPath(path string, create bool) *Node {
	if path == "" || path[0] != '/' {
		return nil
	}
	t.root = t.unshare(t.root)
	if path == "/" {
		return t.root
	}
	n, rest := t.root, path[1:]
	for {
		name, more, found := strings.Cut(rest, "/")
		child := n.Child(name)
		if child == nil && !create {
			return nil
		}
		if child == nil || child.gen != t.gen {
			if child == nil {
				child = &Node{gen: t.gen}
				t.size++
			}
			child = t.unshare(child)
			t.copied += n.children.cost(t.gen, name)
			n.children = n.children.with(t.gen, name, child)
		}
		if !found {
			return child
		}
		n, rest = child, more
	}
}

// unshare returns a node that no fork shares: itself or a copy.
func (t *Tree) unshare(n *Node) *Node {
	if n.gen == t.gen {
		return n
	}
	t.copied += 160 + int64(min(len(n.Data), 128)) // large data is mostly that of a parent, which stays shared
	c := *n
	c.gen, c.children = t.gen, n.children.fork()
	return &c
}

// Add inserts n at path as a leaf and returns its parent, which the caller may modify. If the
// parent doesn't exist, Add adds nothing and returns nil.
func (t *Tree) Add(path string, n *Node) (parent *Node) {
	parent = t.Edit(model.ParentPath(path))
	if parent == nil {
		return nil
	}
	n.gen, n.children = t.gen, nil
	before := parent.Len()
	t.copied += parent.children.cost(t.gen, model.ChildName(path))
	parent.children = parent.children.with(t.gen, model.ChildName(path), n)
	t.size += parent.Len() - before
	return parent
}

// Make is like Edit but creates the node and any missing ancestors.
func (t *Tree) Make(path string) *Node {
	return t.editPath(path, true)
}

// Remove deletes the node at path and its descendants, and returns its parent, which the caller may
// modify. It does nothing and returns nil if path is the root or doesn't exist.
func (t *Tree) Remove(path string) (parent *Node) {
	n := t.Find(path)
	if n == nil || n == t.root {
		return nil
	}
	parent = t.Edit(model.ParentPath(path))
	t.copied += 160 + int64(len(n.Data)) + parent.children.cost(t.gen, model.ChildName(path))
	parent.children = parent.children.without(t.gen, model.ChildName(path))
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
		if !walk(model.ChildPath(path, name), child, visit) {
			return false
		}
	}
	return true
}

// HasChildren reports whether the znode at path exists and has children.
func (t *Tree) HasChildren(path string) bool {
	n := t.Find(path)
	if n == nil {
		return false
	}
	for range n.Children() {
		return true
	}
	return false
}
