package canvas

// Area is a rectangle of a canvas with its own origin. Nothing can be written outside
// of it.
type Area struct {
	c          *Canvas
	X, Y, W, H int
}

// Sub is a rectangle within the area. Parts outside are cut off.
func (a Area) Sub(x, y, w, h int) Area {
	x, y = min(max(x, 0), a.W), min(max(y, 0), a.H)
	w, h = min(max(w, 0), a.W-x), min(max(h, 0), a.H-y)
	return Area{c: a.c, X: a.X + x, Y: a.Y + y, W: w, H: h}
}

// Has reports whether the area contains a cell of the canvas.
func (a Area) Has(x, y int) bool { return x >= a.X && x < a.X+a.W && y >= a.Y && y < a.Y+a.H }

// At returns a cell of the area.
func (a Area) At(x, y int) Cell { return a.c.cells[(a.Y+y)*a.c.w+a.X+x] }

// Below is the area without its first n rows.
func (a Area) Below(n int) Area { return a.Sub(0, n, a.W, a.H-n) }

// Take returns the first n rows, which the area then no longer has.
func (a *Area) Take(n int) Area {
	first := a.Sub(0, 0, a.W, n)
	*a = a.Below(first.H)
	return first
}

// TakeLast is take for the last rows.
func (a *Area) TakeLast(n int) Area {
	last := a.Below(a.H - n)
	a.H -= last.H
	return last
}

// Put writes a text and returns the column after it. A text that does not fit ends in
// an ellipsis.
func (a Area) Put(x, y int, st Style, s string) int {
	if y < 0 || y >= a.H || x < 0 || x >= a.W {
		return x
	}
	for len(s) > 0 {
		g, gw, n := glyph(s)
		if x+gw > a.W {
			a.c.set(a.X+a.W-1, a.Y+y, Cell{Ellipsis, st})
			return a.W
		}
		a.c.set(a.X+x, a.Y+y, Cell{g, st})
		if gw == 2 {
			a.c.set(a.X+x+1, a.Y+y, Cell{"", st})
		}
		x, s = x+gw, s[n:]
	}
	return x
}

// PutIn writes a text into w columns.
func (a Area) PutIn(x, y, w int, st Style, s string) {
	a.Sub(x, y, w, 1).Put(0, 0, st, s)
}

// PutRight writes a text that ends before column x, and returns where it begins.
func (a Area) PutRight(x, y int, st Style, s string) int {
	from := max(0, x-Width(s))
	a.PutIn(from, y, x-from, st, s)
	return from
}

// Fill writes the same character into w columns.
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

// Select shows a row as selected.
func (a Area) Select(y int) {
	if y < 0 || y >= a.H {
		return
	}
	for x := range a.W {
		a.c.cells[(a.Y+y)*a.c.w+a.X+x].Style |= Selected
	}
}

// Frame draws a border with a title above and a legend below, and returns the area inside.
func (a Area) Frame(title string, legend Line) Area {
	if a.W < 2 || a.H < 2 {
		return a.Sub(0, 0, 0, 0)
	}
	a.Clear()
	a.Fill(1, 0, a.W-2, Border, "─")
	a.Fill(1, a.H-1, a.W-2, Border, "─")
	for y := 1; y < a.H-1; y++ {
		a.Put(0, y, Border, "│")
		a.Put(a.W-1, y, Border, "│")
	}
	a.Put(0, 0, Border, "╭")
	a.Put(a.W-1, 0, Border, "╮")
	a.Put(0, a.H-1, Border, "╰")
	a.Put(a.W-1, a.H-1, Border, "╯")
	a.Sub(2, 0, a.W-4, 1).Put(0, 0, Heading, " "+title+" ")
	a.Sub(2, a.H-1, a.W-4, 1).PutLine(0, legend)
	return a.Sub(2, 1, a.W-4, a.H-2)
}

// Split draws a line behind w columns, and returns both sides.
func (a Area) Split(w int) (left, right Area) {
	for y := range a.H {
		a.Put(w, y, Border, "│")
	}
	return a.Sub(0, 0, w, a.H), a.Sub(w+1, 0, a.W-w-1, a.H)
}

// Title draws the title of a view and returns the area below.
func (a Area) Title(name string, focused bool, info string) Area {
	st := Plain
	if focused {
		st = Heading
	}
	a.Fill(0, 0, a.W, Border, "─")
	x := a.Put(1, 0, st, " "+name+" ")
	if info != "" {
		a.Sub(x+1, 0, a.W-x-2, 1).Put(0, 0, Faint, " "+info+" ")
	}
	return a.Below(1)
}

// Dim takes the colours out of what lies behind a dialog.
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

// Restyle changes the style of an area, not its text.
func (a Area) Restyle(st Style) {
	for y := range a.H {
		for x := range a.W {
			a.c.cells[(a.Y+y)*a.c.w+a.X+x].Style = st
		}
	}
}
