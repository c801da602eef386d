package ui

// area is a rectangle of a canvas with its own origin. Nothing can be written outside
// of it.
type area struct {
	c          *canvas
	x, y, w, h int
}

// sub is a rectangle within the area. Parts outside are cut off.
func (a area) sub(x, y, w, h int) area {
	x, y = min(max(x, 0), a.w), min(max(y, 0), a.h)
	w, h = min(max(w, 0), a.w-x), min(max(h, 0), a.h-y)
	return area{c: a.c, x: a.x + x, y: a.y + y, w: w, h: h}
}

// has reports whether the area contains a cell of the canvas.
func (a area) has(x, y int) bool { return x >= a.x && x < a.x+a.w && y >= a.y && y < a.y+a.h }

// at returns a cell of the area.
func (a area) at(x, y int) cell { return a.c.cells[(a.y+y)*a.c.w+a.x+x] }

// below is the area without its first n rows.
func (a area) below(n int) area { return a.sub(0, n, a.w, a.h-n) }

// take returns the first n rows, which the area then no longer has.
func (a *area) take(n int) area {
	first := a.sub(0, 0, a.w, n)
	*a = a.below(first.h)
	return first
}

// takeLast is take for the last rows.
func (a *area) takeLast(n int) area {
	last := a.below(a.h - n)
	a.h -= last.h
	return last
}

// put writes a text and returns the column after it. A text that does not fit ends in
// an ellipsis.
func (a area) put(x, y int, st style, s string) int {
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

// putIn writes a text into w columns.
func (a area) putIn(x, y, w int, st style, s string) {
	a.sub(x, y, w, 1).put(0, 0, st, s)
}

// putRight writes a text that ends before column x, and returns where it begins.
func (a area) putRight(x, y int, st style, s string) int {
	from := max(0, x-width(s))
	a.putIn(from, y, x-from, st, s)
	return from
}

// fill writes the same character into w columns.
func (a area) fill(x, y, w int, st style, g string) {
	if y < 0 || y >= a.h {
		return
	}
	for i := max(x, 0); i < min(x+w, a.w); i++ {
		a.c.set(a.x+i, a.y+y, cell{g, st})
	}
}

// clear blanks the area.
func (a area) clear() {
	for y := range a.h {
		a.fill(0, y, a.w, plain, " ")
	}
}

// mark shows a row as selected.
func (a area) mark(y int) {
	if y < 0 || y >= a.h {
		return
	}
	for x := range a.w {
		a.c.cells[(a.y+y)*a.c.w+a.x+x].style |= selected
	}
}

// frame draws a border with a title above and a legend below, and returns the area inside.
func (a area) frame(title string, legend line) area {
	if a.w < 2 || a.h < 2 {
		return a.sub(0, 0, 0, 0)
	}
	a.clear()
	a.fill(1, 0, a.w-2, border, "─")
	a.fill(1, a.h-1, a.w-2, border, "─")
	for y := 1; y < a.h-1; y++ {
		a.put(0, y, border, "│")
		a.put(a.w-1, y, border, "│")
	}
	a.put(0, 0, border, "╭")
	a.put(a.w-1, 0, border, "╮")
	a.put(0, a.h-1, border, "╰")
	a.put(a.w-1, a.h-1, border, "╯")
	a.sub(2, 0, a.w-4, 1).put(0, 0, heading, " "+title+" ")
	a.sub(2, a.h-1, a.w-4, 1).putLine(0, legend)
	return a.sub(2, 1, a.w-4, a.h-2)
}

// split draws a line behind w columns, and returns both sides.
func (a area) split(w int) (left, right area) {
	for y := range a.h {
		a.put(w, y, border, "│")
	}
	return a.sub(0, 0, w, a.h), a.sub(w+1, 0, a.w-w-1, a.h)
}

// title draws the title of a view and returns the area below.
func (a area) title(name string, focused bool, info string) area {
	st := plain
	if focused {
		st = heading
	}
	a.fill(0, 0, a.w, border, "─")
	x := a.put(1, 0, st, " "+name+" ")
	if info != "" {
		a.sub(x+1, 0, a.w-x-2, 1).put(0, 0, faint, " "+info+" ")
	}
	return a.below(1)
}

// dim takes the colours out of what lies behind a dialog.
func (a area) dim() {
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

// restyle changes the style of an area, not its text.
func (a area) restyle(st style) {
	for y := range a.h {
		for x := range a.w {
			a.c.cells[(a.y+y)*a.c.w+a.x+x].style = st
		}
	}
}
