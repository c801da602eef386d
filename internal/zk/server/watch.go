package server

import (
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Watcher receives watch events. The store calls Notify for each change in order, before any
// reader can see the change. The store's lock is held during the call, so Notify must return
// promptly (for example, by queuing the event) and must not call the store. A Watcher's type must
// be comparable, such as a pointer.
type Watcher interface {
	Notify(Event)
}

// The store indexes watches in two directions. Store.watchers maps each Watcher to a watcherState,
// which has a bit set for every path that it watches. Store.watches maps each path to the
// watcherStates that have bits for it, oldest first. addWatch and setBits keep the two in step.

// These bits describe a watcher's watches at one path. One-time and persistent watches can exist
// side by side. In ZooKeeper 3.8, one replaces the other (ZOOKEEPER-4466).
const (
	bitDataOnce uint8 = 1 << iota
	bitChildOnce
	bitDataPersistent
	bitChildPersistent
	bitRecursive // makes the persistent watch recursive
)

const (
	bitsData  = bitDataOnce | bitDataPersistent
	bitsChild = bitChildOnce | bitChildPersistent
	bitsAll   = bitsData | bitsChild

	// The two kinds of watch that an addWatch request can set.
	bitsPersistent = bitDataPersistent | bitChildPersistent
	bitsRecursive  = bitsPersistent | bitRecursive
)

// The modes of an addWatch request.
const (
	modePersistent = 0
	modeRecursive  = 1
)

// The watcher types of a checkWatches or removeWatches request.
const (
	watcherTypeChildren = 1
	watcherTypeData     = 2
	watcherTypeAny      = 3
)

// A watcherState holds the watches that one Watcher has set.
type watcherState struct {
	watcher      Watcher
	caller       *caller          // whose permissions decide which events the watcher may get
	paths        map[string]uint8 // the watch bits, by path
	lastEventSeq uint64           // the last event that matched; see Store.eventSeq
}

// Watch sets a persistent recursive watch that notifies w whenever a znode at or below path is
// created, changed or deleted.
func (s *Store) Watch(w Watcher, path string) Code {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.addWatch(w, inProcess, path, bitsRecursive)
}

// Unwatch removes all of w's watches.
func (s *Store) Unwatch(w Watcher) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.removeWatcher(w)
}

// addWatch adds a watch for w at path. It does nothing if w is nil. A persistent and a
// recursive watch at the same path replace each other.
func (s *Store) addWatch(w Watcher, who *caller, path string, bits uint8) Code {
	if w == nil {
		return OK
	}
	state := s.watchers[w]
	if state == nil {
		state = &watcherState{watcher: w, caller: who, paths: map[string]uint8{}}
		s.watchers[w] = state
	}

	old := state.paths[path]
	if old == 0 { // w's first watch at this path
		if len(state.paths) >= s.opt.Limits.Watches {
			return QuotaExceeded
		}
		s.watches[path] = append(s.watches[path], state)
	}
	if bits&bitDataPersistent != 0 {
		old &^= bitsRecursive
	}
	s.setBits(state, path, old|bits)
	return OK
}

// setBits replaces a watcher's watches at path. If no watch is left, it removes the path from the
// watcher and the watcher from s.watches[path].
func (s *Store) setBits(state *watcherState, path string, bits uint8) {
	if bits&bitsAll == 0 {
		bits = 0 // bitRecursive alone is not a watch
	}

	if state.paths[path]&bitRecursive != 0 {
		s.recursiveWatches--
	}
	if bits&bitRecursive != 0 {
		s.recursiveWatches++
	}
	if bits != 0 {
		state.paths[path] = bits
		return
	}

	delete(state.paths, path)
	list := s.watches[path]
	if i := slices.Index(list, state); i >= 0 {
		list = slices.Delete(list, i, i+1)
	}
	if len(list) == 0 {
		delete(s.watches, path)
	} else {
		s.watches[path] = list
	}
}

// removeWatcher removes a watcher and all its watches.
func (s *Store) removeWatcher(w Watcher) {
	state := s.watchers[w]
	if state == nil {
		return
	}
	for path := range state.paths {
		s.setBits(state, path, 0)
	}
	delete(s.watchers, w)
}

// publish sends the events of a committed transaction, in the order of its changes. A change of an
// ACL causes no event.
func (s *Store) publish(changes []change) {
	if len(s.watches) == 0 {
		return
	}
	for i := range changes {
		c := &changes[i]
		switch c.kind {
		case changeCreate:
			s.fire(model.NodeCreated, c.path, c.node.ACL)
		case changeDelete:
			s.fire(model.NodeDeleted, c.path, c.node.ACL)
		case changeData:
			s.fire(model.NodeDataChanged, c.path, c.node.ACL)
		}
		if c.kind == changeCreate || c.kind == changeDelete {
			parent, _, _ := splitPath(c.path)
			s.fire(model.NodeChildrenChanged, parent, c.parent.ACL)
		}
	}
}

// fire sends one event to the watchers whose watches match it. Each gets it once, even if several
// of its watches match. A watcher that may not read the znode gets nothing, but its one-time watch
// is used up.
func (s *Store) fire(kind model.WatchKind, path string, acl *znodes.ACL) {
	s.eventSeq++
	targets := s.triggerWatchesAt(kind, path)

	if s.recursiveWatches > 0 && kind != model.NodeChildrenChanged {
		for ancestor := path; ancestor != "/"; {
			ancestor, _, _ = splitPath(ancestor)
			for _, state := range s.watches[ancestor] {
				if matchesFromAncestor(kind, state.paths[ancestor]) {
					targets = s.appendTarget(targets, state)
				}
			}
		}
	}

	for _, state := range targets {
		if s.may(state.caller, acl, PermRead) {
			state.watcher.Notify(Event{Type: kind, Path: path, Zxid: s.zxid})
		}
	}
}

// triggerWatchesAt returns the watchers whose watches at path match an event there, and removes the
// one-time watches that the event uses up.
func (s *Store) triggerWatchesAt(kind model.WatchKind, path string) (targets []*watcherState) {
	usedUp := bitDataOnce
	switch kind {
	case model.NodeDeleted:
		usedUp = bitDataOnce | bitChildOnce
	case model.NodeChildrenChanged:
		usedUp = bitChildOnce
	}

	list := s.watches[path]
	for i := 0; i < len(list); {
		state := list[i]
		bits := state.paths[path]
		if matchesAtPath(kind, bits) {
			targets = s.appendTarget(targets, state)
		}
		if bits&usedUp != 0 {
			s.setBits(state, path, bits&^usedUp)
			list = s.watches[path]
		}

		// If setBits has removed the watcher from the list, the next one has moved to index i.
		if i < len(list) && list[i] == state {
			i++
		}
	}
	return targets
}

// appendTarget adds a watcher to the targets of the current event, unless it is among them.
func (s *Store) appendTarget(targets []*watcherState, state *watcherState) []*watcherState {
	if state.lastEventSeq == s.eventSeq {
		return targets
	}
	state.lastEventSeq = s.eventSeq
	return append(targets, state)
}

// matchesAtPath reports whether the watches at an event's own path match the event.
func matchesAtPath(kind model.WatchKind, bits uint8) bool {
	switch kind {
	case model.NodeDeleted:
		return bits&bitsAll != 0
	case model.NodeChildrenChanged:
		// A recursive watch gets the child's own event instead.
		persistent := bits&bitChildPersistent != 0 && bits&bitRecursive == 0
		return persistent || bits&bitChildOnce != 0
	}
	return bits&bitsData != 0
}

// matchesFromAncestor reports whether the watches at an ancestor of an event's path match the event.
// removeWatches may have removed one of a recursive watch's two persistent bits. A watch that has
// only bitChildPersistent left sees only deletions.
func matchesFromAncestor(kind model.WatchKind, bits uint8) bool {
	return bits&bitRecursive != 0 && (kind == model.NodeDeleted || bits&bitDataPersistent != 0)
}

// restoreWatches executes setWatches, which a client sends after a reconnect to get back its
// watches. It stops at the first error.
func (s *Store) restoreWatches(w Watcher, who *caller, saved *savedWatches) Code {
	if code := s.restoreOneTimeWatches(w, who, saved); code != OK {
		return code
	}
	for _, path := range saved.persistent {
		if code := s.addWatch(w, who, path, bitsPersistent); code != OK {
			return code
		}
	}
	for _, path := range saved.recursive {
		if code := s.addWatch(w, who, path, bitsRecursive); code != OK {
			return code
		}
	}
	return OK
}

// restoreOneTimeWatches gives the client, for each path, either the event that it has missed or a
// new watch. As in ZooKeeper, this ignores the ACLs.
func (s *Store) restoreOneTimeWatches(w Watcher, who *caller, saved *savedWatches) Code {
	for _, path := range saved.data {
		n := s.find(path)
		switch {
		case n == nil:
			s.notifyMissed(w, model.NodeDeleted, path)
		case n.Mzxid > saved.lastZxid:
			s.notifyMissed(w, model.NodeDataChanged, path)
		default:
			if code := s.addWatch(w, who, path, bitDataOnce); code != OK {
				return code
			}
		}
	}

	for _, path := range saved.exist {
		if s.find(path) != nil {
			s.notifyMissed(w, model.NodeCreated, path)
		} else if code := s.addWatch(w, who, path, bitDataOnce); code != OK {
			return code
		}
	}

	for _, path := range saved.child {
		n := s.find(path)
		switch {
		case n == nil:
			s.notifyMissed(w, model.NodeDeleted, path)
		case n.Pzxid > saved.lastZxid:
			s.notifyMissed(w, model.NodeChildrenChanged, path)
		default:
			if code := s.addWatch(w, who, path, bitChildOnce); code != OK {
				return code
			}
		}
	}
	return OK
}

func (s *Store) notifyMissed(w Watcher, kind model.WatchKind, path string) {
	w.Notify(Event{Type: kind, Path: path, Zxid: s.zxid})
}

// checkWatches returns OK if path has a watch of the given type. As in ZooKeeper 3.8, the watches
// of other clients count too.
func (s *Store) checkWatches(path string, watcherType int32) Code {
	mask, ok := bitsOfWatcherType(watcherType)
	if !ok {
		return MarshallingError
	}
	for _, state := range s.watches[path] {
		if state.paths[path]&mask != 0 {
			return OK
		}
	}

	// If there are recursive watches, ZooKeeper also looks at the path's ancestors. That fails
	// unless the path is absolute.
	if s.recursiveWatches > 0 && path != "" && path[0] != '/' {
		return MarshallingError
	}
	return NoWatcher
}

// removeWatches removes w's watches of the given type at path.
func (s *Store) removeWatches(w Watcher, path string, watcherType int32) Code {
	mask, ok := bitsOfWatcherType(watcherType)
	if !ok {
		return MarshallingError
	}
	state := s.watchers[w]
	if state == nil || state.paths[path]&mask == 0 {
		return NoWatcher
	}
	s.setBits(state, path, state.paths[path]&^mask)
	return OK
}

func bitsOfWatcherType(watcherType int32) (bits uint8, ok bool) {
	switch watcherType {
	case watcherTypeChildren:
		return bitsChild, true
	case watcherTypeData:
		return bitsData, true
	case watcherTypeAny:
		return bitsAll, true
	}
	return 0, false
}
