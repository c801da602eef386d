package canvas

// An Area is a rectangular region of a canvas. Drawing methods take coordinates relative to its top
// left corner and clip their output to its bounds.
type Area struct {
	c          *Canvas
	X, Y, W, H int
}

// Sub returns the w by h rectangle at (x, y) within the area, clipped to the area's bounds.
func (a Area) Sub(x, y, w, h int) Area {
	x = clamp(x, a.W)
	y = clamp(y, a.H)
	w = clamp(w, a.W-x)
	h = clamp(h, a.H-y)
	return Area{c: a.c, X: a.X + x, Y: a.Y + y, W: w, H: h}
}

// clamp keeps n between 0 and most.
func clamp(n, most int) int { return min(max(n, 0), most) }

// Has reports whether the area contains the cell (x, y), given in canvas coordinates.
func (a Area) Has(x, y int) bool { return x >= a.X && x < a.X+a.W && y >= a.Y && y < a.Y+a.H }

// At returns the cell at (x, y), relative to the area.
func (a Area) At(x, y int) Cell { return a.c.cells[(a.Y+y)*a.c.w+a.X+x] }

// Below returns the area without its first n rows.
func (a Area) Below(n int) Area { return a.Sub(0, n, a.W, a.H-n) }

// Take removes the first n rows from the area and returns them.
func (a *Area) Take(n int) Area {
	first := a.Sub(0, 0, a.W, n)
	*a = a.Below(first.H)
	return first
}

// TakeLast removes the last n rows from the area and returns them.
func (a *Area) TakeLast(n int) Area {
	last := a.Below(a.H - n)
	a.H -= last.H
	return last
}

// TakeLeft removes the first w columns from the area and returns them.
func (a *Area) TakeLeft(w int) Area {
	left := a.Sub(0, 0, w, a.H)
	*a = a.Sub(left.W, 0, a.W, a.H)
	return left
}

// Put draws s at (x, y) and returns the column that follows it. If s doesn't fit, it is truncated
// with an ellipsis.
func (a Area) Put(x, y int, st Style, s string) int {
	if y < 0 || y >= a.H || x < 0 || x >= a.W {
		return x
	}
	if a.c.ASCII {
		s = withASCIIArrows(s)
	}
	for len(s) > 0 {
		text, width, size := glyph(s)
		if x+width > a.W {
			a.c.set(a.X+a.W-1, a.Y+y, Cell{Ellipsis, st})
			return a.W
		}
		a.c.set(a.X+x, a.Y+y, Cell{text, st})
		if width == 2 {
			a.c.set(a.X+x+1, a.Y+y, Cell{"", st})
		}
		x += width
		s = s[size:]
	}
	return x
}

// PutIn draws s at (x, y), truncating it to w columns.
func (a Area) PutIn(x, y, w int, st Style, s string) {
	a.Sub(x, y, w, 1).Put(0, 0, st, s)
}

// PutRight draws s right-aligned so that it ends just before column x, and returns its starting column.
func (a Area) PutRight(x, y int, st Style, s string) int {
	from := max(0, x-Width(s))
	a.PutIn(from, y, x-from, st, s)
	return from
}

// Fill repeats the character g across w columns, starting at (x, y).
func (a Area) Fill(x, y, w int, st Style, g string) {
	if y < 0 || y >= a.H {
		return
	}
	for i := max(x, 0); i < min(x+w, a.W); i++ {
		a.c.set(a.X+i, a.Y+y, Cell{g, st})
	}
}

// Clear blanks the area.
func (a Area) Clear() {
	for y := range a.H {
		a.Fill(0, y, a.W, Plain, " ")
	}
}

// Select highlights row y as the selected row.
func (a Area) Select(y int) {
	if y < 0 || y >= a.H {
		return
	}
	for x := range a.W {
		a.c.cells[(a.Y+y)*a.c.w+a.X+x].Style |= Selected
	}
}

// Dim replaces every style in the area with Faint. It is used for the content behind a dialog.
func (a Area) Dim() {
	for y := range a.H {
		row := a.c.cells[(a.Y+y)*a.c.w+a.X:][:a.W]
		for x := range row {
			row[x].Style = Faint
			if row[x].Text == " " {
				row[x] = blank
			}
		}
	}
}

// Restyle sets the style of every cell in the area, leaving the text unchanged.
func (a Area) Restyle(st Style) {
	for y := range a.H {
		for x := range a.W {
			a.c.cells[(a.Y+y)*a.c.w+a.X+x].Style = st
		}
	}
}
