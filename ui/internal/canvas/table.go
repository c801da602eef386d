package canvas

// A Column describes the title, width and alignment of one Table column.
type Column struct {
	Title string
	Width int // 0 hides the column
	Right bool
	Extra int // cells behind it, in addition to Gap
}

// A Table is a set of fixed-width columns for drawing a header and rows of text.
type Table []Column

// Place calls the given function for each column, passing the column's index, starting position and width.
func (t Table) Place(put func(i, x, w int)) {
	x := 0
	for i, c := range t {
		put(i, x, c.Width)
		if c.Width > 0 {
			x += c.Width + Gap + c.Extra
		}
	}
}

// Width returns the number of cells from the start of the first column to the end of the last visible one.
func (t Table) Width() int {
	end := 0
	t.Place(func(_, x, w int) {
		if w > 0 {
			end = x + w
		}
	})
	return end
}

// Header draws the column titles in the area's first row and returns the rest of the area.
func (t Table) Header(a Area) Area {
	t.Place(func(i, x, w int) { t.put(a, i, x, 0, w, Faint, t[i].Title) })
	return a.Below(1)
}

// Row draws the given values in row y of the area, one per column.
func (t Table) Row(a Area, y int, st Style, values ...string) {
	t.Place(func(i, x, w int) {
		if i < len(values) {
			t.put(a, i, x, y, w, st, values[i])
		}
	})
}

func (t Table) put(a Area, i, x, y, w int, st Style, s string) {
	cut := a.Sub(x, y, w, 1)
	if t[i].Right {
		cut.PutRight(cut.W, 0, st, s)
		return
	}
	cut.Put(0, 0, st, s)
}
