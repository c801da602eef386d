package zkwatch

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// A watchTable records a session's active watches by path. The paths include the chroot.
type watchTable struct {
	// The one-shot watches, grouped as in ZooKeeper's own clients.
	data  map[string]bool // on existing znodes
	exist map[string]bool // on missing znodes
	child map[string]bool // on lists of children

	recursiveRoots []string // the paths that have a persistent recursive watch
}

func newWatchTable() watchTable {
	return watchTable{data: map[string]bool{}, exist: map[string]bool{}, child: map[string]bool{}}
}

func (t *watchTable) oneShotCount() int { return len(t.data) + len(t.exist) + len(t.child) }

// fire removes the one-shot watches that ev triggers. It reports whether any watch was waiting for
// the event, including a recursive one.
func (t *watchTable) fire(ev watchEvent) bool {
	watched := t.underRecursiveWatch(ev.path)
	trigger := func(watches map[string]bool) {
		if watches[ev.path] {
			watched = true
		}
		delete(watches, ev.path)
	}

	switch ev.kind {
	case model.NodeChildrenChanged:
		trigger(t.child)
	case model.NodeDeleted:
		trigger(t.child)
		trigger(t.data)
		trigger(t.exist)
	default:
		trigger(t.data)
		trigger(t.exist)
	}
	return watched
}

// underRecursiveWatch reports whether path is the root of a recursive watch or lies below one.
func (t *watchTable) underRecursiveWatch(path string) bool {
	for _, root := range t.recursiveRoots {
		rest, hasPrefix := strings.CutPrefix(path, root)
		if hasPrefix && (rest == "" || rest[0] == '/' || root == "/") {
			return true
		}
	}
	return false
}

// A watchSet holds the paths sent in one setWatches request.
type watchSet struct{ data, exist, child []string }

// emptySetWatchesBytes is the size of a setWatches request without paths: the request header, a
// zxid and the lengths of three lists.
const emptySetWatchesBytes = 28

// chunks splits the one-shot watches into sets whose requests take at most about limit bytes.
func (t *watchTable) chunks(limit int) []watchSet {
	var sets []watchSet
	lastSetBytes := 0

	// add appends the paths of one kind of watch to the list that listOf selects.
	add := func(watches map[string]bool, listOf func(*watchSet) *[]string) {
		for _, path := range slices.Sorted(maps.Keys(watches)) {
			pathBytes := lengthSize + len(path)
			if len(sets) == 0 || lastSetBytes+pathBytes > limit {
				sets = append(sets, watchSet{})
				lastSetBytes = emptySetWatchesBytes
			}
			lastSetBytes += pathBytes

			list := listOf(&sets[len(sets)-1])
			*list = append(*list, path)
		}
	}

	add(t.data, func(set *watchSet) *[]string { return &set.data })
	add(t.exist, func(set *watchSet) *[]string { return &set.exist })
	add(t.child, func(set *watchSet) *[]string { return &set.child })
	return sets
}
