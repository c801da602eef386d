package ui

import "kstate/ui/internal/canvas"

// A list tracks the cursor and scroll position in a rowSource. Both are stored as row keys instead
// of indexes, so the view stays in place when other rows are added or removed.
//
// The cursor is pinned once the operator has put it on a row. Until then, it may move by itself:
//   - In a log, it follows the newest row, as in tail -f. See followsLastRow.
//   - In a list that shows the worst row first, it stays on that row. See followFirstRow.
type list[K any] struct {
	followsLastRow bool // the list is a log; set once, at the start

	cursor    K    // the selected row
	top       K    // the first row on the screen
	hasCursor bool // cursor and top are valid; if not, ensureCursor sets them
	pinned    bool

	// The window, as it was last drawn. See list_window.go.
	visible  []K
	pageRows int // how far the page keys move the cursor
}

func (l *list[K]) pin()   { l.pinned = true }
func (l *list[K]) unpin() { l.pinned = false }

// resetCursor makes the cursor start again from the first row, or from the last row of a log.
func (l *list[K]) resetCursor() { l.hasCursor = false }

// followFirstRow returns the cursor to the first row, unless it is pinned. It is not for logs.
func (l *list[K]) followFirstRow() {
	if !l.pinned {
		l.resetCursor()
	}
}

// ensureCursor puts the cursor on a row that exists. It returns false if there are no rows.
func (l *list[K]) ensureCursor(s rowSource[K]) bool {
	isOnPinnedRow := l.hasCursor && l.pinned
	if l.followsLastRow && !isOnPinnedRow {
		return l.followLastRow(s)
	}
	if l.hasCursor && s.Has(l.cursor) {
		return true
	}

	key, ok := l.rowForLostCursor(s)
	if ok {
		l.setCursor(key)
	}
	return ok
}

// followLastRow scrolls to the last row and leaves the cursor unpinned there. It returns false if there are no rows.
func (l *list[K]) followLastRow(s rowSource[K]) bool {
	last, ok := s.Last()
	if ok {
		l.setCursor(last)
		l.top = last
		l.unpin()
	}
	return ok
}

// rowForLostCursor returns a neighbour of the cursor's row, which has disappeared. A new cursor gets the first row.
func (l *list[K]) rowForLostCursor(s rowSource[K]) (K, bool) {
	if l.hasCursor {
		if next, ok := s.After(l.cursor); ok {
			return next, true
		}
		if previous, ok := s.Before(l.cursor); ok {
			return previous, true
		}
	}
	return s.First()
}

// setCursor puts the cursor on a row. If the list had no cursor, the window starts there too.
func (l *list[K]) setCursor(key K) {
	if !l.hasCursor {
		l.top = key
	}
	l.cursor = key
	l.hasCursor = true
}

// choose pins the cursor to a row that the operator has picked.
func (l *list[K]) choose(key K) {
	l.setCursor(key)
	l.pin()
}

// move moves the cursor for the operator.
func (l *list[K]) move(s rowSource[K], m canvas.Movement) {
	if !l.ensureCursor(s) {
		return
	}

	switch m {
	case canvas.MoveHome:
		l.cursor, _ = s.First()
	case canvas.MoveEnd:
		l.cursor, _ = s.Last()
	case canvas.MovePageUp:
		l.cursor = nthRowBefore(s, l.cursor, l.pageRows)
	case canvas.MovePageDown:
		l.cursor = nthRowAfter(s, l.cursor, l.pageRows)
	case canvas.MoveUp:
		l.cursor = nthRowBefore(s, l.cursor, 1)
	default:
		l.cursor = nthRowAfter(s, l.cursor, 1)
	}

	// A log follows new rows again once the operator returns to its end.
	_, hasLaterRow := s.After(l.cursor)
	if l.followsLastRow && !hasLaterRow {
		l.unpin()
	} else {
		l.pin()
	}
}

// scrolledBackSuffix returns a suffix for the title of a list that has stopped following new rows, or "".
func (l *list[K]) scrolledBackSuffix() string {
	if l.pinned {
		return ", scrolled back (end: follow)"
	}
	return ""
}
