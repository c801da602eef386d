package ui

import (
	"slices"

	"kstate/ui/internal/canvas"
)

// A rowSource provides the ordered row keys of a list. There may be a very large number of rows, so
// the list only asks for neighbouring keys, and these lookups must be fast. After and Before also
// accept a key that the source doesn't have.
type rowSource[K any] interface {
	Compare(a, b K) int
	Has(k K) bool
	First() (K, bool)
	Last() (K, bool)
	After(k K) (K, bool)
	Before(k K) (K, bool)
}

// nthRowBefore returns the key n rows before k, or the first key if there are fewer rows.
func nthRowBefore[K any](s rowSource[K], k K, n int) K {
	for range n {
		prev, ok := s.Before(k)
		if !ok {
			break
		}
		k = prev
	}
	return k
}

// nthRowAfter returns the key n rows after k, or the last key if there are fewer rows.
func nthRowAfter[K any](s rowSource[K], k K, n int) K {
	for range n {
		next, ok := s.After(k)
		if !ok {
			break
		}
		k = next
	}
	return k
}

// sliceSource is a rowSource backed by a slice. The slice must already be sorted according to the
// comparison function in the order field.
type sliceSource[K any] struct {
	rows  []K
	order func(a, b K) int
}

func (s sliceSource[K]) Compare(a, b K) int { return s.order(a, b) }

func (s sliceSource[K]) find(k K) (int, bool) { return slices.BinarySearchFunc(s.rows, k, s.order) }

func (s sliceSource[K]) at(i int) (k K, ok bool) {
	if i < 0 || i >= len(s.rows) {
		return k, false
	}
	return s.rows[i], true
}

func (s sliceSource[K]) Has(k K) bool {
	_, ok := s.find(k)
	return ok
}

func (s sliceSource[K]) First() (K, bool) { return s.at(0) }

func (s sliceSource[K]) Last() (K, bool) { return s.at(len(s.rows) - 1) }

func (s sliceSource[K]) After(k K) (K, bool) {
	i, ok := s.find(k)
	if ok {
		i++
	}
	return s.at(i)
}

func (s sliceSource[K]) Before(k K) (K, bool) {
	i, _ := s.find(k)
	return s.at(i - 1)
}

// A list tracks the cursor and scroll position in a rowSource. Both are stored as row keys instead
// of indexes, so the view stays in place when other rows are added or removed. The window is the
// range of rows that is on the screen.
type list[K any] struct {
	cursor    K    // the selected row
	top       K    // the first row of the window
	hasCursor bool // whether cursor and top are valid

	// If follows is set, the cursor stays on the last row as new rows arrive, as in tail -f. The
	// list stops following while the operator has moved the cursor away from that row.
	followsLastRow bool
	cursorMoved    bool // the operator has moved the cursor

	// The window, as it was last drawn.
	visible  []K
	pageRows int // how far the page keys move the cursor
}

// ensureCursor puts the cursor on a row that exists. It returns false if there are no rows.
func (l *list[K]) ensureCursor(s rowSource[K]) bool {
	// The last row can be costly to find, so look for it only if the cursor must go there.
	if l.followsLastRow && (!l.cursorMoved || !l.hasCursor) {
		if last, ok := s.Last(); ok {
			l.cursor = last
			l.top = last
			l.hasCursor = true
			l.cursorMoved = false
		}
	}
	if l.hasCursor && s.Has(l.cursor) {
		return true
	}

	// A new cursor starts on the first row. If its row has disappeared, it goes to a neighbour.
	key, ok := s.First()
	if l.hasCursor {
		if next, found := s.After(l.cursor); found {
			key, ok = next, true
		} else if prev, found := s.Before(l.cursor); found {
			key, ok = prev, true
		}
	}
	if ok {
		l.setCursor(key)
	}
	return ok
}

// setCursor puts the cursor on a row. If the list had no cursor, the window starts there too.
func (l *list[K]) setCursor(key K) {
	if !l.hasCursor {
		l.top = key
	}
	l.cursor = key
	l.hasCursor = true
}

// rows scrolls a window of the given height to the cursor, and returns the rows in it. The slice is
// valid until the next call.
func (l *list[K]) rows(s rowSource[K], height int) []K {
	l.visible = l.visible[:0]
	l.pageRows = max(height, 1)
	if height <= 0 || !l.ensureCursor(s) {
		return nil
	}

	// Scroll up or down just far enough to show the cursor.
	if s.Compare(l.cursor, l.top) < 0 {
		l.top = l.cursor
	}
	showsCursor := l.fillWindow(s, height)
	if !showsCursor {
		l.top = nthRowBefore(s, l.cursor, height-1)
		l.fillWindow(s, height)
	}

	// At the end of the list, scroll back up so that the window has no blank rows.
	if blankRows := height - len(l.visible); blankRows > 0 {
		top := nthRowBefore(s, l.visible[0], blankRows)
		if s.Compare(top, l.top) != 0 {
			l.top = top
			l.fillWindow(s, height)
		}
	}
	return l.visible
}

// fillWindow sets l.visible to at most height rows, starting at l.top. It reports whether the cursor
// is among them.
func (l *list[K]) fillWindow(s rowSource[K], height int) (showsCursor bool) {
	// The top row may have changed or disappeared since it was saved, so look it up again.
	var key K
	var ok bool
	if prev, found := s.Before(l.top); found {
		key, ok = s.After(prev)
	} else {
		key, ok = s.First()
	}

	l.visible = l.visible[:0]
	for ok && len(l.visible) < height {
		l.visible = append(l.visible, key)
		showsCursor = showsCursor || s.Compare(key, l.cursor) == 0
		key, ok = s.After(key)
	}
	if len(l.visible) > 0 {
		l.top = l.visible[0]
	}
	return showsCursor
}

// drawRows calls drawRow for each row in the window, and highlights the cursor.
func (l *list[K]) drawRows(a area, s rowSource[K], focused bool, drawRow func(y int, key K)) {
	for y, key := range l.rows(s, a.H) {
		drawRow(y, key)
		l.makeSelectable(a.Sub(0, y, a.W, 1), key, focused && s.Compare(key, l.cursor) == 0)
	}
}

// makeSelectable makes the row in a selectable with the mouse, and highlights it if it is selected.
func (l *list[K]) makeSelectable(a area, key K, isSelected bool) {
	onRow(a, isSelected, func() { l.choose(key) })
	if isSelected {
		a.Select(0)
	}
}

// drawBlocks is like drawRows, but each row is a block of any number of lines.
func (l *list[K]) drawBlocks(a area, s rowSource[K], focused bool, linesOf func(K) []line) {
	l.visible = l.visible[:0]
	if !l.ensureCursor(s) {
		return
	}

	blocks := l.fillWindowWithBlocks(s, a.H, linesOf)
	for i, key := range l.visible {
		height := len(blocks[i])
		block := a.Sub(0, 0, a.W, height)
		block.PutLines(blocks[i])
		l.makeSelectable(block, key, focused && s.Compare(key, l.cursor) == 0)
		a = a.Below(height)
	}
}

// fillWindowWithBlocks adds rows around the cursor to the empty window until they fill height lines.
// It returns the lines of each row in l.visible.
func (l *list[K]) fillWindowWithBlocks(s rowSource[K], height int, linesOf func(K) []line) [][]line {
	l.visible = append(l.visible, l.cursor)
	blocks := [][]line{linesOf(l.cursor)}
	freeLines := height - len(blocks[0])

	prepend := func(key K, lines []line) {
		l.visible = slices.Insert(l.visible, 0, key)
		blocks = slices.Insert(blocks, 0, lines)
		freeLines -= len(lines)
	}

	// To avoid scrolling, first go back to the previous top row, as far as whole blocks fit.
	for key, ok := s.Before(l.cursor); ok && freeLines > 0; key, ok = s.Before(key) {
		lines := linesOf(key)
		if s.Compare(key, l.top) < 0 || len(lines) > freeLines {
			break
		}
		prepend(key, lines)
	}

	// Continue below the cursor. The last block may extend past the window.
	for key, ok := s.After(l.cursor); ok && freeLines > 0; key, ok = s.After(key) {
		lines := linesOf(key)
		l.visible = append(l.visible, key)
		blocks = append(blocks, lines)
		freeLines -= len(lines)
	}

	// At the end of the list, use the remaining lines for earlier rows, cutting the topmost to fit.
	for key, ok := s.Before(l.visible[0]); ok && freeLines > 0; key, ok = s.Before(key) {
		prepend(key, canvas.CutLines(linesOf(key), freeLines))
	}

	l.top = l.visible[0]
	l.pageRows = len(l.visible)
	return blocks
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

	_, hasLaterRow := s.After(l.cursor)
	resumesFollowing := l.followsLastRow && !hasLaterRow
	l.cursorMoved = !resumesFollowing
}

// choose puts the cursor on a row that the operator has picked.
func (l *list[K]) choose(key K) {
	l.setCursor(key)
	l.cursorMoved = true
}

// scrolledBackSuffix returns a suffix for the title of a list that has stopped following new rows, or "".
func (l *list[K]) scrolledBackSuffix() string {
	if l.cursorMoved {
		return ", scrolled back (end: follow)"
	}
	return ""
}

// intRangeSource is a rowSource of the integers in the range [from, to).
type intRangeSource struct{ from, to int }

func (s intRangeSource) Compare(a, b int) int     { return a - b }
func (s intRangeSource) Has(k int) bool           { return k >= s.from && k < s.to }
func (s intRangeSource) at(k int) (int, bool)     { return k, s.Has(k) }
func (s intRangeSource) First() (int, bool)       { return s.at(s.from) }
func (s intRangeSource) Last() (int, bool)        { return s.at(s.to - 1) }
func (s intRangeSource) After(k int) (int, bool)  { return s.at(max(k+1, s.from)) }
func (s intRangeSource) Before(k int) (int, bool) { return s.at(min(k, s.to) - 1) }
