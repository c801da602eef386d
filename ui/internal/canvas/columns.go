package canvas

import (
	"fmt"
	"slices"
)

// TwoColumns is the width from which columns are side by side.
const TwoColumns = 70

// Columns are two lists of lines, side by side or, on a narrow screen, one above the
// other.
type Columns struct{ Left, Right []Line }

// Empty reports whether there are no lines.
func (c Columns) Empty() bool { return len(c.Left)+len(c.Right) == 0 }

// beside reports whether they are side by side in w columns.
func (c Columns) beside(w int) bool { return w >= TwoColumns && len(c.Right) > 0 }

// Height is how many rows they need in w columns.
func (c Columns) Height(w int) int {
	if c.beside(w) {
		return max(len(c.Left), len(c.Right))
	}
	return len(c.stacked())
}

// stacked returns them one above the other.
func (c Columns) stacked() []Line {
	if len(c.Left) == 0 || len(c.Right) == 0 {
		return slices.Concat(c.Left, c.Right)
	}
	return slices.Concat(c.Left, []Line{nil}, c.Right)
}

// Hidden is how many columns of the longest line do not fit into w columns.
func (c Columns) Hidden(w int) int {
	if !c.beside(w) {
		return max(longest(c.Left), longest(c.Right)) - w
	}
	half := LeftColumn(w)
	return max(longest(c.Left)-half, longest(c.Right)-(w-half-2))
}

func longest(lines []Line) int {
	n := 0
	for _, l := range lines {
		n = max(n, Width(l.Text()))
	}
	return n
}

// Draw shows the lines from s on. If not all fit, the last row counts the missing ones.
func (c Columns) Draw(a Area, s Scroll) {
	if rest := c.Height(a.W) - s.Y - a.H; rest > 0 && a.H > 0 {
		a.Put(0, a.H-1, Faint, fmt.Sprintf("↓ %d more lines", rest+1))
		a = a.Sub(0, 0, a.W, a.H-1)
	}
	if !c.beside(a.W) {
		drawLines(a, c.stacked(), s)
		return
	}
	half := LeftColumn(a.W)
	for y := range a.H {
		a.Put(half, y, Border, "│")
	}
	drawLines(a.Sub(0, 0, half, a.H), c.Left, s)
	drawLines(a.Sub(half+2, 0, a.W-half-2, a.H), c.Right, s)
}

// LeftColumn is the width of the left column. The right one has two cells less, for the
// line between them.
func LeftColumn(w int) int { return w / 2 }
