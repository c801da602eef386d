package ui

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// This file draws a filteredList as a table, such as the one of topics, and sorts it by a column.
// The list's rowKind declares the columns. Each column shows one of the kind's fields, which are
// the named values by which rows can be filtered and sorted.

// A gridColumn describes one column of a list. The column is sized to fit its contents.
type gridColumn[R any] struct {
	title string
	field string         // the name of the field that the column shows and sorts by
	text  func(R) string // formats a cell; nil means the field's default format
}

// cells returns the text of each column for row. Without columns, a row has just its first field.
func (k *rowKind[K, R]) cells(row R) []string {
	if k.columns == nil {
		return []string{k.fields[0].Text(row)}
	}

	cells := make([]string, len(k.columns))
	for i, column := range k.columns {
		if column.text != nil {
			cells[i] = column.text(row)
			continue
		}

		field := k.fields.Find(column.field)
		switch {
		case field.Number != nil:
			cells[i] = itoa(field.Number(row))
		case field.Brokers != nil:
			cells[i] = cmp.Or(model.JoinIDs(field.Brokers(row)), "-")
		default:
			cells[i] = field.Text(row)
		}
	}
	return cells
}

// cells returns the text of each column for the selected row, or nil if the list is empty.
func (l *filteredList[K, R]) cells(f *model.Frame) []string {
	if row, ok := l.current(f); ok {
		return l.kind.cells(row)
	}
	return nil
}

// titles returns the titles of the columns, or nil if the list has none.
func (l *filteredList[K, R]) titles() []string {
	var titles []string
	for _, column := range l.kind.columns {
		titles = append(titles, column.title)
	}
	return titles
}

// sortBy sorts by a column, or reverses the order if the list is already sorted by that column.
//
// A list without a sort field has its default order. A ranked list then shows its worst rows first,
// and any other list is in ascending order of its first field.
func (l *filteredList[K, R]) sortBy(column int) {
	field := l.kind.fields.Find(l.kind.columns[column].field)
	firstField := &l.kind.fields[0]
	isRanked := l.kind.applyRanking != nil

	previous := l.sortField
	if previous == nil && !isRanked {
		previous = firstField
	}
	l.sortField = field
	l.reversed = field == previous && !l.reversed

	// Ascending order of the first field is the default order of an unranked list. A ranked list
	// returns to its default once the first field has been sorted in both directions.
	ascendsByFirst := field == firstField && !l.reversed
	if ascendsByFirst && (!isRanked || previous == firstField) {
		l.sortField = nil
	}

	// The cursor and the ranking belong to the old order.
	l.hasCursor = false
	l.ranked = false
}

// drawGrid draws the list as a table below a title. The total is the number of rows before filtering.
// The styleRow function returns the style of a row, and may also modify its cells.
func (l *filteredList[K, R]) drawGrid(
	a area, f *model.Frame, focused bool, title string, total int, styleRow func(R, []string) style,
) {
	source, f := l.refreshedRows(f)
	a = a.Pane(title, focused, l.info(total)+l.rankInfo(f))

	// Format the visible rows first, because they determine the widths of the columns.
	const headerHeight = 1
	var rows [][]string
	var styles []style
	for _, key := range l.rows(source, a.H-headerHeight) {
		row := l.kind.row(f, key)
		cells := l.kind.cells(row)
		rows = append(rows, cells)
		styles = append(styles, styleRow(row, cells))
	}
	table := l.fitColumns(rows, a.W)

	table.EachColumn(func(column, x, w int) {
		onClick(a.Sub(x, 0, w, headerHeight), func(*dashboard) { l.sortBy(column) })
	})
	a = table.Header(a)

	for y, key := range l.visible {
		if l.kind.shortName != nil {
			rows[y][0] = l.kind.shortName(f.Cluster(), key, table[0].Width)
		}
		table.Row(a, y, styles[y], rows[y]...)
		l.makeSelectable(a.Sub(0, y, a.W, 1), key, focused && key == l.cursor)
	}
	l.drawEmpty(a, "no "+l.kind.noun+"s")
}

// Some lists have long names in their first column and notes in their last. Cutting those to these
// widths is preferred to hiding more columns.
const (
	minNameColumnWidth = 44
	minNoteColumnWidth = 24 // a note begins with the worst problem, so its end matters least
)

// fitColumns returns the list's columns, sized so that the table is at most width cells wide.
func (l *filteredList[K, R]) fitColumns(rows [][]string, width int) canvas.Table {
	table := l.measureColumns(rows, width)
	names, notes := &table[0], &table[len(table)-1]
	hasNamesAndNotes := l.kind.shortName != nil

	// Hide the columns that the list can spare. The first of them repeats what other columns say, so
	// it goes before any text is cut. The rest go only if cutting names and notes wouldn't be enough.
	for n, field := range l.kind.droppableColumns {
		allowedExcess := canvas.Margin
		if n > 0 && hasNamesAndNotes {
			allowedExcess += max(0, names.Width-minNameColumnWidth) + max(0, notes.Width-minNoteColumnWidth)
		}

		isSortField := l.kind.fields.Find(field) == l.sortField
		if table.Width()-width > allowedExcess && !isSortField {
			i := slices.IndexFunc(l.kind.columns, func(c gridColumn[R]) bool { return c.field == field })
			table[i].Width = 0
		}
	}

	// If the table is still too wide, cut the notes, and then whichever column is widest.
	for hasNamesAndNotes && table.Width() > width && notes.Width > minNoteColumnWidth {
		notes.Width--
	}
	for table.Width() > max(width, 0) {
		widestColumn(table).Width--
	}

	// Widen the gaps between the columns if there is a cell left for each.
	if width-table.Width() >= len(table) {
		for i := range table {
			table[i].ExtraGap = 1
		}
	}
	return table
}

// widestColumn returns the leftmost of the table's widest columns.
func widestColumn(table canvas.Table) *canvas.Column {
	widest := &table[0]
	for i := range table {
		if table[i].Width > widest.Width {
			widest = &table[i]
		}
	}
	return widest
}

// measureColumns returns the columns with the widths that their contents need, up to maxWidth each.
// It remembers the widths and lets them only grow, so that the columns don't jump while the list
// scrolls. An optional column without any value is hidden, unless the list is sorted by it.
func (l *filteredList[K, R]) measureColumns(rows [][]string, maxWidth int) canvas.Table {
	table := make(canvas.Table, len(l.kind.columns))
	if l.widths == nil {
		l.widths = make([]int, len(table))
	}

	for i, column := range l.kind.columns {
		field := l.kind.fields.Find(column.field)
		isSortField := field == l.sortField
		isNumeric := field.Number != nil || field.Size != nil
		table[i] = canvas.Column{Title: column.title, AlignRight: isNumeric}
		if isSortField {
			table[i].Title += l.sortArrow()
		}

		mayHide := !isSortField && slices.Contains(l.kind.optionalColumns, column.field)
		hasValue := func(row []string) bool { return row[i] != words.NotKnown }
		if mayHide && !slices.ContainsFunc(rows, hasValue) {
			l.widths[i] = 0
			continue
		}

		l.widths[i] = max(l.widths[i], canvas.Width(table[i].Title))
		for _, row := range rows {
			l.widths[i] = max(l.widths[i], min(canvas.Width(row[i]), maxWidth))
		}
		table[i].Width = l.widths[i]
	}
	return table
}

func (l *filteredList[K, R]) sortArrow() string {
	if l.reversed {
		return "↓"
	}
	return "↑"
}

// newSortMenu returns a menu of the columns by which the focused list can be sorted.
func newSortMenu(d *dashboard) dialog {
	list := d.view.(searchable)
	m := &menu{name: "Sort by", chooseLabel: "sort or reverse", readOnly: true}
	for column, title := range list.titles() {
		m.items = append(m.items, menuItem{
			text:     title,
			onChoose: outcome{close: 1, then: func(*dashboard) { list.sortBy(column) }},
		})
	}
	return m
}
