package canvas

// A Column describes the title, width and alignment of one Table column.
type Column struct {
	Title      string
	Width      int  // 0 hides the column
	AlignRight bool // align the text to the right
	ExtraGap   int  // blank cells after the column, in addition to Gap
}

// A Table is a set of fixed-width columns for drawing a header and rows of text.
type Table []Column

// EachColumn calls visit for each column, passing the column's index, starting position and width.
func (t Table) EachColumn(visit func(i, x, w int)) {
	x := 0
	for i, column := range t {
		visit(i, x, column.Width)
		if column.Width > 0 {
			x += column.Width + Gap + column.ExtraGap
		}
	}
}

// Width returns the number of cells from the start of the first column to the end of the last visible one.
func (t Table) Width() int {
	end := 0
	t.EachColumn(func(_, x, w int) {
		if w > 0 {
			end = x + w
		}
	})
	return end
}

// Header draws the column titles in the area's first row and returns the rest of the area.
func (t Table) Header(a Area) Area {
	t.EachColumn(func(i, x, w int) {
		t[i].draw(a.Sub(x, 0, w, 1), Faint, t[i].Title)
	})
	return a.Below(1)
}

// Row draws the given values in row y of the area, one per column.
func (t Table) Row(a Area, y int, style Style, values ...string) {
	t.EachColumn(func(i, x, w int) {
		if i < len(values) {
			t[i].draw(a.Sub(x, y, w, 1), style, values[i])
		}
	})
}

// draw draws text in the one-row area a, with the column's alignment.
func (c *Column) draw(a Area, style Style, text string) {
	if c.AlignRight {
		a.PutRight(a.W, 0, style, text)
	} else {
		a.Put(0, 0, style, text)
	}
}
