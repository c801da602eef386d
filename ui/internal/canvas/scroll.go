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
	Y, X       int // the first visible line and column
	pageHeight int // number of lines that MovePageUp and MovePageDown scroll; set by Draw
}

const (
	SideStep   = 8       // number of columns that MoveLeft and MoveRight scroll
	pastTheEnd = 1 << 30 // a line number so large that Draw clamps it to the last page
)

// Move scrolls the window by m. The position may be out of range until the next Draw clamps it.
func (s *Scroll) Move(m Movement) {
	switch m {
	case MoveUp:
		s.Y--
	case MoveDown:
		s.Y++
	case MovePageUp:
		s.Y -= max(1, s.pageHeight)
	case MovePageDown:
		s.Y += max(1, s.pageHeight)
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
	// Don't scroll past the last line, or past the end of the widest one.
	s.Y = max(0, min(s.Y, len(lines)-a.H))
	if s.X > 0 {
		s.X = max(0, min(s.X, maxWidth(lines)-a.W))
	}

	// The "more lines" row covers one line, which paging must not skip.
	s.pageHeight = a.H
	if len(lines) > a.H {
		s.pageHeight--
	}

	if below := len(lines) - s.Y - a.H; below > 0 {
		lastRow := a.TakeLast(1)
		hidden := below + 1 // including the line that lastRow covers
		lastRow.Put(0, 0, Faint, fmt.Sprintf("↓ %d more lines", hidden))
	}
	drawLines(a, lines, *s)
}

// maxWidth returns the width of the widest line.
func maxWidth(lines []Line) int {
	widest := 0
	for _, l := range lines {
		widest = max(widest, Width(l.Text()))
	}
	return widest
}
