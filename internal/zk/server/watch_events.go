package server

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file turns the changes of a committed transaction into watch events. An event goes to the
// watchers at its own path and to those with a recursive watch on an ancestor. watch.go describes
// how the watches are stored.

// publish sends the events of a committed transaction, in the order of its changes. A change of an
// ACL causes no event.
func (s *Store) publish(changes []change) {
	if len(s.watchersByPath) == 0 {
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
			for _, state := range s.watchersByPath[ancestor] {
				if matchesFromAncestor(kind, state.bitsByPath[ancestor]) {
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

	list := s.watchersByPath[path]
	for i := 0; i < len(list); {
		state := list[i]
		bits := state.bitsByPath[path]
		if matchesAtPath(kind, bits) {
			targets = s.appendTarget(targets, state)
		}
		if bits&usedUp != 0 {
			s.setBits(state, path, bits&^usedUp)
			list = s.watchersByPath[path]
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
func matchesAtPath(kind model.WatchKind, bits watchBits) bool {
	switch kind {
	case model.NodeDeleted:
		return bits&anyWatch != 0
	case model.NodeChildrenChanged:
		// A recursive watch gets the child's own event instead.
		persistent := bits&bitChildPersistent != 0 && bits&bitRecursive == 0
		return persistent || bits&bitChildOnce != 0
	}
	return bits&anyDataWatch != 0
}

// matchesFromAncestor reports whether the watches at an ancestor of an event's path match the event.
// removeWatches may have removed one of a recursive watch's two persistent bits. A watch that has
// only bitChildPersistent left sees only deletions.
func matchesFromAncestor(kind model.WatchKind, bits watchBits) bool {
	return bits&bitRecursive != 0 && (kind == model.NodeDeleted || bits&bitDataPersistent != 0)
}
