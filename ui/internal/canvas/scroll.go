package canvas

import "fmt"

// A Movement is a cursor or scroll motion, such as up one line or down one page.
type Movement uint8

const (
	MoveUp Movement = iota + 1
	MoveDown
	MovePageUp
	MovePageDown
	MoveHome
	MoveEnd
	MoveLeft
	MoveRight
)

// A Scroll holds the scroll position of a window onto a list of lines.
type Scroll struct {
	Y, X int // first line, first column
	page int // lines of one movement by a page
}

const (
	SideStep   = 8       // columns of one movement to the left or right
	pastTheEnd = 1 << 30 // a line that the next Draw replaces with the last one
)

// Move scrolls the window by m. The position may be out of range until the next Draw clamps it.
func (s *Scroll) Move(m Movement) {
	switch m {
	case MoveUp:
		s.Y--
	case MoveDown:
		s.Y++
	case MovePageUp:
		s.Y -= max(1, s.page)
	case MovePageDown:
		s.Y += max(1, s.page)
	case MoveHome:
		s.Y = 0
		s.X = 0
	case MoveEnd:
		s.Y = pastTheEnd
	case MoveLeft:
		s.X = max(0, s.X-SideStep)
	case MoveRight:
		s.X += SideStep
	}
}

// Draw draws lines at the current scroll position. If more lines remain below the window, the last
// row shows how many.
func (s *Scroll) Draw(a Area, lines []Line) {
	s.fit(len(lines), a.H)
	if s.X > 0 {
		s.X = max(0, min(s.X, longest(lines)-a.W))
	}
	if len(lines) > a.H {
		s.page--
	}
	if rest := len(lines) - s.Y - a.H; rest > 0 {
		a.TakeLast(1).Put(0, 0, Faint, fmt.Sprintf("↓ %d more lines", rest+1))
	}
	drawLines(a, lines, *s)
}

func longest(lines []Line) int {
	n := 0
	for _, l := range lines {
		n = max(n, Width(l.Text()))
	}
	return n
}

// fit keeps a window of h lines within n lines.
func (s *Scroll) fit(n, h int) {
	s.page = h
	s.Y = max(0, min(s.Y, n-h))
}
