package zkwatch

import (
	"strings"

	"kstate/model"
)

// A listing holds the names of a znode's children that the mirror hasn't read yet. The read for each child is
// built only when it is needed, because it takes five times as much memory as the name.
type mirrorListing struct {
	parent       string // with the chroot, and without a slash at its end
	names        []string
	guessedChild string // see guessedGrandchild
	seq          uint64 // of the answer
}

// guessedGrandchild is the guessedChild that the children of a znode have, if Kafka has named them.
func guessedGrandchild(path string) string {
	switch {
	case path == model.TopicsPath:
		return partitionsChild
	case model.ParsePath(path).Kind == model.TopicPartitionsZnode:
		return stateChild
	}
	return ""
}

// addExpected counts the children of a znode before they are listed, with the child that each probably has.
func (m *Mirror) addExpected(path string, children int) {
	if guessedGrandchild(path) != "" {
		children *= 2
	}
	m.expected += children
	m.c.opt.reportFound(m.expected)
}

// addListing notes the children in an answer for visitListed.
func (m *Mirror) addListing(r read, v *readResult) {
	if len(v.children) == 0 {
		return
	}
	path := m.pathOf(r)
	if m.listedNames += len(v.children); m.checkPlausible(model.ChildPath(path, v.children[0])) {
		m.listings = append(m.listings, mirrorListing{strings.TrimSuffix(r.path, "/"), v.children, guessedGrandchild(path), v.seq})
	}
}

// visitListed queues as many reads as could be sent at once.
func (m *Mirror) visitListed() {
	for len(m.listings) > 0 && m.bulk.wantsMore() {
		l := &m.listings[0]
		m.visitWithGuess(l.parent+"/"+l.names[0]+l.guessedChild, len(l.guessedChild), l.seq, 0)
		m.listedNames--
		if l.names = l.names[1:]; len(l.names) == 0 {
			m.listings[0], m.listings = mirrorListing{}, m.listings[1:]
		}
	}
	if len(m.listings) == 0 {
		m.listings = nil
	}
}

// visitGuessedPartitions visits the partitions of a small topic. It returns false if the znode's children must be listed.
func (m *Mirror) visitGuessedPartitions(parent string, v *readResult) bool {
	path := m.pathOf(read{path: parent})
	states := guessedStates(path, &v.stat)
	for _, end := range states {
		if !m.visitWithGuess(parent+end, len(stateChild), v.seq, guessBelow(&v.stat)) {
			return false
		}
	}
	return states != nil && m.checkPlausible(path)
}

// visitChildren visits the children in an answer at once, as one-shot watches need it.
func (m *Mirror) visitChildren(path string, v *readResult) {
	for _, name := range v.children {
		child := model.ChildPath(path, name)
		if !m.checkPlausible(child) {
			return
		}
		m.visit(child, v.seq)
	}
	m.c.opt.reportFound(m.progress.Found)
}

// checkPlausible tells whether the tree can still be real, with that znode. If not, the mirror gives up.
func (m *Mirror) checkPlausible(path string) bool {
	if m.endlessErr == nil {
		m.endlessErr = m.c.checkTreeSize(path, max(m.known.count, m.listedNames)) // after the first pass, most are in both
	}
	return m.endlessErr == nil
}
