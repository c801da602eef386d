package server

import "slices"

// A Watcher receives watch events. The store calls Notify for each change in order, before any
// reader can see the change. The store's lock is held during the call, so Notify must return
// promptly (for example, by queuing the event) and must not call the store. A Watcher's type must
// be comparable, such as a pointer.
type Watcher interface {
	Notify(Event)
}

// The store indexes watches in two directions. Store.watchers maps each Watcher to a watcherState,
// which lists the paths that it watches. Store.watchersByPath maps each path to the watcherStates
// that watch it, oldest first. addWatch and setBits keep the two in step.

// watchBits is the set of watches that one watcher has at one path. One-time and persistent watches
// can exist side by side. In ZooKeeper 3.8, one replaces the other (ZOOKEEPER-4466).
type watchBits uint8

const (
	bitDataOnce watchBits = 1 << iota
	bitChildOnce
	bitDataPersistent
	bitChildPersistent
	bitRecursive // makes the persistent watch recursive
)

// Combinations of the bits.
const (
	anyDataWatch  = bitDataOnce | bitDataPersistent
	anyChildWatch = bitChildOnce | bitChildPersistent
	anyWatch      = anyDataWatch | anyChildWatch

	// The two kinds of watch that an addWatch request can set.
	persistentWatch = bitDataPersistent | bitChildPersistent
	recursiveWatch  = persistentWatch | bitRecursive
)

// A watcherState holds the watches that one Watcher has set.
type watcherState struct {
	watcher      Watcher
	caller       *caller // whose permissions decide which events the watcher may get
	bitsByPath   map[string]watchBits
	lastEventSeq uint64 // the last event that matched; see Store.eventSeq
}

// Watch sets a persistent recursive watch that notifies w whenever a znode at or below path is
// created, changed or deleted.
func (s *Store) Watch(w Watcher, path string) Code {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.addWatch(w, inProcess, path, recursiveWatch)
}

// Unwatch removes all of w's watches.
func (s *Store) Unwatch(w Watcher) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.removeWatcher(w)
}

// addWatch adds a watch for w at path. It does nothing if w is nil. A persistent and a
// recursive watch at the same path replace each other.
func (s *Store) addWatch(w Watcher, who *caller, path string, bits watchBits) Code {
	if w == nil {
		return OK
	}
	state := s.watchers[w]
	if state == nil {
		state = &watcherState{watcher: w, caller: who, bitsByPath: map[string]watchBits{}}
		s.watchers[w] = state
	}

	old := state.bitsByPath[path]
	if old == 0 { // w's first watch at this path
		if len(state.bitsByPath) >= s.opt.Limits.Watches {
			return QuotaExceeded
		}
		s.watchersByPath[path] = append(s.watchersByPath[path], state)
	}
	if bits&bitDataPersistent != 0 {
		old &^= recursiveWatch
	}
	s.setBits(state, path, old|bits)
	return OK
}

// setBits replaces a watcher's watches at path. If no watch is left, it removes the path from the
// watcher and the watcher from s.watchersByPath[path].
func (s *Store) setBits(state *watcherState, path string, bits watchBits) {
	if bits&anyWatch == 0 {
		bits = 0 // bitRecursive alone is not a watch
	}

	if state.bitsByPath[path]&bitRecursive != 0 {
		s.recursiveWatches--
	}
	if bits&bitRecursive != 0 {
		s.recursiveWatches++
	}
	if bits != 0 {
		state.bitsByPath[path] = bits
		return
	}

	delete(state.bitsByPath, path)
	list := s.watchersByPath[path]
	if i := slices.Index(list, state); i >= 0 {
		list = slices.Delete(list, i, i+1)
	}
	if len(list) == 0 {
		delete(s.watchersByPath, path)
	} else {
		s.watchersByPath[path] = list
	}
}

// removeWatcher removes a watcher and all its watches.
func (s *Store) removeWatcher(w Watcher) {
	state := s.watchers[w]
	if state == nil {
		return
	}
	for path := range state.bitsByPath {
		s.setBits(state, path, 0)
	}
	delete(s.watchers, w)
}
