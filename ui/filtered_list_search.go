package ui

import (
	"cmp"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"kstate/model"
)

// This file filters and sorts the rows of a filteredList without blocking the screen.
//
// A search covers one frame (an immutable snapshot of the cluster) and one selection (a filter, scope and sort order).
// A list has at most one running search, and shows the last finished one in the meantime. It starts a new search when:
//   - The selection changes. A running search is then cancelled.
//   - A newer frame arrives. A running search is then left to finish first, and a slow one isn't repeated right away.

const (
	// maxSearchWait is how long the screen waits for a search before it is drawn with the previous result.
	maxSearchWait = 4 * time.Millisecond
	// slowSearchBackoff limits the CPU time of slow searches. One is repeated for a newer frame only after this many
	// times its own duration.
	slowSearchBackoff = 4
)

// A search computes and holds the filtered, sorted rows for one frame and selection.
type search[K comparable, R any] struct {
	selection[R]
	frame     *model.Frame
	startedAt time.Time
	cancelled atomic.Bool
	done      chan struct{}

	// The results may be read once done is closed.
	sliceSource[K] // the keys of the matching rows
	duration       time.Duration
	unknownCount   int    // rows that lack the data to tell whether they match the filter
	unknownReason  string // why one of them lacks it
}

// updateSearch collects a finished search and starts a new one, as far as is needed to show frame f.
func (l *filteredList[K, R]) updateSearch(f *model.Frame) {
	if l.running != nil && l.running.selection != l.selection {
		l.running.cancelled.Store(true)
		l.running = nil
	}
	if l.selectsAll() {
		l.lastSearch = nil
		return
	}

	if l.isStillSorted(f) {
		l.lastSearch.frame = f
	}

	// Look for new rows only if the frame or the selection has changed. This method is called several times while a
	// key is handled, and the rows must not change between those calls.
	hasNewSelection := l.running == nil && l.awaitsResult()
	if l.polledFrame == f && !hasNewSelection {
		return
	}
	l.polledFrame = f

	l.collectIfDone()
	if l.running == nil && l.needsSearch(f) {
		l.startSearch(f)
		l.collectIfDone()
	}
}

// awaitsResult reports whether the list has yet to get any result for its current selection.
func (l *filteredList[K, R]) awaitsResult() bool {
	return !l.selectsAll() && (l.lastSearch == nil || l.lastSearch.selection != l.selection)
}

// isStillSorted reports whether the last search only sorted the rows, and its order holds for f.
func (l *filteredList[K, R]) isStillSorted(f *model.Frame) bool {
	onlySorts := l.query == "" && l.scope == nil
	isIdle := l.running == nil && !l.awaitsResult()
	return onlySorts && isIdle && l.kind.sameOrder != nil && l.kind.sameOrder(l.sortField, l.lastSearch.frame, f)
}

// needsSearch reports whether it is time to start a search for frame f.
func (l *filteredList[K, R]) needsSearch(f *model.Frame) bool {
	if l.awaitsResult() {
		return true
	}

	last := l.lastSearch
	if last.frame == f {
		return false
	}
	if last.duration < maxSearchWait || l.requestRedraw == nil {
		return true // the search is quick, or searches run synchronously
	}
	return !haveSameListData(last.frame, f) && time.Since(last.startedAt) > slowSearchBackoff*last.duration
}

// haveSameListData reports whether two frames agree on the data that the lists are built from.
func haveSameListData(a, b *model.Frame) bool {
	return a.History.End() == b.History.End() &&
		a.Position == b.Position &&
		a.Attention == b.Attention &&
		a.Progress == b.Progress &&
		reflect.DeepEqual(a.Brokers, b.Brokers)
}

// startSearch starts a search, and waits briefly for it to end so that a quick one shows at once.
func (l *filteredList[K, R]) startSearch(f *model.Frame) {
	s := &search[K, R]{selection: l.selection, frame: f, startedAt: time.Now(), done: make(chan struct{})}
	l.running = s

	wake := l.requestRedraw // the goroutine below must not read the list
	if wake == nil {
		s.run(l.kind)
		return
	}

	go s.run(l.kind)
	select {
	case <-s.done:
	case <-time.After(maxSearchWait):
		go func() {
			<-s.done
			wake()
		}()
	}
}

// collectIfDone takes the result of the running search if that has ended.
func (l *filteredList[K, R]) collectIfDone() {
	if l.running == nil {
		return
	}
	select {
	case <-l.running.done:
		l.collectSearch()
	default:
	}
}

// collectSearch waits for the running search, if there is one, and takes its result.
func (l *filteredList[K, R]) collectSearch() {
	if l.running == nil {
		return
	}
	<-l.running.done

	// Reset the cursor if it was on the rows of another selection.
	if l.lastSearch != nil && l.awaitsResult() {
		l.hasCursor = false
	}
	l.lastSearch = l.running
	l.running = nil
}

// await waits for the rows of a new selection, so that the next key acts on them.
func (l *filteredList[K, R]) await(f *model.Frame) {
	l.refreshedRows(f) // starts the search if necessary
	if l.awaitsResult() {
		l.collectSearch()
	}
}

// forget drops the list's searches, for example because the screen now shows another cluster.
func (l *filteredList[K, R]) forget() {
	l.lastSearch = nil
	l.running = nil
	l.polledFrame = nil
}

// run does the search, and closes s.done when it has ended or has been cancelled.
func (s *search[K, R]) run(kind *rowKind[K, R]) {
	defer close(s.done)

	matches, _ := kind.fields.Compile(s.query) // setFilter has checked the query
	whyUnknown := kind.fields.Unknown(s.query)
	inScope := func(R) bool { return true }
	if s.scope != nil {
		inScope = s.scope.matcher(s.frame)
	}

	for key, row := range kind.each(s.frame) {
		if s.cancelled.Load() {
			return
		}
		if why := whyUnknown(row); why != "" && inScope(row) {
			s.unknownCount++
			s.unknownReason = why
		}

		isMatch := inScope(row) && matches(row)
		if isMatch || (kind.isHeading != nil && kind.isHeading(row)) {
			s.rows = append(s.rows, key)
		}
	}

	s.order = kind.source(s.frame).Compare
	if s.sortField != nil {
		s.sort(kind)
	}
	s.duration = time.Since(s.startedAt)
}

// A sortEntry pairs a row's key with the values that it is sorted by.
type sortEntry[K any] struct {
	key    K
	number int
	text   string
	atEnd  bool // the row stays below the sorted ones, even if their order is reversed
}

// sort sorts the matching rows by the selected field, and replaces s.order with a function for the new order.
func (s *search[K, R]) sort(kind *rowKind[K, R]) {
	source := kind.source(s.frame)
	compare := func(a, b sortEntry[K]) int { return s.compareEntries(source, a, b) }

	entries := make([]sortEntry[K], len(s.rows))
	for i, key := range s.rows {
		entries[i] = s.sortEntryOf(kind, source, key)
	}
	slices.SortFunc(entries, compare)

	// Drawing a frame compares rows many times, and building their entries is slow. So remember each row's index.
	indexes := make(map[K]int, len(entries))
	for i := range entries {
		s.rows[i] = entries[i].key
		indexes[entries[i].key] = i
	}

	s.order = func(a, b K) int {
		i, hasA := indexes[a]
		j, hasB := indexes[b]
		if hasA && hasB {
			return i - j
		}
		// The cursor can still be on a row that isn't in the result.
		return compare(s.sortEntryOf(kind, source, a), s.sortEntryOf(kind, source, b))
	}
}

// sortEntryOf returns the values by which a row is sorted. They are zero for a row that no longer exists.
func (s *search[K, R]) sortEntryOf(kind *rowKind[K, R], source rowSource[K], key K) sortEntry[K] {
	entry := sortEntry[K]{key: key}
	if kind.sortsLast != nil && source.Has(key) && kind.sortsLast(kind.row(s.frame, key)) {
		entry.atEnd = true
		return entry
	}

	// Sorting by name needs no values. The source's order breaks all ties, and it has the names with 9 before 10.
	sortsByName := s.sortField == &kind.fields[0]
	if sortsByName || !source.Has(key) {
		return entry
	}

	row := kind.row(s.frame, key)
	entry.number, entry.text = s.sortField.Key(row)
	entry.atEnd = s.sortField.Unknown != nil && s.sortField.Unknown(row) != ""
	return entry
}

// compareEntries orders two rows by their values, and then by their order in the source.
func (s *search[K, R]) compareEntries(source rowSource[K], a, b sortEntry[K]) int {
	switch {
	case a.atEnd && b.atEnd:
		return source.Compare(a.key, b.key)
	case a.atEnd:
		return 1
	case b.atEnd:
		return -1
	}

	if s.reversed {
		a, b = b, a
	}
	return cmp.Or(cmp.Compare(a.number, b.number), cmp.Compare(a.text, b.text), source.Compare(a.key, b.key))
}
