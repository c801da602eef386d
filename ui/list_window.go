package ui

import (
	"slices"

	"kstate/ui/internal/canvas"
)

// This file scrolls and draws a list. The window is the range of rows that is on the screen. A list
// has either rows of one line each (drawRows), or blocks of any number of lines (drawBlocks).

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
	l.fillWindow(s, height)
	if !l.showsCursor(s) {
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

// fillWindow sets l.visible to at most height rows, starting at l.top.
func (l *list[K]) fillWindow(s rowSource[K], height int) {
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
		key, ok = s.After(key)
	}
	if len(l.visible) > 0 {
		l.top = l.visible[0]
	}
}

func (l *list[K]) showsCursor(s rowSource[K]) bool {
	return slices.ContainsFunc(l.visible, func(key K) bool { return s.Compare(key, l.cursor) == 0 })
}

// drawRows calls drawRow for each row in the window, and highlights the cursor.
func (l *list[K]) drawRows(a area, s rowSource[K], focused bool, drawRow func(y int, key K)) {
	for y, key := range l.rows(s, a.H) {
		drawRow(y, key)
		l.makeSelectable(a.Sub(0, y, a.W, 1), key, focused && s.Compare(key, l.cursor) == 0)
	}
}

// makeSelectable lets a click in the area select the row, and highlights it if it is selected.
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
