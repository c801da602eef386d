package ui

// column is one column of a table.
type column struct {
	title string
	width int
	right bool
	gap   int // cells behind it, besides the usual one
}

// table draws rows of text under titles.
type table []column

// place calls put with the place of each column.
func (t table) place(put func(i, x, w int)) {
	x := 0
	for i, c := range t {
		put(i, x, c.width)
		x += c.width + 1 + c.gap
	}
}

// header draws the titles and returns the area below.
func (t table) header(a area) area {
	t.place(func(i, x, w int) { t.put(a, i, x, 0, w, faint, t[i].title) })
	return a.Below(1)
}

// row draws one text in each column.
func (t table) row(a area, y int, st style, values ...string) {
	t.place(func(i, x, w int) {
		if i < len(values) {
			t.put(a, i, x, y, w, st, values[i])
		}
	})
}

func (t table) put(a area, i, x, y, w int, st style, s string) {
	cut := a.Sub(x, y, w, 1)
	if t[i].right {
		cut.PutRight(cut.w, 0, st, s)
		return
	}
	cut.Put(0, 0, st, s)
}
