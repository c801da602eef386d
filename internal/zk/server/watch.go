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

// What a watcher waits for at one path. One-time and persistent watches can exist side by
// side. In ZooKeeper 3.8, one replaces the other (ZOOKEEPER-4466).
const (
	bitDataOnce uint8 = 1 << iota
	bitChildOnce
	bitDataPersistent
	bitChildPersistent
	bitRecursive // makes the persistent watch recursive
)

const (
	bitsData = bitDataOnce | bitDataPersistent
	bitsAll  = bitDataOnce | bitChildOnce | bitDataPersistent | bitChildPersistent
)

// A watcherState value holds the watches that one Watcher has set, keyed by path.
type watcherState struct {
	watcher      Watcher
	caller       *caller
	paths        map[string]uint8
	lastEventSeq uint64 // the last event that it got, see Store.step
}

// Watch sets a persistent recursive watch that notifies w whenever a znode at or below path is
// created, changed or deleted.
func (s *Store) Watch(w Watcher, path string) Code {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.addWatch(w, inProcess, path, bitDataPersistent|bitChildPersistent|bitRecursive)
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
	wg := s.watchers[w]
	if wg == nil {
		wg = &watcherState{watcher: w, caller: who, paths: map[string]uint8{}}
		s.watchers[w] = wg
	}
	old := wg.paths[path]
	if old == 0 {
		if len(wg.paths) >= s.opt.Limits.Watches {
			return QuotaExceeded
		}
		s.watches[path] = append(s.watches[path], wg)
	}
	if bits&bitDataPersistent != 0 {
		old &^= bitDataPersistent | bitChildPersistent | bitRecursive
	}
	s.setBits(wg, path, old|bits)
	return OK
}

// setBits stores what a watcher waits for at path. It removes the entry if that is
// nothing.
func (s *Store) setBits(wg *watcherState, path string, bits uint8) {
	if bits&bitsAll == 0 {
		bits = 0
	}
	old := wg.paths[path]
	if old&bitRecursive != 0 {
		s.recursiveWatches--
	}
	if bits&bitRecursive != 0 {
		s.recursiveWatches++
	}
	if bits != 0 {
		wg.paths[path] = bits
		return
	}
	delete(wg.paths, path)
	list := s.watches[path]
	if i := slices.Index(list, wg); i >= 0 {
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
	wg := s.watchers[w]
	if wg == nil {
		return
	}
	for path := range wg.paths {
		s.setBits(wg, path, 0)
	}
	delete(s.watchers, w)
}

// publish sends the events of a committed txn, in the order of its changes.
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
			continue
		default:
			continue
		}
		parent, _, _ := splitPath(c.path)
		s.fire(model.NodeChildrenChanged, parent, c.parent.ACL)
	}
}

// fire sends one event to all watchers that wait for it. Each gets it once, even if
// several of its watches match. A watcher that may not read the znode gets nothing, but
// its one-time watch is used up.
func (s *Store) fire(t model.WatchKind, path string, acl *znodes.ACL) {
	s.eventSeq++
	var targets []*watcherState
	collect := func(wg *watcherState) {
		if wg.lastEventSeq != s.eventSeq {
			wg.lastEventSeq = s.eventSeq
			targets = append(targets, wg)
		}
	}
	once := bitDataOnce
	switch t {
	case model.NodeDeleted:
		once = bitDataOnce | bitChildOnce
	case model.NodeChildrenChanged:
		once = bitChildOnce
	}
	list := s.watches[path]
	for i := 0; i < len(list); {
		wg := list[i]
		bits := wg.paths[path]
		if fires(t, bits) {
			collect(wg)
		}
		if bits&once != 0 {
			s.setBits(wg, path, bits&^once)
			if list = s.watches[path]; i < len(list) && list[i] == wg {
				i++
			}
			continue
		}
		i++
	}
	if s.recursiveWatches > 0 && t != model.NodeChildrenChanged {
		for at := path; at != "/"; {
			at, _, _ = splitPath(at)
			for _, wg := range s.watches[at] {
				if recurses(t, wg.paths[at]) {
					collect(wg)
				}
			}
		}
	}
	for _, wg := range targets {
		if s.may(wg.caller, acl, PermRead) {
			wg.watcher.Notify(Event{Type: t, Path: path, Zxid: s.zxid})
		}
	}
}

// recurses reports whether a watch at a path above the event's path matches the event.
// removeWatches may have removed one of its two bits; a watch that has only bitChildPersistent
// left sees deletions only.
func recurses(t model.WatchKind, bits uint8) bool {
	return bits&bitRecursive != 0 && (t == model.NodeDeleted || bits&bitDataPersistent != 0)
}

// fires reports whether a watch at the event's own path matches the event.
func fires(t model.WatchKind, bits uint8) bool {
	switch t {
	case model.NodeDeleted:
		return bits&bitsAll != 0
	case model.NodeChildrenChanged:
		return bits&bitChildOnce != 0 || bits&(bitChildPersistent|bitRecursive) == bitChildPersistent
	}
	return bits&bitsData != 0
}

// restoreWatches carries out setWatches, which a client sends after a reconnect to get back its
// one-time watches. For each path, the client gets either the event that it has missed
// since the zxid, or a new watch. As in ZooKeeper, this ignores the ACLs.
func (s *Store) restoreWatches(w Watcher, who *caller, since int64, data, exist, child []string) Code {
	for _, path := range data {
		n := s.find(path)
		switch {
		case n == nil:
			s.notifyMissed(w, model.NodeDeleted, path)
		case n.Mzxid > since:
			s.notifyMissed(w, model.NodeDataChanged, path)
		default:
			if code := s.addWatch(w, who, path, bitDataOnce); code != OK {
				return code
			}
		}
	}
	for _, path := range exist {
		if n := s.find(path); n == nil {
			if code := s.addWatch(w, who, path, bitDataOnce); code != OK {
				return code
			}
		} else {
			s.notifyMissed(w, model.NodeCreated, path)
		}
	}
	for _, path := range child {
		n := s.find(path)
		switch {
		case n == nil:
			s.notifyMissed(w, model.NodeDeleted, path)
		case n.Pzxid > since:
			s.notifyMissed(w, model.NodeChildrenChanged, path)
		default:
			if code := s.addWatch(w, who, path, bitChildOnce); code != OK {
				return code
			}
		}
	}
	return OK
}

func (s *Store) notifyMissed(w Watcher, t model.WatchKind, path string) {
	w.Notify(Event{Type: t, Path: path, Zxid: s.zxid})
}

// removeWatches removes watches of one type: 1 is child, 2 is data, 3 is both. If look is true,
// it only checks whether there are any (checkWatches). As in ZooKeeper 3.8, that includes
// the watches of other clients.
func (s *Store) removeWatches(w Watcher, path string, kind int32, look bool) Code {
	var mask uint8
	switch kind {
	case 1:
		mask = bitChildOnce | bitChildPersistent
	case 2:
		mask = bitsData
	case 3:
		mask = bitsAll
	default:
		return MarshallingError
	}
	if look {
		for _, any := range s.watches[path] {
			if any.paths[path]&mask != 0 {
				return OK
			}
		}
		if s.recursiveWatches > 0 && path != "" && path[0] != '/' {
			return MarshallingError // ZooKeeper also looks at the paths above, and fails if the path is not absolute
		}
		return NoWatcher
	}
	wg := s.watchers[w]
	if wg == nil || wg.paths[path]&mask == 0 {
		return NoWatcher
	}
	s.setBits(wg, path, wg.paths[path]&^mask)
	return OK
}
