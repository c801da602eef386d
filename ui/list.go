package ui

import (
	"slices"

	"kstate/ui/internal/canvas"
)

// A rowSource provides the ordered row keys of a list. There may be a very large number of rows, so
// the list only asks for neighbouring keys, and these lookups must be fast.
type rowSource[K any] interface {
	Compare(a, b K) int
	Has(k K) bool
	First() (K, bool)
	Last() (K, bool)
	After(k K) (K, bool)
	Before(k K) (K, bool)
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
// of indexes, so the view stays in place when other rows are added or removed.
type list[K any] struct {
	cursor, top K
	set         bool // cursor and top are valid
	moved       bool // by the operator
	follows     bool // the cursor stays on the last row, unless it was moved away
	page        int  // height of the window
	visible     []K  // the rows in the window
}

// settle puts the cursor on a row that exists. It is false if there is none.
func (l *list[K]) settle(s rowSource[K]) bool {
	if l.follows && (!l.moved || !l.set) { // in other lists, the last row can be costly to find
		if last, ok := s.Last(); ok {
			l.cursor = last
			l.top = last
			l.set = true
			l.moved = false
		}
	}
	if l.set && s.Has(l.cursor) {
		return true
	}
	k, ok := s.First()
	if l.set {
		if next, found := s.After(l.cursor); found {
			k, ok = next, true
		} else if prev, found := s.Before(l.cursor); found {
			k, ok = prev, true
		}
	}
	if !ok {
		return false
	}
	if !l.set {
		l.top = k
	}
	l.cursor, l.set = k, true
	return true
}

// rows returns the rows of a window of height h around the cursor. The slice is valid
// until the next call.
func (l *list[K]) rows(s rowSource[K], h int) []K {
	l.visible = l.visible[:0]
	l.page = max(h, 1)
	if h <= 0 || !l.settle(s) {
		return nil
	}
	if s.Compare(l.cursor, l.top) < 0 {
		l.top = l.cursor
	}
	if !l.walk(s, h) {
		l.top = l.stepBack(s, l.cursor, h-1)
		l.walk(s, h)
	}
	if missing := h - len(l.visible); missing > 0 {
		if top := l.stepBack(s, l.visible[0], missing); s.Compare(top, l.top) != 0 {
			l.top = top
			l.walk(s, h)
		}
	}
	return l.visible
}

// drawRows calls row for each row in the window, and marks the cursor.
func (l *list[K]) drawRows(a area, s rowSource[K], focused bool, row func(y int, k K)) {
	for y, k := range l.rows(s, a.H) {
		row(y, k)
		l.offer(a.Sub(0, y, a.W, 1), k, focused && s.Compare(k, l.cursor) == 0)
	}
}

// offer lets the mouse choose a row, and marks the chosen one.
func (l *list[K]) offer(a area, k K, chosen bool) {
	onRow(a, chosen, func() { l.choose(k) })
	if chosen {
		a.Select(0)
	}
}

// drawBlocks is drawRows for rows of any number of lines.
func (l *list[K]) drawBlocks(a area, s rowSource[K], focused bool, block func(K) []line) {
	l.visible = l.visible[:0]
	if !l.settle(s) {
		return
	}
	l.visible = append(l.visible, l.cursor)
	blocks := [][]line{block(l.cursor)}
	room := a.H - len(blocks[0])
	above := func(wanted func(k K, h int) bool) {
		for k, ok := s.Before(l.visible[0]); ok && room > 0; k, ok = s.Before(k) {
			b := block(k)
			if !wanted(k, len(b)) {
				return
			}
			b = canvas.CutLines(b, room)
			l.visible, blocks, room = slices.Insert(l.visible, 0, k), slices.Insert(blocks, 0, b), room-len(b)
		}
	}
	above(func(k K, h int) bool { return s.Compare(k, l.top) >= 0 && h <= room })
	for k, ok := s.After(l.cursor); ok && room > 0; k, ok = s.After(k) {
		b := block(k)
		l.visible, blocks, room = append(l.visible, k), append(blocks, b), room-len(b)
	}
	above(func(K, int) bool { return true })
	l.top, l.page = l.visible[0], len(l.visible)
	for i, k := range l.visible {
		part := a.Sub(0, 0, a.W, len(blocks[i]))
		part.PutLines(blocks[i])
		l.offer(part, k, focused && s.Compare(k, l.cursor) == 0)
		a = a.Below(len(blocks[i]))
	}
}

// walk fills visible from top on. It is false if the cursor is below the window.
func (l *list[K]) walk(s rowSource[K], h int) bool {
	l.visible = l.visible[:0]
	k, ok := l.top, false
	// The row may have changed since it was put there: take it from the source again.
	if prev, found := s.Before(k); found {
		k, ok = s.After(prev)
	} else {
		k, ok = s.First()
	}
	seen := false
	for ok && len(l.visible) < h {
		l.visible = append(l.visible, k)
		seen = seen || s.Compare(k, l.cursor) == 0
		k, ok = s.After(k)
	}
	if len(l.visible) > 0 {
		l.top = l.visible[0]
	}
	return seen
}

func (l *list[K]) stepBack(s rowSource[K], k K, n int) K {
	for range n {
		prev, ok := s.Before(k)
		if !ok {
			break
		}
		k = prev
	}
	return k
}

// move moves the cursor.
func (l *list[K]) move(s rowSource[K], m canvas.Movement) {
	if !l.settle(s) {
		return
	}
	defer func() {
		_, more := s.After(l.cursor)
		l.moved = more || !l.follows
	}()
	step, n := s.After, 1
	switch m {
	case canvas.MoveUp:
		step = s.Before
	case canvas.MoveDown:
	case canvas.MovePageUp:
		step, n = s.Before, l.page
	case canvas.MovePageDown:
		n = l.page
	case canvas.MoveHome:
		l.cursor, _ = s.First()
		return
	case canvas.MoveEnd:
		l.cursor, _ = s.Last()
		return
	}
	for range n {
		k, ok := step(l.cursor)
		if !ok {
			break
		}
		l.cursor = k
	}
}

// choose puts the cursor on a row.
func (l *list[K]) choose(k K) {
	if !l.set {
		l.top = k
	}
	l.cursor, l.set, l.moved = k, true, true
}

// scrolledBack is for the title of a list that follows.
func (l *list[K]) scrolledBack() string {
	if l.moved {
		return ", scrolled back (end: follow)"
	}
	return ""
}

// numbers is a rowSource of the integers in the range [from, to).
type numbers struct{ from, to int }

func (s numbers) Compare(a, b int) int     { return a - b }
func (s numbers) Has(k int) bool           { return k >= s.from && k < s.to }
func (s numbers) at(k int) (int, bool)     { return k, s.Has(k) }
func (s numbers) First() (int, bool)       { return s.at(s.from) }
func (s numbers) Last() (int, bool)        { return s.at(s.to - 1) }
func (s numbers) After(k int) (int, bool)  { return s.at(max(k+1, s.from)) }
func (s numbers) Before(k int) (int, bool) { return s.at(min(k, s.to) - 1) }
