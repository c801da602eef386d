package zkwatch

import "strings"

// This file finds a znode's children while a Mirror with recursive watches reads the whole tree.
// Listing children costs a read, so the mirror guesses the names that Kafka's layout makes likely.
// For example, it reads .../partitions/0/state together with .../partitions/0. If the latter turns
// out to have one child, the guess was complete. Otherwise the mirror lists the children after all.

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
