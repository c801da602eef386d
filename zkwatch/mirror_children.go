package zkwatch

import (
	"strings"

	"kstate/model/znode"
)

// This file holds the ways in which a mirror visits a znode's children, that is, queues their reads.
// With recursive watches, it guesses the partitions of a small topic, and otherwise lists the children
// and visits them a few batches at a time. With one-shot watches, it visits them all at once.

// A mirrorListing holds the names of a znode's children that the mirror hasn't visited yet. The read
// for each child is built only when it is needed, because it takes five times as much memory as the name.
type mirrorListing struct {
	parent       string // with the chroot, and without a trailing slash
	names        []string
	guessedChild string // the child that each of these children probably has, as "/name", or ""
	seq          uint64 // the sequence number of the response that listed them
}

// guessedGrandchild returns the child that Kafka creates under each of path's children, as "/name".
// It returns "" if there is none.
func guessedGrandchild(path string) string {
	switch {
	case path == znode.TopicsPath:
		return partitionsChild
	case znode.ParsePath(path).Kind == znode.TopicPartitionsKind:
		return stateChild
	}
	return ""
}

// addExpected adds path's children, and the child that each probably has, to the estimated size of
// the tree. This lets progress reports include znodes that haven't been listed yet.
func (m *Mirror) addExpected(path string, children int) {
	m.expectedZnodes += children
	if guessedGrandchild(path) != "" {
		m.expectedZnodes += children
	}
}

// addListing saves the children that the read r has returned, for visitListed.
func (m *Mirror) addListing(r read, res *readResult) {
	if len(res.children) == 0 {
		return
	}

	path := m.pathOf(r)
	m.listedNames += len(res.children)
	m.detectEndlessTree(znode.ChildPath(path, res.children[0]))
	if m.treeIsEndless() {
		return
	}

	m.listings = append(m.listings, mirrorListing{
		parent:       strings.TrimSuffix(r.path, "/"),
		names:        res.children,
		guessedChild: guessedGrandchild(path),
		seq:          res.seq,
	})
}

// visitListed visits listed children until as many reads are queued as could be sent at once.
func (m *Mirror) visitListed() {
	for len(m.listings) > 0 && m.bulk.wantsMore() {
		listing := &m.listings[0]
		deepestPath := listing.parent + "/" + listing.names[0] + listing.guessedChild
		m.visitWithChild(deepestPath, listing.guessedChild, listing.seq, notGuessed)

		m.listedNames--
		listing.names = listing.names[1:]
		if len(listing.names) == 0 {
			m.listings[0] = mirrorListing{} // release the names
			m.listings = m.listings[1:]
		}
	}

	if len(m.listings) == 0 {
		m.listings = nil // release the array
	}
}

// visitGuessedPartitions visits the children of the znode that r has read, if they are the partitions
// of a small topic and so can be guessed. It returns false if the children must be listed instead.
func (m *Mirror) visitGuessedPartitions(r read, res *readResult) bool {
	path := m.pathOf(r)
	stateSuffixes := guessedStates(path, &res.stat)
	if stateSuffixes == nil {
		return false
	}

	guess := guessBelow(&res.stat)
	for _, suffix := range stateSuffixes {
		// If the partition was visited before, no read is queued that could verify the guess.
		queued := m.visitWithChild(r.path+suffix, stateChild, res.seq, guess)
		if !queued {
			return false
		}
	}

	m.detectEndlessTree(path)
	return !m.treeIsEndless()
}

// visitChildren visits all the listed children of path at once. It is used with one-shot watches.
func (m *Mirror) visitChildren(path string, res *readResult) {
	for _, name := range res.children {
		child := znode.ChildPath(path, name)
		m.detectEndlessTree(child)
		if m.treeIsEndless() {
			return
		}
		m.visit(child, res.seq)
	}
}

// detectEndlessTree makes the mirror give up if the tree is too large to be real, or if the newly
// found path is too deep.
func (m *Mirror) detectEndlessTree(path string) {
	if m.treeIsEndless() {
		return
	}
	// Don't add the two counts. After the first pass, most listed znodes are also known.
	m.endlessErr = m.c.checkTreeSize(path, max(m.known.count, m.listedNames))
}
