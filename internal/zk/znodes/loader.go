package znodes

import (
	"strings"

	"kstate/model"
)

// Loader is Tree.Apply for many znodes in a row. Most lie near the one before, so it does not begin each at the root.
// The tree must not be forked or changed otherwise while it is in use.
type Loader struct {
	tree *Tree
	dir  string // of node, with a slash at its end
	node *Node
}

// Loader returns a loader for the tree.
func (t *Tree) Loader() *Loader { return &Loader{tree: t} }

// Apply is Tree.Apply.
func (l *Loader) Apply(z *model.Znode) {
	above := model.ParentPath(model.ParentPath(z.Path)) // the states of a topic have that in common
	if z.Missing || len(above) <= 1 {
		l.node = nil
		l.tree.Apply(z)
		return
	}
	if l.node == nil || len(l.dir) <= len(above) || !strings.HasPrefix(z.Path, l.dir) {
		l.dir, l.node = z.Path[:len(above)+1], l.tree.Make(above)
	}
	l.tree.show(l.tree.descend(l.node, z.Path[len(l.dir):], true), z)
}
