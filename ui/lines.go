package ui

import (
	"fmt"
	"slices"
	"strings"
)

// span is a piece of a line in one style.
type span struct {
	Style style
	Text  string
}

type line []span

// Text is the line without styles.
func (l line) Text() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.Text)
	}
	return b.String()
}

// PutLine draws a line.
func (a area) PutLine(y int, l line) {
	x := 0
	for _, s := range l {
		if x >= a.W && strings.TrimSpace(s.Text) != "" { // the row is full
			a.Put(a.W-1, y, s.Style, ellipsis)
			return
		}
		x = a.Put(x, y, s.Style, s.Text)
	}
}

// PutLines draws as many lines as fit.
func (a area) PutLines(lines []line) { drawLines(a, cutLines(lines, a.H), scroll{}) }

// cutLines keeps the first n lines. If text is left out, they end in an ellipsis.
func cutLines(lines []line, n int) []line {
	if n <= 0 {
		return nil
	}
	if len(lines) <= n {
		return lines
	}
	kept := slices.Clone(lines[:n])
	hasText := func(l line) bool { return strings.TrimSpace(l.Text()) != "" }
	if slices.ContainsFunc(lines[n:], hasText) {
		kept[n-1] = append(slices.Clip(kept[n-1]), span{faint, ellipsis})
	}
	return kept
}

// PutText draws a text in as many rows as it needs.
func (a area) PutText(st style, text string) { a.PutLines(wrapText(st, text, a.W, 0)) }

// from is a line without its first columns.
func (l line) from(column int) line {
	if column == 0 {
		return l
	}
	rest := make(line, len(l))
	for i, s := range l {
		rest[i] = span{s.Style, cutLeft(s.Text, column)}
		column -= width(s.Text) - width(rest[i].Text)
	}
	return rest
}

// ownIndent tells wrap to indent by two more columns than the line itself.
const ownIndent = -1

// wrap breaks a line at spaces, and indents the rows after the first. Words longer than
// a row are broken too.
func wrap(l line, w, indent int) []line {
	if indent == ownIndent {
		text := l.Text()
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
		for word := range strings.SplitAfterSeq(s.Text, " ") {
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
				put(s.Style, head)
				next()
				word = word[len(head):]
			}
			put(s.Style, word)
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
type columns struct{ Left, Right []line }

func (c columns) Empty() bool { return len(c.Left)+len(c.Right) == 0 }

// beside tells that they are side by side.
func (c columns) beside(w int) bool { return w >= twoColumns && len(c.Right) > 0 }

func (c columns) Height(w int) int {
	if c.beside(w) {
		return max(len(c.Left), len(c.Right))
	}
	return len(c.stacked())
}

// stacked returns them one above the other.
func (c columns) stacked() []line {
	if len(c.Left) == 0 || len(c.Right) == 0 {
		return append(slices.Clip(c.Left), c.Right...)
	}
	return append(append(slices.Clip(c.Left), nil), c.Right...)
}

// Hidden is how many columns of the longest line do not fit into w columns.
func (c columns) Hidden(w int) int {
	if !c.beside(w) {
		return max(longest(c.Left), longest(c.Right)) - w
	}
	half := leftColumn(w)
	return max(longest(c.Left)-half, longest(c.Right)-(w-half-2))
}

func longest(lines []line) int {
	n := 0
	for _, l := range lines {
		n = max(n, width(l.Text()))
	}
	return n
}

// Draw shows the lines from s on. If not all fit, the last row counts the missing ones.
func (c columns) Draw(a area, s scroll) {
	if rest := c.Height(a.W) - s.Y - a.H; rest > 0 && a.H > 0 {
		a.Put(0, a.H-1, faint, fmt.Sprintf("↓ %d more lines", rest+1))
		a = a.Sub(0, 0, a.W, a.H-1)
	}
	if !c.beside(a.W) {
		drawLines(a, c.stacked(), s)
		return
	}
	half := leftColumn(a.W)
	for y := range a.H {
		a.Put(half, y, border, "│")
	}
	drawLines(a.Sub(0, 0, half, a.H), c.Left, s)
	drawLines(a.Sub(half+2, 0, a.W-half-2, a.H), c.Right, s)
}

// leftColumn is the width of the left column. The right one has two cells less, for the
// line between them.
func leftColumn(w int) int { return w / 2 }

func drawLines(a area, lines []line, s scroll) {
	for y := 0; y < a.H && s.Y+y < len(lines); y++ {
		a.PutLine(y, lines[s.Y+y].from(s.X))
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
