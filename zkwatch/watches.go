package zkwatch

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// A watchTable records a session's active watches by path. The paths include the chroot.
//
// As in ZooKeeper's own clients, one-shot watches are grouped into data watches (on existing
// znodes), exist watches (on missing znodes) and child watches. The roots field lists the paths
// that have a persistent recursive watch.
type watchTable struct {
	data, exist, child map[string]bool
	recursiveRoots     []string
}

func newWatchTable() watchTable {
	return watchTable{data: map[string]bool{}, exist: map[string]bool{}, child: map[string]bool{}}
}

// oneShotCount is the number of one-shot watches.
func (t *watchTable) oneShotCount() int { return len(t.data) + len(t.exist) + len(t.child) }

// fire removes the watches that an event uses up. It returns false if there were none.
func (t *watchTable) fire(ev watchEvent) bool {
	armed := t.underRecursiveWatch(ev.path)
	drop := func(m map[string]bool) {
		armed = armed || m[ev.path]
		delete(m, ev.path)
	}
	switch ev.kind {
	case model.NodeChildrenChanged:
		drop(t.child)
	case model.NodeDeleted:
		drop(t.child)
		fallthrough
	default:
		drop(t.data)
		drop(t.exist)
	}
	return armed
}

func (t *watchTable) underRecursiveWatch(path string) bool {
	for _, root := range t.recursiveRoots {
		if rest, ok := strings.CutPrefix(path, root); ok && (rest == "" || rest[0] == '/' || root == "/") {
			return true
		}
	}
	return false
}

// A watchSet holds the paths sent in one setWatches request.
type watchSet struct{ data, exist, child []string }

// chunks splits the one-shot watches into sets of at most about limit bytes.
func (t *watchTable) chunks(limit int) []watchSet {
	var out []watchSet
	size := limit
	add := func(m map[string]bool, list func(*watchSet) *[]string) {
		for _, path := range slices.Sorted(maps.Keys(m)) {
			if size+len(path)+4 > limit {
				out = append(out, watchSet{})
				size = 28
			}
			size += len(path) + 4
			l := list(&out[len(out)-1])
			*l = append(*l, path)
		}
	}
	add(t.data, func(w *watchSet) *[]string { return &w.data })
	add(t.exist, func(w *watchSet) *[]string { return &w.exist })
	add(t.child, func(w *watchSet) *[]string { return &w.child })
	return out
}
