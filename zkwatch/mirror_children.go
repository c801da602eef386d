package zkwatch

import (
	"strings"

	"kstate/model"
)

// A listing holds the names of a znode's children that the mirror hasn't read yet. The read for each child is
// built only when it is needed, because it takes five times as much memory as the name.
type listing struct {
	parent string // with the chroot, and without a slash at its end
	names  []string
	guess  string // see guessedGrandchild
	seq    uint64 // of the answer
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

// expect counts the children of a znode before they are listed, with the child that each probably has.
func (m *Mirror) expect(path string, children int) {
	if guessedGrandchild(path) != "" {
		children *= 2
	}
	m.expected += children
	m.c.opt.reportFound(m.expected)
}

// list notes the children in an answer for visitListed.
func (m *Mirror) list(r read, v *value) {
	if len(v.children) == 0 {
		return
	}
	path := m.path(r)
	if m.unvisited += len(v.children); m.plausible(model.ChildPath(path, v.children[0])) {
		m.listed = append(m.listed, listing{strings.TrimSuffix(r.path, "/"), v.children, guessedGrandchild(path), v.seq})
	}
}

// visitListed queues as many reads as could be sent at once.
func (m *Mirror) visitListed() {
	for len(m.listed) > 0 && m.bulk.hungry() {
		l := &m.listed[0]
		m.visitWithGuess(l.parent+"/"+l.names[0]+l.guess, len(l.guess), l.seq, 0)
		m.unvisited--
		if l.names = l.names[1:]; len(l.names) == 0 {
			m.listed[0], m.listed = listing{}, m.listed[1:]
		}
	}
	if len(m.listed) == 0 {
		m.listed = nil
	}
}

// visitGuessed visits the partitions of a small topic. It returns false if the znode's children must be listed.
func (m *Mirror) visitGuessed(parent string, v *value) bool {
	path := m.path(read{path: parent})
	states := guessedStates(path, &v.stat)
	for _, end := range states {
		if !m.visitWithGuess(parent+end, len(stateChild), v.seq, guessBelow(&v.stat)) {
			return false
		}
	}
	return states != nil && m.plausible(path)
}

// visitAll visits the children in an answer at once, as one-shot watches need it.
func (m *Mirror) visitAll(path string, v *value) {
	for _, name := range v.children {
		child := model.ChildPath(path, name)
		if !m.plausible(child) {
			return
		}
		m.visit(child, v.seq)
	}
	m.c.opt.reportFound(m.progress.Found)
}

// plausible tells whether the tree can still be real, with that znode. If not, the mirror gives up.
func (m *Mirror) plausible(path string) bool {
	if m.endless == nil {
		m.endless = m.c.checkEnd(path, max(m.known.count, m.unvisited)) // after the first pass, most are in both
	}
	return m.endless == nil
}
