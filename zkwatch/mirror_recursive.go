package zkwatch

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file implements a Mirror for ZooKeeper 3.6 and later. One recursive watch on each root
// reports every znode that is created, changed or deleted below it, so an event leads to at most a
// reread of that znode.
//
// An event can arrive while a read of the same znode is in flight. Three fields of the znode's
// state resolve that race:
//
//   - seq says how new the state is. An event or a result with a lower number is ignored.
//   - rereadAfter is the number of the newest event. A result with a lower number is outdated.
//   - pendingReads counts the reads in flight. The last of them is repeated if it is outdated.
//
// A parameter named path excludes the chroot, but read.path includes it.

// addRecursiveWatches sets a recursive watch on each root, without waiting for the responses. If the
// server rejects a watch, the connection is closed.
func (m *Mirror) addRecursiveWatches(l *link) {
	fullPaths := make([]string, len(m.roots))
	for i, root := range m.roots {
		fullPaths[i] = m.c.joinChroot(root)
	}

	// The connection drops events for which the session has no watch on record.
	l.s.mu.Lock()
	l.s.watches.recursiveRoots = fullPaths
	l.s.mu.Unlock()

	for _, fullPath := range fullPaths {
		encode := func(e *encoder) {
			e.str(fullPath)
			e.int32(persistentRecursiveMode)
		}
		l.send(opAddWatch, encode, func(resp response) {
			if resp.lost || resp.code == model.CodeOK {
				return
			}
			// A server that is merely busy gets the same request on the next connection. After any
			// other error, treat it as an old server, which makes the mirror use one-shot watches.
			if resp.code != model.CodeThrottledOp {
				m.c.support.learn(l.server, response{code: model.CodeUnimplemented})
			}
			l.close(&PathError{Op: "addWatch", Path: fullPath, Code: resp.code})
		})
	}
}

// queueDataRead queues the read of a znode's data, and marks the znode as visited.
func (m *Mirror) queueDataRead(r read) {
	m.progress.Found++
	m.markVisited(m.pathOf(r))
	m.queue(r)
}

// handleRecursiveEvent reports a deleted znode, or rereads one that was created or changed.
func (m *Mirror) handleRecursiveEvent(event mirrorMessage) {
	z := m.known.get(event.path)
	if event.seq <= z.seq {
		return // a later read already reflects the change
	}
	if event.watchKind == model.NodeDeleted {
		m.reportDeleted(event, z)
		return
	}

	// If a read is already pending, wait for it. It is repeated if it turns out to predate the event.
	z.rereadAfter = event.seq
	m.known.put(event.path, z)
	if z.pendingReads == 0 {
		m.queueDataRead(read{path: m.c.joinChroot(event.path)})
	}
}

// handleRecursiveResult applies the result of a read, and queues the reads that follow from it.
func (m *Mirror) handleRecursiveResult(r read, res *readResult) {
	if r.kind == readChildren {
		m.completeRead(r, res)
		m.addListing(r, res)
		return
	}

	m.progress.Read++
	z := m.completeRead(r, res)

	// If the znode's name was a wrong guess, ask its parent for the real names.
	if r.guess.mayBeWrong(res) {
		m.queue(read{path: znode.ParentPath(r.path), kind: readChildren})
	}

	isOutdated := z.rereadAfter > res.seq
	switch {
	case isOutdated && z.pendingReads == 0:
		m.queueDataRead(read{path: r.path})
	case m.state == copySynced:
		// Each new child comes with an event of its own.
	case res.code == model.CodeOK:
		m.findChildren(r, res)
	}
	m.lastDataPath = m.pathOf(r)
}

// completeRead records that a read is no longer in flight, delivers its result if that is news, and
// returns the znode's new state.
func (m *Mirror) completeRead(r read, res *readResult) znodeState {
	path := m.pathOf(r)
	z := m.known.get(path)
	z.pendingReads--
	z.pass = m.pass

	// A list of children changes the znode's own state only if access was denied.
	describesZnode := r.kind != readChildren || res.code == model.CodeNoAuth
	if describesZnode && res.seq > z.seq {
		z = m.apply(path, z, res)
	}

	m.storeOrForget(path, z)
	return z
}
