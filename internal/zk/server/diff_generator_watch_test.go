//go:build real

package server

import "slices"

// This is the part of the stepGenerator (diff_generator_test.go) that makes requests about watches.
// In ZooKeeper, unlike our server, a connection's one-shot and persistent watches on a path replace
// each other. The generator tracks each client's watches so that it never sets both.

func (g *stepGenerator) fillWatchRequest(s *step) {
	fill := pickWeighted(g.rand.IntN, []weighted[func(*step)]{
		{50, g.fillAddWatch},
		{25, g.fillCheckOrRemoveWatches},
		{25, g.fillSetWatches},
	})
	fill(s)
}

func (g *stepGenerator) fillCheckOrRemoveWatches(s *step) {
	s.op = pick(g, OpCheckWatches, OpRemoveWatches, OpRemoveWatches)
	s.path = g.readPath()
	s.mode = g.between(watcherTypeChildren, watcherTypeAny)
	if g.percentChance(5) {
		s.mode = g.between(-1, 4) // may be invalid
	}
}

func (g *stepGenerator) fillAddWatch(s *step) {
	s.op = OpAddWatch
	s.path = g.readPath()
	s.mode = g.between(modePersistent, modeRecursive)
	if g.percentChance(8) {
		s.mode = g.between(-1, 3) // may be invalid
	}
	if g.childWatches[s.client][s.path] {
		s.mode = modePersistent
	}
	g.persistentWatches[s.client][s.path] = true
}

// The lists of paths in a setWatches request, in order. Only setWatches2 has the last two.
const (
	dataList = iota
	existsList
	childList
	persistentList
	recursiveList
)

func (g *stepGenerator) fillSetWatches(s *step) {
	persistent := g.persistentWatches[s.client]
	child := g.childWatches[s.client]
	s.op = OpSetWatches
	s.zxidLag = int64(g.rand.IntN(30))
	s.lists = make([][]string, childList+1)
	if g.percentChance(50) {
		s.op = OpSetWatches2
		s.lists = make([][]string, recursiveList+1)
	}

	for list := range s.lists {
		for range g.rand.IntN(3) {
			path := g.readPath()
			replacesPersistent := list <= childList && persistent[path]
			replacesChild := list == recursiveList && child[path]
			if path != "" && !replacesPersistent && !replacesChild {
				s.lists[list] = append(s.lists[list], path)
			}
		}
	}
	for _, path := range s.lists[childList] {
		child[path] = true
	}
	if s.op == OpSetWatches {
		return
	}

	// Drop the one-shot watches that conflict with this request's own persistent ones.
	for _, path := range slices.Concat(s.lists[persistentList], s.lists[recursiveList]) {
		persistent[path] = true
	}
	for list := dataList; list <= childList; list++ {
		s.lists[list] = slices.DeleteFunc(s.lists[list], func(path string) bool { return persistent[path] })
	}
}
