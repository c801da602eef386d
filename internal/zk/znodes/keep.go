package znodes

// KeepChildren filters the children of each path in parents. If keep returns false for a child's
// name, the child and its descendants are removed. The removed subtrees aren't traversed, so
// keeping a small part of a large tree is cheap.
func (t *Tree) KeepChildren(keep func(name string) bool, parents ...string) {
	for _, path := range parents {
		parent := t.Edit(path)
		if parent == nil {
			continue
		}
		var kept *children
		for name, child := range parent.Children() {
			if keep(name) {
				kept = kept.with(t.gen, name, child)
			}
		}
		parent.children = kept
	}
	t.size = 1 + t.root.Below()
}
