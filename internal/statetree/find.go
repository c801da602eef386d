package statetree

import (
	"slices"
	"strings"

	"kstate/model"
)

const mostFound = 1000

// Find returns the first rows whose names contain a text, in any case, and counts all of them. Those with exactly
// that name come first. A text with slashes is a part of a path, and finds the znodes in whose names it ends. A
// partition is found by its whole name.
func (t *Tree) Find(text string) (rows []string, matches int) {
	text = strings.TrimRight(strings.TrimSpace(text), "/")
	if text == "" {
		return []string{string(ZooKeeper)}, 1
	}
	var exact, partial []string
	if s, err := model.ParseSubject(model.PartitionSubject, text); err == nil && t.Has(IDOf(s)) {
		exact = append(exact, string(IDOf(s)))
	}
	exactName := ID(text).key()
	text = strings.ToLower(text)
	last := ID(text).key()
	var visit func(parent ID)
	visit = func(parent ID) {
		children := t.now.children(parent)
		for key := children.Next("", Down); key != ""; key = children.Next(key, Down) {
			id := parent.child(key)
			switch name := id.Name(); {
			case !strings.Contains(strings.ToLower(name), last):
			case text != last && !endsInName(id, text):
			case name == exactName && !id.IsMember():
				exact = append(exact, string(id))
			default:
				partial = append(partial, string(id))
			}
			if id.Subject().Kind == model.NoSubject {
				visit(id)
			}
		}
	}
	visit(Root)
	rows = append(exact, partial...)
	return slices.Clone(rows[:min(len(rows), mostFound)]), len(rows)
}

// endsInName reports whether a znode's path contains a part, in such a way that their last slashes are the same.
func endsInName(id ID, part string) bool {
	path := strings.ToLower(string(id))
	start := strings.LastIndexByte(path, '/') - strings.LastIndexByte(part, '/')
	return id.IsZnode() && start >= 0 && strings.HasPrefix(path[start:], part)
}
