//go:build real

package server

import "slices"

// This is the part of the stepGenerator (diff_generator_test.go) that makes requests about watches.
// In ZooKeeper, unlike our server, a connection's one-shot and persistent watches on a path replace
// each other. The generator tracks each client's watches, and avoids that by two rules:
//
//   - no one-shot watch where the client may have a persistent one, recursive or not
//   - no recursive watch where the client may have a one-shot child watch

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
		s.mode = g.between(-1, 4) // the valid types are 1 to 3
	}
}

func (g *stepGenerator) fillAddWatch(s *step) {
	s.op = OpAddWatch
	s.path = g.readPath()
	s.mode = g.between(modePersistent, modeRecursive)
	if g.percentChance(8) {
		s.mode = g.between(-1, 3) // the valid modes are 0 and 1
	}
	if g.childWatches[s.client][s.path] {
		s.mode = modePersistent // by the second rule, it must not be recursive
	}
	g.persistentWatches[s.client][s.path] = true
}

// fillSetWatches makes the request with which a client restores its watches after reconnecting.
func (g *stepGenerator) fillSetWatches(s *step) {
	s.zxidLag = int64(g.rand.IntN(30)) // how many transactions the client claims to have missed
	if g.percentChance(50) {
		s.op = OpSetWatches2
		s.lists = g.oneShotAndPersistentLists(s.client)
	} else {
		s.op = OpSetWatches
		s.lists = g.oneShotLists(s.client)
	}
}

// oneShotLists returns the three lists of paths in a setWatches request.
func (g *stepGenerator) oneShotLists(client int) [][]string {
	hasPersistent := g.persistentWatches[client]
	data := without(g.watchPaths(), hasPersistent)
	exists := without(g.watchPaths(), hasPersistent)
	child := without(g.watchPaths(), hasPersistent)

	addPaths(g.childWatches[client], child)
	return [][]string{data, exists, child}
}

// oneShotAndPersistentLists returns the five lists of paths in a setWatches2 request.
func (g *stepGenerator) oneShotAndPersistentLists(client int) [][]string {
	hasPersistent, hasChild := g.persistentWatches[client], g.childWatches[client]
	data := g.watchPaths()
	exists := g.watchPaths()
	child := without(g.watchPaths(), hasPersistent)
	persistent := g.watchPaths()
	recursive := without(g.watchPaths(), hasChild)

	addPaths(hasChild, child)
	addPaths(hasPersistent, persistent)
	addPaths(hasPersistent, recursive)

	// The first rule also applies to this request's own persistent watches.
	return [][]string{
		without(data, hasPersistent),
		without(exists, hasPersistent),
		without(child, hasPersistent),
		persistent,
		recursive,
	}
}

// watchPaths returns up to two random paths.
func (g *stepGenerator) watchPaths() []string {
	var paths []string
	for range g.rand.IntN(3) {
		if path := g.readPath(); path != "" { // the servers treat the empty path differently
			paths = append(paths, path)
		}
	}
	return paths
}

func without(paths []string, excluded map[string]bool) []string {
	return slices.DeleteFunc(paths, func(path string) bool { return excluded[path] })
}

func addPaths(set map[string]bool, paths []string) {
	for _, path := range paths {
		set[path] = true
	}
}
