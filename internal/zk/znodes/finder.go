package znodes

import (
	"strings"
)

// Finder is Tree.Find for many paths in a row. Most lie near the one before, so it does not begin each at
// the root. The tree must not be changed while it is in use.
type Finder struct {
	root *Node
	way  []stop // to the last path
}

// stop is a znode on the way to another.
type stop struct {
	parent *Node
	name   string
	node   *Node // nil if there is no such child
}

// Finder returns a finder for the tree.
func (t *Tree) Finder() *Finder { return &Finder{root: t.root} }

// Find is Tree.Find.
func (f *Finder) Find(path string) *Node {
	rest, ok := strings.CutPrefix(path, "/")
	switch {
	case !ok:
		return nil
	case rest == "":
		return f.root
	}
	n := f.root
	for depth := 0; ; depth++ {
		name, more, found := strings.Cut(rest, "/")
		if depth == len(f.way) {
			f.way = append(f.way, stop{})
		}
		at := &f.way[depth]
		if at.parent != n || at.name != name {
			at.parent, at.name, at.node = n, name, n.Child(name)
		}
		if n = at.node; n == nil || !found {
			return n
		}
		rest = more
	}
}
