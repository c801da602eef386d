package znodes

import (
	"iter"
	"strings"

	"kstate/model"
)

// Node is one znode. It does not know its name. A tree can have 400,000 nodes, so they are
// small.
type Node struct {
	Data                []byte
	ACL                 *ACL // nil if it is not known
	Czxid, Mzxid, Pzxid int64
	Ctime, Mtime        int64 // milliseconds since 1970
	Owner               int64 // the session of an ephemeral znode, or 0
	Version, AVersion   int32
	Created             int32      // number of children ever created: the next sequence number
	Code                model.Code // why it can't be read, or CodeOK

	kids *children
	gen  uint64 // the generation in which this copy was made
}

// ACL is an access control list. Znodes with equal lists share one.
type ACL struct {
	Entries []Permission
	Open    bool // everybody may do everything
	Bytes   int  // what it adds to the size of each znode; 0 if Open
}

// Permission is one entry of an access control list.
type Permission struct {
	Perms  int32
	Scheme string
	ID     string
}

// Len is the number of children.
func (n *Node) Len() int { return n.kids.len() }

// Child returns the child of that name, or nil.
func (n *Node) Child(name string) *Node { return n.kids.get(name) }

// Names lists the children in order.
func (n *Node) Names() []string { return n.kids.names() }

// Children yields the children in order of their names.
func (n *Node) Children() iter.Seq2[string, *Node] { return n.kids.all() }

// Tree is a tree of znodes. Copy it only with Fork.
type Tree struct {
	root   *Node
	gen    uint64
	n      int
	copied int64 // see Copied
}

// New returns a tree that consists of its root.
func New() Tree { return Tree{root: &Node{}, n: 1} }

// Fork returns an independent copy.
func (t *Tree) Fork() Tree {
	t.gen++
	return *t
}

// Subtree returns a fork whose root is the node at path. It is empty if there is no such node.
func (t *Tree) Subtree(path string) Tree {
	n := t.Find(path)
	if n == nil {
		return New()
	}
	sub := t.Fork()
	sub.root, sub.n = n, 1+n.Below()
	return sub
}

// Gen is the generation of the tree. Maps of internal/util/cow that are forked together with the
// tree can be written with it.
func (t *Tree) Gen() uint64 { return t.gen }

// Copied implements model.Znodes.
func (t *Tree) Copied() int64 { return t.copied }

// Len is the number of znodes, including the root.
func (t *Tree) Len() int { return t.n }

// Find returns the node at path, or nil if there is none. It does not clean up paths: it
// finds nothing at "" or "/a/".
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

// Edit returns the node at path so that it can be changed, or nil if there is none.
func (t *Tree) Edit(path string) *Node { return t.reach(path, false) }

// reach makes the way to a node the tree's own, and with create adds what is missing.
func (t *Tree) reach(path string, create bool) *Node {
	if path == "" || path[0] != '/' {
		return nil
	}
	t.root = t.own(t.root)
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
				t.n++
			}
			child = t.own(child)
			t.copied += n.kids.cost(t.gen, name)
			n.kids = n.kids.with(t.gen, name, child)
		}
		if !found {
			return child
		}
		n, rest = child, more
	}
}

// own returns a node that no fork shares: itself or a copy.
func (t *Tree) own(n *Node) *Node {
	if n.gen == t.gen {
		return n
	}
	t.copied += 160 + int64(min(len(n.Data), 128)) // large data is mostly that of a parent, which stays shared
	c := *n
	c.gen, c.kids = t.gen, n.kids.fork()
	return &c
}

// Add adds a node without children. It returns its parent so that it can be changed, or nil
// if there is no parent: then nothing was added.
func (t *Tree) Add(path string, n *Node) (parent *Node) {
	parent = t.Edit(model.ParentPath(path))
	if parent == nil {
		return nil
	}
	n.gen, n.kids = t.gen, nil
	before := parent.Len()
	t.copied += parent.kids.cost(t.gen, model.ChildName(path))
	parent.kids = parent.kids.with(t.gen, model.ChildName(path), n)
	t.n += parent.Len() - before
	return parent
}

// Make returns the node at path so that it can be changed. It adds the node and its parents
// if they are missing.
func (t *Tree) Make(path string) *Node {
	return t.reach(path, true)
}

// Remove removes a node with everything below it. It returns its parent so that it can be
// changed, or nil if there was no such node. The root stays.
func (t *Tree) Remove(path string) (parent *Node) {
	n := t.Find(path)
	if n == nil || n == t.root {
		return nil
	}
	parent = t.Edit(model.ParentPath(path))
	t.copied += 160 + int64(len(n.Data)) + parent.kids.cost(t.gen, model.ChildName(path))
	parent.kids = parent.kids.without(t.gen, model.ChildName(path))
	t.n -= 1 + n.Below()
	return parent
}

// Below counts all descendants.
func (n *Node) Below() int {
	total := n.Len()
	for _, child := range n.Children() {
		total += child.Below()
	}
	return total
}

// Walk visits the node at path and everything below it until visit returns false: parents
// first, children in order.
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

// HasChildren is false for a znode that does not exist.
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
