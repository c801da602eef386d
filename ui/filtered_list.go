package ui

import (
	"iter"
	"slices"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
)

// A rowKind describes the rows of a list. K is a row's key, which is stable across frames (snapshots of the cluster),
// and R is the row's data in a given frame. The functions are also called from background goroutines, so they must not
// access anything but their arguments.
type rowKind[K, R any] struct {
	noun       string          // what a row is, such as "topic"
	fields     query.Fields[R] // what a filter can test; the first field is the row's name
	source     func(*model.Frame) rowSource[K]
	row        func(*model.Frame, K) R // the key must be in the source
	hasProblem func(R) bool            // reports whether the row has a problem; the n key jumps to such rows

	// The remaining fields are optional.
	all       func(*model.Frame) iter.Seq2[K, R] // yields all rows, more quickly than walking the source
	isHeading func(R) bool                       // reports whether the row is a heading, which no filter hides
	sortsLast func(R) bool                       // reports whether sorting leaves the row at the end

	// These describe the columns of a list that is drawn as a table.
	columns          []gridColumn[R]
	optionalColumns  []string // fields whose columns appear only while some row has a value
	droppableColumns []string // fields whose columns are dropped, in this order, before a name is truncated
	// shortName returns the first column's text shortened to w cells. It is set if that column has long names.
	shortName func(v *model.View, key K, w int) string

	// applyRanking is set for a kind that lists its least healthy rows first. It sets k.source and k.all to the order that
	// follows from the given health assessment, or to the rows' natural order if that is nil.
	applyRanking func(k *rowKind[K, R], f *model.Frame, health *model.Services)
	// sameOrder reports whether sorting by a field would give the same rows for both frames.
	sameOrder func(by *query.Field[R], before, f *model.Frame) bool
}

// each yields the key and data of all rows in f, in the order of the source.
func (k *rowKind[K, R]) each(f *model.Frame) iter.Seq2[K, R] {
	if k.all != nil {
		return k.all(f)
	}
	return func(yield func(K, R) bool) {
		source := k.source(f)
		for key, ok := source.First(); ok; key, ok = source.After(key) {
			if !yield(key, k.row(f, key)) {
				return
			}
		}
	}
}

// A selection determines which rows a list shows and how they are sorted. The zero value selects all rows, in the
// order of the source.
type selection[R any] struct {
	query     string          // a valid filter, or ""
	scope     *scope[R]       // nil for all rows
	sortField *query.Field[R] // the field to sort by; nil for the order of the source
	reversed  bool
}

// selectsAll reports whether the rows can be taken straight from the source, with no filtering or sorting.
func (s selection[R]) selectsAll() bool { return s == selection[R]{} }

// A scope restricts a list to a named subset of its rows. Examples are the partitions affected by a
// problem and the partitions in a given state.
type scope[R any] struct {
	name    string
	matcher func(*model.Frame) func(R) bool // returns the test for the rows of one frame
}

// A filteredList is a list that can be filtered and sorted. That takes a search through all rows, which can be slow.
// Because frames are immutable, the list can search in the background and show the previous result in the meantime.
// See filtered_list_search.go for that part.
type filteredList[K comparable, R any] struct {
	list[K] // the cursor and scroll position
	selection[R]
	kind          *rowKind[K, R]
	requestRedraw func() // requests a redraw when a background search ends; if it is nil, searches run synchronously

	// The filter as the operator typed it. While it is invalid, the last valid one stays in the selection.
	filterText string
	filterErr  error

	lastSearch  *search[K, R] // the last finished search, which has the rows to show; nil if there is none
	running     *search[K, R] // the search whose result is still to be collected; nil if there is none
	polledFrame *model.Frame  // the last frame for which updateSearch looked for a new result

	widths []int // the greatest width that each column has needed so far

	// These are used only for a kind that lists its least healthy rows first.
	ranked   bool            // the order has been set up
	rankedBy *model.Services // the health assessment behind that order; nil for the natural order
}

func (l *filteredList[K, R]) init(kind *rowKind[K, R], wake func()) {
	l.kind = kind
	l.requestRedraw = wake
}

// refreshedRows brings the list up to date with f and returns its rows. It also returns the frame from which to draw them,
// which is older than f while a search is catching up.
func (l *filteredList[K, R]) refreshedRows(f *model.Frame) (rowSource[K], *model.Frame) {
	l.updateRanking(f)
	l.updateSearch(f)

	switch {
	case l.selectsAll():
		return l.kind.source(f), f
	case l.lastSearch == nil: // there are no rows until the first search ends
		return sliceSource[K]{order: l.kind.source(f).Compare}, f
	}
	return l.lastSearch.sliceSource, l.lastSearch.frame
}

// searchable is the interface through which key handlers operate on any view's filteredList.
type searchable interface {
	filterable
	fieldHelp() [][2]string
	unscope() (undo func())

	titles() []string
	sortBy(column int)
	rankAgain()

	cells(f *model.Frame) []string
	nextBad(f *model.Frame) bool

	await(f *model.Frame)
	forget()
}

func (l *filteredList[K, R]) filter() (string, error) { return l.filterText, l.filterErr }

func (l *filteredList[K, R]) setFilter(text string) {
	// When the filter is cleared, the row that it found stays selected. A ranked list would otherwise put the cursor
	// back on its worst row.
	isCleared := l.filterText != "" && text == ""
	if isCleared && l.kind.applyRanking != nil {
		l.cursorMoved = true
	}

	l.filterText = text
	_, l.filterErr = l.kind.fields.Compile(text)
	if l.filterErr == nil {
		l.query = text
	}
}

// fieldHelp returns the name and description of each field that a filter can test.
func (l *filteredList[K, R]) fieldHelp() (help [][2]string) {
	for _, f := range l.kind.fields {
		help = append(help, [2]string{f.Name, f.About})
	}
	return help
}

// narrow resets the list to show the rows of a scope, or all rows if s is nil. The returned function restores the
// previous filter, order and cursor.
func (l *filteredList[K, R]) narrow(s *scope[R]) (undo func()) {
	before := *l
	before.forget()

	*l = filteredList[K, R]{
		list:          list[K]{followsLastRow: l.followsLastRow},
		selection:     selection[R]{scope: s},
		kind:          l.kind,
		requestRedraw: l.requestRedraw,
	}
	return func() { *l = before }
}

// unscope resets a list that has a scope to show all rows. It returns nil if the list has no scope.
func (l *filteredList[K, R]) unscope() (undo func()) {
	if l.scope == nil {
		return nil
	}
	return l.narrow(nil)
}

func (l *filteredList[K, R]) move(f *model.Frame, m canvas.Movement) {
	rows, _ := l.refreshedRows(f)
	l.list.move(rows, m)

	// Going to the top of a ranked list lets it keep the worst row first again.
	if m == canvas.MoveHome && l.kind.applyRanking != nil {
		l.cursorMoved = false
	}
}

// current returns the row under the cursor. ok is false if the list is empty.
func (l *filteredList[K, R]) current(f *model.Frame) (row R, ok bool) {
	rows, f := l.refreshedRows(f)
	if !l.ensureCursor(rows) {
		return row, false
	}
	return l.kind.row(f, l.cursor), true
}

// nextBad moves the cursor to the next row that has a problem, wrapping around at the end. It reports whether there is
// such a row.
func (l *filteredList[K, R]) nextBad(f *model.Frame) bool {
	rows, f := l.refreshedRows(f)
	if !l.ensureCursor(rows) {
		return false
	}
	if l.lastSearch != nil {
		return l.nextBadInResult(f)
	}

	// Without a search result, the rows can only be scanned from the top. The first bad row is the fallback in case
	// none comes after the cursor.
	start := l.cursor
	hasBadRow := false
	for key, row := range l.kind.each(f) {
		if !l.kind.hasProblem(row) {
			continue
		}
		if rows.Compare(key, start) > 0 {
			l.choose(key)
			return true
		}
		if !hasBadRow {
			l.choose(key)
			hasBadRow = true
		}
	}
	return hasBadRow
}

// nextBadInResult implements nextBad for a list that shows the result of a search.
func (l *filteredList[K, R]) nextBadInResult(f *model.Frame) bool {
	keys := l.lastSearch.rows
	start, _ := l.lastSearch.find(l.cursor)
	for i := range keys {
		key := keys[(start+1+i)%len(keys)]
		if l.kind.hasProblem(l.kind.row(f, key)) {
			l.choose(key)
			return true
		}
	}
	return false
}

// info returns the text for the list's title, such as "3 of 20 topics, filter orders". total is the number of rows
// before filtering.
func (l *filteredList[K, R]) info(total int) string {
	text := model.Plural(total, l.kind.noun)

	// The length of the result isn't the number of matches if it includes headings.
	isFiltered := l.scope != nil || l.query != ""
	if isFiltered && l.lastSearch != nil && l.kind.isHeading == nil {
		text = itoa(len(l.lastSearch.rows)) + " of " + text
	}
	if l.scope != nil {
		text += ": " + l.scope.name
	}
	if l.query != "" {
		text += ", filter " + l.query
	}

	if l.awaitsResult() {
		text += " (searching)"
	} else if l.lastSearch != nil && l.lastSearch.unknownCount > 0 {
		text += ", unknown for " + itoa(l.lastSearch.unknownCount)
	}
	return text
}

// drawEmpty explains why the list shows no rows, and does nothing if it shows some. noRowsText is the explanation to
// use if no filter or scope is to blame.
func (l *filteredList[K, R]) drawEmpty(a area, noRowsText string) {
	if len(l.visible) > 0 {
		return
	}

	switch {
	case l.awaitsResult():
		a.Put(0, 0, faint, "searching …")
	case l.lastSearch != nil && l.lastSearch.unknownCount > 0:
		a.PutText(warn, "Unknown for "+model.Plural(l.lastSearch.unknownCount, l.kind.noun)+": "+l.lastSearch.unknownReason)
	case l.query != "":
		a.Put(0, 0, faint, "nothing matches "+l.query+" (esc clears the filter)")
	case l.scope != nil:
		a.Put(0, 0, faint, "none left (esc to go back)")
	default:
		a.Put(0, 0, faint, noRowsText)
	}
}

// updateRanking keeps the least healthy row first, and the cursor on it. Once the operator has moved the cursor, the
// rows stay where they are until rankAgain is called.
func (l *filteredList[K, R]) updateRanking(f *model.Frame) {
	isOrderFrozen := l.ranked && l.cursorMoved
	if l.kind.applyRanking == nil || isOrderFrozen {
		return
	}

	// Health doesn't affect the order while the list is sorted by a column.
	health := facts.ServicesOf(f)
	if l.sortField != nil {
		health = nil
	}
	if !l.ranked || health != l.rankedBy {
		l.kind = new(*l.kind) // change a copy, because a background search may be using the original
		l.kind.applyRanking(l.kind, f, health)
	}
	l.ranked = true
	l.rankedBy = health

	// A cursor that isn't set goes to the first row.
	if !l.cursorMoved {
		l.hasCursor = false
	}
}

func (l *filteredList[K, R]) rankAgain() { l.ranked = false }

// rankInfo returns the end of the list's title. It says that the worst rows come first or, if that order is out of
// date, how to renew it.
func (l *filteredList[K, R]) rankInfo(f *model.Frame) string {
	troubledNow := facts.WorstFirst(f).Troubled()
	if l.kind.applyRanking == nil || l.sortField != nil || troubledNow == nil {
		return ""
	}

	troubledWhenRanked := facts.TopicSource{Services: l.rankedBy}.Troubled()
	if l.rankedBy != facts.ServicesOf(f) && !slices.Equal(troubledNow, troubledWhenRanked) {
		return "; g sorts worst first"
	}
	return ", worst first"
}
