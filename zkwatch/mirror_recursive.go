package zkwatch

import (
	"strings"

	"kstate/model"
)

// This file implements a Mirror for ZooKeeper 3.6 and later. One recursive watch on each root
// reports every znode that is created, changed or deleted below it, so an event leads to at most a
// reread of that znode. Children need to be found only during a pass (a complete read of the tree).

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

// visitWithChild queues the reads of a znode and of its guessed child (see guessedChild). It returns
// false and queues nothing if this pass has already visited the znode.
//
// child is "/name", or "" if there is no guess. deepestPath is the znode's path, with the chroot,
// followed by child. Both reads use this one string, which saves an allocation for each partition.
// seq identifies the response that revealed the znode.
func (m *Mirror) visitWithChild(deepestPath, child string, seq uint64, guess partitionGuess) bool {
	znodeRead := read{path: strings.TrimSuffix(deepestPath, child), guess: guess}
	path := m.pathOf(znodeRead)
	if !m.needsVisit(path) {
		m.recordListedAgain(path, seq)
		return false
	}

	// Read the child first, so that the znode's result can show whether that is its only child.
	if child != "" {
		childRead := read{path: deepestPath}
		if m.known.get(m.pathOf(childRead)).pass != m.pass {
			m.queueDataRead(childRead)
		}
	}
	m.queueDataRead(znodeRead)
	return true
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
	path := m.pathOf(r)
	z := m.known.get(path)
	z.pendingReads--
	z.pass = m.pass
	isNewest := res.seq > z.seq

	if r.kind == readChildren {
		// A list of children changes the znode's own state only if access was denied.
		if isNewest && res.code == model.CodeNoAuth {
			z = m.apply(path, z, res)
		}
		m.storeOrForget(path, z)
		m.addListing(r, res)
		return
	}

	m.progress.Read++
	m.progress.Bytes += int64(len(res.data))
	if isNewest {
		z = m.apply(path, z, res)
	}
	m.storeOrForget(path, z)

	if r.guess.mayBeWrong(res) {
		m.queue(read{path: model.ParentPath(r.path), kind: readChildren})
	}

	outdated := z.rereadAfter > res.seq
	switch {
	case outdated && z.pendingReads == 0:
		m.queueDataRead(read{path: r.path})
	case m.state == copySynced:
		// Each new child comes with an event of its own.
	case res.code == model.CodeOK:
		m.findChildren(r, res)
	}
	m.lastDataPath = path
}

// findChildren queues the reads that find the children of the znode that r has read, unless this
// pass already has them all.
func (m *Mirror) findChildren(r read, res *readResult) {
	path := m.pathOf(r)
	children := int(res.stat.NumChildren)
	if children == 0 || (children == 1 && m.foundGuessedChild(path)) {
		return
	}

	guessed := m.visitGuessedPartitions(r, res)
	if !guessed {
		m.queue(read{path: r.path, kind: readChildren})
	}
	m.addExpected(path, children)
}

// foundGuessedChild reports whether this pass has found the guessed child of the znode at path.
func (m *Mirror) foundGuessedChild(path string) bool {
	child := guessedChild(path)
	if child == "" {
		return false
	}

	// The child was usually read just before its parent. Reusing its path saves an allocation.
	childPath := m.lastDataPath
	if rest, ok := strings.CutPrefix(childPath, path); !ok || rest != child {
		childPath = path + child
	}

	z := m.known.get(childPath)
	return z.exists && z.pass == m.pass
}
