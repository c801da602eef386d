package ui

import "kstate/model/frame"

// This file finds the next row of a list that has a problem, such as an offline partition, for the n key.

// nextBad moves the cursor to the next row that has a problem, wrapping around at the end. It reports whether there is
// such a row.
func (l *filteredList[K, R]) nextBad(f *frame.Frame) bool {
	rows, f := l.refreshedRows(f)
	if !l.ensureCursor(rows) {
		return false
	}

	var key K
	var found bool
	if l.lastSearch != nil {
		key, found = l.nextBadInResult(f)
	} else {
		key, found = l.nextBadInSource(f, rows)
	}
	if found {
		l.choose(key)
	}
	return found
}

// nextBadInResult returns the row for nextBad in a list that is filtered or sorted.
func (l *filteredList[K, R]) nextBadInResult(f *frame.Frame) (key K, found bool) {
	keys := l.lastSearch.rows
	cursorIndex, _ := l.lastSearch.find(l.cursor)
	for i := range keys {
		candidate := keys[(cursorIndex+1+i)%len(keys)]
		if l.kind.hasProblem(l.kind.row(f, candidate)) {
			return candidate, true
		}
	}
	return key, false
}

// nextBadInSource returns the row for nextBad in any other list. Its rows can only be scanned from the
// top, so the first bad one is kept in case none comes after the cursor.
func (l *filteredList[K, R]) nextBadInSource(f *frame.Frame, rows rowSource[K]) (key K, found bool) {
	for candidate, row := range l.kind.each(f) {
		if !l.kind.hasProblem(row) {
			continue
		}
		if rows.Compare(candidate, l.cursor) > 0 {
			return candidate, true
		}
		if !found {
			key, found = candidate, true
		}
	}
	return key, found
}
