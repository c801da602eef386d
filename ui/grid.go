package ui

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// A gridColumn describes one column of a list. The column is sized to fit its contents.
type gridColumn[R any] struct {
	title string
	field string         // that it shows, and is sorted by
	text  func(R) string // if not simply the field
}

func (k *rowKind[K, R]) cells(r R) []string {
	if k.columns == nil {
		return []string{k.fields[0].Text(r)}
	}
	out := make([]string, len(k.columns))
	for i, c := range k.columns {
		if c.text != nil {
			out[i] = c.text(r)
			continue
		}
		switch f := k.fields.Find(c.field); {
		case f.Number != nil:
			out[i] = itoa(f.Number(r))
		case f.Brokers != nil:
			out[i] = cmp.Or(model.JoinIDs(f.Brokers(r)), "-")
		default:
			out[i] = f.Text(r)
		}
	}
	return out
}

// cells are the texts of the selected row.
func (l *filteredList[K, R]) cells(f *model.Frame) []string {
	if r, ok := l.current(f); ok {
		return l.kind.cells(r)
	}
	return nil
}

func (l *filteredList[K, R]) titles() (out []string) {
	for _, c := range l.kind.columns {
		out = append(out, c.title)
	}
	return out
}

// sortBy sorts by a column, or the other way round if the list is sorted by it already.
func (l *filteredList[K, R]) sortBy(column int) {
	first, by := &l.kind.fields[0], l.kind.fields.Find(l.kind.columns[column].field)
	was := l.by
	if l.kind.rank == nil { // its own order is that of the first column
		was = cmp.Or(was, first)
	}
	l.by, l.reversed = by, by == was && !l.reversed
	l.set, l.ranked = false, false
	if by == first && !l.reversed && (l.kind.rank == nil || was == first) {
		l.by = nil
	}
}

// drawGrid draws the list with its title and columns. n is the number of all rows, and dress gives a
// row its style; it may also change the texts.
func (l *filteredList[K, R]) drawGrid(a area, f *model.Frame, focused bool, name string, n int, dress func(R, []string) style) {
	s, f := l.shown(f)
	a = a.Pane(name, focused, l.info(n)+l.rankInfo(f))
	var texts [][]string
	var styles []style
	for _, key := range l.rows(s, a.H-1) {
		r := l.kind.row(f, key)
		cells := l.kind.cells(r)
		texts, styles = append(texts, cells), append(styles, dress(r, cells))
	}
	t := l.fit(texts, a.W)
	t.Place(func(i, x, w int) {
		onClick(a.Sub(x, 0, w, 1), func(*dashboard) { l.sortBy(i) })
	})
	a = t.Header(a)
	for y, key := range l.visible {
		if l.kind.short != nil {
			texts[y][0] = l.kind.short(f.Cluster(), key, t[0].Width)
		}
		t.Row(a, y, styles[y], texts[y]...)
		l.offer(a.Sub(0, y, a.W, 1), key, focused && key == l.cursor)
	}
	l.drawEmpty(a, "no "+l.kind.noun+"s")
}

// The widths to which names and notes are cut before a column is dropped for them.
const (
	leastNames = 44
	leastNotes = 24 // notes begin with the worst
)

// fit shares w cells among the columns.
func (l *filteredList[K, R]) fit(rows [][]string, w int) canvas.Table {
	t := l.measure(rows, w)
	last := len(t) - 1
	hasNamesAndNotes := l.kind.short != nil

	// The first spare column repeats what others say, so it goes before any text is cut. The rest go only if cutting
	// the names and notes would not be enough.
	for n, field := range l.kind.spare {
		tolerated := canvas.Margin
		if n > 0 && hasNamesAndNotes {
			tolerated += max(0, t[0].Width-leastNames) + max(0, t[last].Width-leastNotes)
		}

		isSortKey := l.kind.fields.Find(field) == l.by
		if t.Width()-w > tolerated && !isSortKey {
			i := slices.IndexFunc(l.kind.columns, func(c gridColumn[R]) bool { return c.field == field })
			t[i].Width = 0
		}
	}

	for hasNamesAndNotes && t.Width() > w && t[last].Width > leastNotes {
		t[last].Width--
	}
	for t.Width() > max(w, 0) {
		widest := 0
		for i := range t {
			if t[i].Width > t[widest].Width {
				widest = i
			}
		}
		t[widest].Width--
	}

	if w-t.Width() >= len(t) {
		for i := range t {
			t[i].Extra = 1
		}
	}
	return t
}

// measure returns the columns with the widths that their contents need, up to w each. The widths only grow, so that
// the columns don't jump while the list scrolls. An optional column without any value is hidden.
func (l *filteredList[K, R]) measure(rows [][]string, w int) canvas.Table {
	t := make(canvas.Table, len(l.kind.columns))
	if l.widths == nil {
		l.widths = make([]int, len(t))
	}

	for i, c := range l.kind.columns {
		field := l.kind.fields.Find(c.field)
		t[i] = canvas.Column{Title: c.title, Right: field.Number != nil || field.Size != nil}
		if field == l.by {
			t[i].Title += map[bool]string{false: "↑", true: "↓"}[l.reversed]
		}

		hasValue := func(row []string) bool { return row[i] != words.NotKnown }
		if field != l.by && slices.Contains(l.kind.optional, c.field) && !slices.ContainsFunc(rows, hasValue) {
			l.widths[i] = 0
			continue
		}

		l.widths[i] = max(l.widths[i], canvas.Width(t[i].Title))
		for _, row := range rows {
			l.widths[i] = max(l.widths[i], min(canvas.Width(row[i]), w))
		}
		t[i].Width = l.widths[i]
	}
	return t
}

// newSort lists the columns of the view.
func newSort(d *dashboard) dialog {
	v := d.view.(searchable)
	m := &menu{name: "Sort by", yes: "sort or reverse", looks: true}
	for i, title := range v.titles() {
		m.items = append(m.items, menuItem{text: title, do: outcome{close: 1, then: func(*dashboard) { v.sortBy(i) }}})
	}
	return m
}
