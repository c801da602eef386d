package zkwatch

import "kstate/model"

// listing has the children of a znode that a mirror has still to visit. A name becomes a read only
// when its turn comes, because a read with its path is ten times as large.
type listing struct {
	parent string
	names  []string
	seq    uint64 // of the answer
}

// list notes the children in an answer for visitListed.
func (m *Mirror) list(path string, v *value) {
	if len(v.children) > 0 {
		m.listed = append(m.listed, listing{path, v.children, v.seq})
		m.unvisited += len(v.children)
	}
}

// visitListed queues as many reads as could be sent at once.
func (m *Mirror) visitListed() {
	for len(m.listed) > 0 && m.endless == nil && m.bulk.hungry() {
		l := &m.listed[0]
		m.unvisited--
		m.visitChild(l.parent, l.names[0], l.seq)
		if l.names = l.names[1:]; len(l.names) == 0 {
			m.listed[0], m.listed = listing{}, m.listed[1:]
		}
	}
}

// visitAll visits the children in an answer at once, as one-shot watches need it.
func (m *Mirror) visitAll(path string, v *value) {
	for i := 0; i < len(v.children) && m.endless == nil; i++ {
		m.visitChild(path, v.children[i], v.seq)
	}
	m.c.opt.found(m.progress.Found)
}

func (m *Mirror) visitChild(parent, name string, seq uint64) {
	path := model.ChildPath(parent, name)
	if m.endless = m.c.checkEnd(path, m.known.count+m.unvisited); m.endless == nil {
		m.visit(path, seq)
	}
}

// expect counts the children of a znode before they are listed, with the child that each probably has.
func (m *Mirror) expect(path string, children int) {
	if guessedChild(model.ChildPath(path, "0")) != "" {
		children *= 2
	}
	m.expected += children
	m.c.opt.found(m.expected)
}
