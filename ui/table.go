package ui

// column is one column of a table.
type column struct {
	Title string
	Width int
	Right bool
	Gap   int // cells behind it, besides the usual one
}

// table draws rows of text under titles.
type table []column

// Place calls put with the place of each column.
func (t table) Place(put func(i, x, w int)) {
	x := 0
	for i, c := range t {
		put(i, x, c.Width)
		x += c.Width + 1 + c.Gap
	}
}

// Header draws the titles and returns the area below.
func (t table) Header(a area) area {
	t.Place(func(i, x, w int) { t.put(a, i, x, 0, w, faint, t[i].Title) })
	return a.Below(1)
}

// Row draws one text in each column.
func (t table) Row(a area, y int, st style, values ...string) {
	t.Place(func(i, x, w int) {
		if i < len(values) {
			t.put(a, i, x, y, w, st, values[i])
		}
	})
}

func (t table) put(a area, i, x, y, w int, st style, s string) {
	cut := a.Sub(x, y, w, 1)
	if t[i].Right {
		cut.PutRight(cut.W, 0, st, s)
		return
	}
	cut.Put(0, 0, st, s)
}
