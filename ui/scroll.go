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
	Y, X   int // first line, first column
	page   int
	Hidden int // columns that can be scrolled to besides those of its own lines
}

const sideStep = 8 // columns

func (s *scroll) Move(m movement) {
	switch m {
	case moveUp:
		s.Y--
	case moveDown:
		s.Y++
	case movePageUp:
		s.Y -= max(1, s.page)
	case movePageDown:
		s.Y += max(1, s.page)
	case moveHome:
		s.Y, s.X = 0, 0
	case moveEnd:
		s.Y = 1 << 30
	case moveLeft:
		s.X = max(0, s.X-sideStep)
	case moveRight:
		s.X += sideStep
	}
}

// Draw shows the lines from y on. If not all fit, the last row counts the missing ones.
func (s *scroll) Draw(a area, c columns) {
	n := c.Height(a.W)
	s.fit(n, a.H)
	if s.X > 0 {
		s.X = max(0, min(s.X, max(c.Hidden(a.W), s.Hidden)))
	}
	if n > a.H {
		s.page--
	}
	c.Draw(a, *s)
}

// fit keeps a window of h lines within n lines.
func (s *scroll) fit(n, h int) {
	s.page = h
	s.Y = max(0, min(s.Y, n-h))
}
