package ui

import (
	"fmt"
	"slices"
	"strings"
)

// span is a piece of a line in one style.
type span struct {
	st   style
	text string
}

type line []span

// text is the line without styles.
func (l line) text() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.text)
	}
	return b.String()
}

// putLine draws a line.
func (a area) putLine(y int, l line) {
	x := 0
	for _, s := range l {
		if x >= a.w && strings.TrimSpace(s.text) != "" { // the row is full
			a.Put(a.w-1, y, s.st, ellipsis)
			return
		}
		x = a.Put(x, y, s.st, s.text)
	}
}

// putLines draws as many lines as fit.
func (a area) putLines(lines []line) { drawLines(a, cutLines(lines, a.h), scroll{}) }

// cutLines keeps the first n lines. If text is left out, they end in an ellipsis.
func cutLines(lines []line, n int) []line {
	if n <= 0 {
		return nil
	}
	if len(lines) <= n {
		return lines
	}
	kept := slices.Clone(lines[:n])
	hasText := func(l line) bool { return strings.TrimSpace(l.text()) != "" }
	if slices.ContainsFunc(lines[n:], hasText) {
		kept[n-1] = append(slices.Clip(kept[n-1]), span{faint, ellipsis})
	}
	return kept
}

// putText draws a text in as many rows as it needs.
func (a area) putText(st style, text string) { a.putLines(wrapText(st, text, a.w, 0)) }

// from is a line without its first columns.
func (l line) from(column int) line {
	if column == 0 {
		return l
	}
	rest := make(line, len(l))
	for i, s := range l {
		rest[i] = span{s.st, cutLeft(s.text, column)}
		column -= width(s.text) - width(rest[i].text)
	}
	return rest
}

// ownIndent tells wrap to indent by two more columns than the line itself.
const ownIndent = -1

// wrap breaks a line at spaces, and indents the rows after the first. Words longer than
// a row are broken too.
func wrap(l line, w, indent int) []line {
	if indent == ownIndent {
		text := l.text()
		indent = min(len(text)-len(strings.TrimLeft(text, " "))+2, w/2)
	}
	var out []line
	row, used := line{}, 0
	put := func(st style, word string) { row, used = append(row, span{st, word}), used+width(word) }
	next := func() {
		out = append(out, row)
		row, used = line{{plain, strings.Repeat(" ", indent)}}, indent
	}
	for _, s := range l {
		for word := range strings.SplitAfterSeq(s.text, " ") {
			short := strings.TrimRight(word, " ")
			if used+width(short) > w && used > indent {
				next()
			}
			if used+width(word) > w { // a space at the end of a row needs no room
				word = short
			}
			for width(word) > w-used {
				head := cutRight(word, w-used)
				if head == "" {
					break
				}
				put(s.st, head)
				next()
				word = word[len(head):]
			}
			put(s.st, word)
		}
	}
	return append(out, row)
}

// wrapText breaks a text in one style.
func wrapText(st style, text string, w, indent int) []line {
	return wrap(line{{st, text}}, w, indent)
}

// twoColumns is the width from which columns are side by side.
const twoColumns = 70

// columns are two lists of lines, side by side or, on a narrow screen, one above the
// other.
type columns struct{ left, right []line }

func (c columns) empty() bool { return len(c.left)+len(c.right) == 0 }

// beside tells that they are side by side.
func (c columns) beside(w int) bool { return w >= twoColumns && len(c.right) > 0 }

func (c columns) height(w int) int {
	if c.beside(w) {
		return max(len(c.left), len(c.right))
	}
	return len(c.stacked())
}

// stacked returns them one above the other.
func (c columns) stacked() []line {
	if len(c.left) == 0 || len(c.right) == 0 {
		return append(slices.Clip(c.left), c.right...)
	}
	return append(append(slices.Clip(c.left), nil), c.right...)
}

// hidden is how many columns of the longest line do not fit into w columns.
func (c columns) hidden(w int) int {
	if !c.beside(w) {
		return max(longest(c.left), longest(c.right)) - w
	}
	half := leftColumn(w)
	return max(longest(c.left)-half, longest(c.right)-(w-half-2))
}

func longest(lines []line) int {
	n := 0
	for _, l := range lines {
		n = max(n, width(l.text()))
	}
	return n
}

// draw shows the lines from s on. If not all fit, the last row counts the missing ones.
func (c columns) draw(a area, s scroll) {
	if rest := c.height(a.w) - s.y - a.h; rest > 0 && a.h > 0 {
		a.Put(0, a.h-1, faint, fmt.Sprintf("↓ %d more lines", rest+1))
		a = a.Sub(0, 0, a.w, a.h-1)
	}
	if !c.beside(a.w) {
		drawLines(a, c.stacked(), s)
		return
	}
	half := leftColumn(a.w)
	for y := range a.h {
		a.Put(half, y, border, "│")
	}
	drawLines(a.Sub(0, 0, half, a.h), c.left, s)
	drawLines(a.Sub(half+2, 0, a.w-half-2, a.h), c.right, s)
}

// leftColumn is the width of the left column. The right one has two cells less, for the
// line between them.
func leftColumn(w int) int { return w / 2 }

func drawLines(a area, lines []line, s scroll) {
	for y := 0; y < a.h && s.y+y < len(lines); y++ {
		a.putLine(y, lines[s.y+y].from(s.x))
	}
}

// indented returns the lines with a margin.
func indented(margin string, lines []line) []line {
	out := make([]line, len(lines))
	for i, l := range lines {
		out[i] = append(line{{plain, margin}}, l...)
	}
	return out
}
