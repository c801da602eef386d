package ui

// movement is a way to move a cursor or to scroll.
type movement uint8

const (
	moveUp movement = iota + 1
	moveDown
	movePageUp
	movePageDown
	moveHome
	moveEnd
	moveLeft
	moveRight
)

// scroll is a window over numbered lines.
type scroll struct {
	y, x   int // first line, first column
	page   int
	hidden int // columns that can be scrolled to besides those of its own lines
}

const sideStep = 8 // columns

func (s *scroll) move(m movement) {
	switch m {
	case moveUp:
		s.y--
	case moveDown:
		s.y++
	case movePageUp:
		s.y -= max(1, s.page)
	case movePageDown:
		s.y += max(1, s.page)
	case moveHome:
		s.y, s.x = 0, 0
	case moveEnd:
		s.y = 1 << 30
	case moveLeft:
		s.x = max(0, s.x-sideStep)
	case moveRight:
		s.x += sideStep
	}
}

// draw shows the lines from y on. If not all fit, the last row counts the missing ones.
func (s *scroll) draw(a area, c columns) {
	n := c.height(a.w)
	s.fit(n, a.h)
	if s.x > 0 {
		s.x = max(0, min(s.x, max(c.hidden(a.w), s.hidden)))
	}
	if n > a.h {
		s.page--
	}
	c.draw(a, *s)
}

// fit keeps a window of h lines within n lines.
func (s *scroll) fit(n, h int) {
	s.page = h
	s.y = max(0, min(s.y, n-h))
}
