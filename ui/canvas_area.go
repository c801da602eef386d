package ui

// area is a rectangle of a canvas with its own origin. Nothing can be written outside
// of it.
type area struct {
	c          *canvas
	x, y, w, h int
}

// Sub is a rectangle within the area. Parts outside are cut off.
func (a area) Sub(x, y, w, h int) area {
	x, y = min(max(x, 0), a.w), min(max(y, 0), a.h)
	w, h = min(max(w, 0), a.w-x), min(max(h, 0), a.h-y)
	return area{c: a.c, x: a.x + x, y: a.y + y, w: w, h: h}
}

// Has reports whether the area contains a cell of the canvas.
func (a area) Has(x, y int) bool { return x >= a.x && x < a.x+a.w && y >= a.y && y < a.y+a.h }

// At returns a cell of the area.
func (a area) At(x, y int) cell { return a.c.cells[(a.y+y)*a.c.w+a.x+x] }

// Below is the area without its first n rows.
func (a area) Below(n int) area { return a.Sub(0, n, a.w, a.h-n) }

// Take returns the first n rows, which the area then no longer has.
func (a *area) Take(n int) area {
	first := a.Sub(0, 0, a.w, n)
	*a = a.Below(first.h)
	return first
}

// TakeLast is take for the last rows.
func (a *area) TakeLast(n int) area {
	last := a.Below(a.h - n)
	a.h -= last.h
	return last
}

// Put writes a text and returns the column after it. A text that does not fit ends in
// an ellipsis.
func (a area) Put(x, y int, st style, s string) int {
	if y < 0 || y >= a.h || x < 0 || x >= a.w {
		return x
	}
	for len(s) > 0 {
		g, gw, n := glyph(s)
		if x+gw > a.w {
			a.c.set(a.x+a.w-1, a.y+y, cell{ellipsis, st})
			return a.w
		}
		a.c.set(a.x+x, a.y+y, cell{g, st})
		if gw == 2 {
			a.c.set(a.x+x+1, a.y+y, cell{"", st})
		}
		x, s = x+gw, s[n:]
	}
	return x
}

// PutIn writes a text into w columns.
func (a area) PutIn(x, y, w int, st style, s string) {
	a.Sub(x, y, w, 1).Put(0, 0, st, s)
}

// PutRight writes a text that ends before column x, and returns where it begins.
func (a area) PutRight(x, y int, st style, s string) int {
	from := max(0, x-width(s))
	a.PutIn(from, y, x-from, st, s)
	return from
}

// Fill writes the same character into w columns.
func (a area) Fill(x, y, w int, st style, g string) {
	if y < 0 || y >= a.h {
		return
	}
	for i := max(x, 0); i < min(x+w, a.w); i++ {
		a.c.set(a.x+i, a.y+y, cell{g, st})
	}
}

// Clear blanks the area.
func (a area) Clear() {
	for y := range a.h {
		a.Fill(0, y, a.w, plain, " ")
	}
}

// Select shows a row as selected.
func (a area) Select(y int) {
	if y < 0 || y >= a.h {
		return
	}
	for x := range a.w {
		a.c.cells[(a.y+y)*a.c.w+a.x+x].style |= selected
	}
}

// Frame draws a border with a title above and a legend below, and returns the area inside.
func (a area) Frame(title string, legend line) area {
	if a.w < 2 || a.h < 2 {
		return a.Sub(0, 0, 0, 0)
	}
	a.Clear()
	a.Fill(1, 0, a.w-2, border, "─")
	a.Fill(1, a.h-1, a.w-2, border, "─")
	for y := 1; y < a.h-1; y++ {
		a.Put(0, y, border, "│")
		a.Put(a.w-1, y, border, "│")
	}
	a.Put(0, 0, border, "╭")
	a.Put(a.w-1, 0, border, "╮")
	a.Put(0, a.h-1, border, "╰")
	a.Put(a.w-1, a.h-1, border, "╯")
	a.Sub(2, 0, a.w-4, 1).Put(0, 0, heading, " "+title+" ")
	a.Sub(2, a.h-1, a.w-4, 1).putLine(0, legend)
	return a.Sub(2, 1, a.w-4, a.h-2)
}

// Split draws a line behind w columns, and returns both sides.
func (a area) Split(w int) (left, right area) {
	for y := range a.h {
		a.Put(w, y, border, "│")
	}
	return a.Sub(0, 0, w, a.h), a.Sub(w+1, 0, a.w-w-1, a.h)
}

// Title draws the title of a view and returns the area below.
func (a area) Title(name string, focused bool, info string) area {
	st := plain
	if focused {
		st = heading
	}
	a.Fill(0, 0, a.w, border, "─")
	x := a.Put(1, 0, st, " "+name+" ")
	if info != "" {
		a.Sub(x+1, 0, a.w-x-2, 1).Put(0, 0, faint, " "+info+" ")
	}
	return a.Below(1)
}

// Dim takes the colours out of what lies behind a dialog.
func (a area) Dim() {
	for y := range a.h {
		row := a.c.cells[(a.y+y)*a.c.w+a.x:][:a.w]
		for x := range row {
			row[x].style = faint
			if row[x].text == " " {
				row[x] = blank
			}
		}
	}
}

// Restyle changes the style of an area, not its text.
func (a area) Restyle(st style) {
	for y := range a.h {
		for x := range a.w {
			a.c.cells[(a.y+y)*a.c.w+a.x+x].style = st
		}
	}
}
