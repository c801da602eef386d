//go:build real

package server

import "slices"

// This is the part of the stepGenerator (diff_generator_test.go) that makes random requests about
// watches, which TestRealDifferential sends to our server and to a real ZooKeeper.
//
// In ZooKeeper, unlike our server, a connection's one-shot and persistent watches on a path replace
// each other. To avoid that known difference, the generator tracks the paths on which each client may
// have a persistent watch (persistentWatches) or a one-shot child watch (childWatches). It sets:
//
//   - no one-shot watch where the client may have a persistent one, recursive or not
//   - no recursive watch where the client may have a one-shot child watch

// fillWatchRequest makes s one of the requests below. The weights are percentages.
func (g *stepGenerator) fillWatchRequest(s *step) {
	fill := pickWeighted(g.rand.IntN, []weighted[func(*step)]{
		{50, g.fillAddWatch},
		{25, g.fillCheckOrRemoveWatches},
		{25, g.fillSetWatches},
	})
	fill(s)
}

func (g *stepGenerator) fillCheckOrRemoveWatches(s *step) {
	s.op = pick(g, OpCheckWatches, OpRemoveWatches, OpRemoveWatches) // twice as many removals
	s.path = g.readPath()
	s.mode = g.between(watcherTypeChildren, watcherTypeAny)
	if g.percentChance(5) {
		s.mode = g.between(-1, watcherTypeAny+1) // includes invalid types
	}
}

func (g *stepGenerator) fillAddWatch(s *step) {
	s.op = OpAddWatch
	s.path = g.readPath()
	s.mode = g.between(modePersistent, modeRecursive)
	if g.percentChance(8) {
		s.mode = g.between(-1, modeRecursive+2) // includes invalid modes
	}

	if g.childWatches[s.client][s.path] {
		s.mode = modePersistent // a recursive watch would conflict with the child watch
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
	persistentPaths := g.persistentWatches[client]
	data := without(g.watchPaths(), persistentPaths)
	exists := without(g.watchPaths(), persistentPaths)
	child := without(g.watchPaths(), persistentPaths)

	addPaths(g.childWatches[client], child)
	return [][]string{data, exists, child}
}

// oneShotAndPersistentLists returns the five lists of paths in a setWatches2 request.
func (g *stepGenerator) oneShotAndPersistentLists(client int) [][]string {
	persistentPaths, childPaths := g.persistentWatches[client], g.childWatches[client]
	data := g.watchPaths()
	exists := g.watchPaths()
	child := without(g.watchPaths(), persistentPaths)
	persistent := g.watchPaths()
	recursive := without(g.watchPaths(), childPaths)

	// Remember the new watches for later steps.
	addPaths(childPaths, child)
	addPaths(persistentPaths, persistent)
	addPaths(persistentPaths, recursive)

	// persistentPaths now includes this request's own persistent watches, which one-shot ones must avoid too.
	return [][]string{
		without(data, persistentPaths),
		without(exists, persistentPaths),
		without(child, persistentPaths),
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
