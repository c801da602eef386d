package zkwatch

import (
	"slices"
	"strings"

	"kstate/internal/cow"
	"kstate/model"
)

// seen is what a mirror remembers of a znode.
type seen struct {
	czxid, mzxid int64
	seq          uint64 // when it was last read or reported deleted
	want         uint64 // the last event after which it must be read again
	gen          uint32 // number of the pass over the tree that last visited it
	code         model.Code
	reads        uint16 // reads without an answer yet
	present      bool
	armed        bool // a visit has set all its one-shot watches, and it has not been missing since
}

// knownZnodes is a map from paths to what was seen of them. Nearly all paths are .../partitions/N and
// .../partitions/N/state, and their text would take more memory than the rest. So those that differ only
// in the last digit of N share a key. The zero value is empty.
type knownZnodes struct {
	groups cow.Map[[]seen] // see placeOf; a zero element stands for none. In order, as a tree is read
	count  int
	// The group that was used last: a znode is looked up several times in a row, and then its neighbours.
	lastKey string
	last    []seen
}

// placeOf splits a path. Place 0 is the key itself; then come key0, key0/state, key1, and so on.
// A key that ends with partitionsChild also has the first ten partitions, so that a small topic needs no other.
func placeOf(path string) (key string, place int) {
	rest, isState := strings.CutSuffix(path, stateChild)
	if rest == "" || rest[len(rest)-1] < '0' || rest[len(rest)-1] > '9' {
		return path, 0
	}
	if place = 1 + 2*int(rest[len(rest)-1]-'0'); isState {
		place++
	}
	switch key = rest[:len(rest)-1]; {
	case strings.HasSuffix(key, partitionsChild): // its places are taken
		return path, 0
	case strings.HasSuffix(key, partitionsChild+"/"):
		return key[:len(key)-1], place
	}
	return key, place
}

func pathAt(key string, place int) string {
	if place == 0 {
		return key
	}
	if strings.HasSuffix(key, partitionsChild) {
		key += "/"
	}
	path := key + string(rune('0'+(place-1)/2))
	if place%2 == 0 {
		path += stateChild
	}
	return path
}

// groupSizes are for one znode, for a topic of two partitions, and for ten.
var groupSizes = [...]int{1, 5, 21}

// group is nil if there is none.
func (k *knownZnodes) group(key string) []seen {
	if key != k.lastKey {
		k.lastKey = key
		k.last, _ = k.groups.Get(key)
	}
	return k.last
}

func (k *knownZnodes) get(path string) seen {
	key, place := placeOf(path)
	if group := k.group(key); place < len(group) {
		return group[place]
	}
	return seen{}
}

// put forgets the znode if e is zero.
func (k *knownZnodes) put(path string, e seen) {
	key, place := placeOf(path)
	group := k.group(key)
	if place >= len(group) {
		group = k.grow(key, place)
	}
	if group[place] != (seen{}) {
		k.count--
	}
	if group[place] = e; e != (seen{}) {
		k.count++
	} else if !slices.ContainsFunc(group, func(e seen) bool { return e != seen{} }) {
		k.groups.Remove(0, key)
		k.last = nil
	}
}

func (k *knownZnodes) grow(key string, place int) []seen {
	group := make([]seen, groupSizes[slices.IndexFunc(groupSizes[:], func(size int) bool { return place < size })])
	copy(group, k.group(key))
	k.groups.Put(0, key, group)
	k.last = group
	return group
}

// paths lists the znodes of which a condition holds, in no order.
func (k *knownZnodes) paths(holds func(seen) bool) (paths []string) {
	for key, group := range k.groups.All() {
		for place, e := range group {
			if e != (seen{}) && holds(e) {
				paths = append(paths, pathAt(key, place))
			}
		}
	}
	return paths
}
