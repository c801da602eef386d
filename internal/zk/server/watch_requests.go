package server

import "kstate/model"

// This file answers the requests that only add, restore, check or remove watches. watch.go describes
// how the watches are stored.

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

// watchOp executes a request about watches and queues its reply. The caller must hold the store's lock.
func (c *conn) watchOp(r *request) {
	s := c.store
	var code Code
	var putBody func([]byte) []byte
	switch r.op {
	case OpAddWatch:
		switch r.mode {
		case modePersistent:
			code = s.addWatch(c, c.caller, r.path, persistentWatch)
		case modeRecursive:
			code = s.addWatch(c, c.caller, r.path, recursiveWatch)
		default:
			code = MarshallingError
		}
		putBody = func(b []byte) []byte { return putInt32(b, int32(OK)) }
	case OpCheckWatches:
		code = s.checkWatches(r.path, r.mode)
	case OpRemoveWatches:
		code = s.removeWatches(c, r.path, r.mode)
	case OpSetWatches, OpSetWatches2:
		code = s.restoreWatches(c, c.caller, &r.saved)
	}
	c.reply(r.xid, s.zxid, code, putBody)
}

// restoreWatches executes setWatches, which a client sends after a reconnect to get back its
// watches. It stops at the first error.
func (s *Store) restoreWatches(w Watcher, who *caller, saved *savedWatches) Code {
	if code := s.restoreOneTimeWatches(w, who, saved); code != OK {
		return code
	}
	for _, path := range saved.persistent {
		if code := s.addWatch(w, who, path, persistentWatch); code != OK {
			return code
		}
	}
	for _, path := range saved.recursive {
		if code := s.addWatch(w, who, path, recursiveWatch); code != OK {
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
	for _, state := range s.watchersByPath[path] {
		if state.bitsByPath[path]&mask != 0 {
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
	if state == nil || state.bitsByPath[path]&mask == 0 {
		return NoWatcher
	}
	s.setBits(state, path, state.bitsByPath[path]&^mask)
	return OK
}

func bitsOfWatcherType(watcherType int32) (bits watchBits, ok bool) {
	switch watcherType {
	case watcherTypeChildren:
		return anyChildWatch, true
	case watcherTypeData:
		return anyDataWatch, true
	case watcherTypeAny:
		return anyWatch, true
	}
	return 0, false
}
