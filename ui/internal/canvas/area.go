package canvas

// An Area is a rectangular region of a canvas. Drawing methods take coordinates relative to its top
// left corner and clip their output to its bounds.
type Area struct {
	canvas     *Canvas
	X, Y, W, H int // position and size on the canvas, in cells
}

// Sub returns the w by h rectangle at (x, y) within the area, clipped to the area's bounds.
func (a Area) Sub(x, y, w, h int) Area {
	x = clamp(x, a.W)
	y = clamp(y, a.H)
	w = clamp(w, a.W-x)
	h = clamp(h, a.H-y)
	return Area{canvas: a.canvas, X: a.X + x, Y: a.Y + y, W: w, H: h}
}

// clamp returns n limited to the range from 0 to limit.
func clamp(n, limit int) int { return min(max(n, 0), limit) }

// Has reports whether the area contains the cell (x, y), given in canvas coordinates.
func (a Area) Has(x, y int) bool { return x >= a.X && x < a.X+a.W && y >= a.Y && y < a.Y+a.H }

// At returns the cell at (x, y), relative to the area.
func (a Area) At(x, y int) Cell { return a.canvas.cells[a.cellIndex(x, y)] }

// cellIndex converts coordinates relative to the area to an index into the canvas's cells.
func (a Area) cellIndex(x, y int) int { return (a.Y+y)*a.canvas.width + a.X + x }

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
func (a Area) Put(x, y int, style Style, s string) int {
	if y < 0 || y >= a.H || x < 0 || x >= a.W {
		return x
	}
	if a.canvas.ASCII {
		s = withASCIIArrows(s)
	}

	for len(s) > 0 {
		glyph, width, size := firstGlyph(s)
		if x+width > a.W {
			a.canvas.set(a.X+a.W-1, a.Y+y, Cell{Ellipsis, style})
			return a.W
		}

		a.canvas.set(a.X+x, a.Y+y, Cell{glyph, style})
		if width == 2 {
			a.canvas.set(a.X+x+1, a.Y+y, Cell{secondHalf, style})
		}
		x += width
		s = s[size:]
	}
	return x
}

// PutIn draws s at (x, y), truncating it to w columns.
func (a Area) PutIn(x, y, w int, style Style, s string) {
	a.Sub(x, y, w, 1).Put(0, 0, style, s)
}

// PutRight draws s right-aligned so that it ends just before column x, and returns its starting column.
func (a Area) PutRight(x, y int, style Style, s string) int {
	start := max(0, x-Width(s))
	a.PutIn(start, y, x-start, style, s)
	return start
}

// Fill repeats a glyph across w columns, starting at (x, y). The glyph must be one cell wide.
func (a Area) Fill(x, y, w int, style Style, glyph string) {
	if y < 0 || y >= a.H {
		return
	}
	for column := max(x, 0); column < min(x+w, a.W); column++ {
		a.canvas.set(a.X+column, a.Y+y, Cell{glyph, style})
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
		a.canvas.cells[a.cellIndex(x, y)].Style |= Selected
	}
}

// Dim replaces every style in the area with Faint. It is used for the content behind a dialog.
func (a Area) Dim() {
	for y := range a.H {
		start := a.cellIndex(0, y)
		row := a.canvas.cells[start : start+a.W]
		for x := range row {
			if row[x].Text == " " {
				// Spaces get no style, so that Encode can drop them from the end of a row.
				row[x] = blank
			} else {
				row[x].Style = Faint
			}
		}
	}
}

// Restyle sets the style of every cell in the area, leaving the text unchanged.
func (a Area) Restyle(style Style) {
	for y := range a.H {
		for x := range a.W {
			a.canvas.cells[a.cellIndex(x, y)].Style = style
		}
	}
}
