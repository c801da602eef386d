package canvas

import (
	"fmt"
	"slices"
	"strings"
)

// Span is a piece of a line in one style.
//
// It is an alias of an unnamed type, so that go vet accepts the short form Line{{Bad, "text"}} in other packages.
type Span = struct {
	Style Style
	Text  string
}

type Line []Span

// Text is the line without styles.
func (l Line) Text() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.Text)
	}
	return b.String()
}

// PutLine draws a line.
func (a Area) PutLine(y int, l Line) {
	x := 0
	for _, s := range l {
		if x >= a.W && strings.TrimSpace(s.Text) != "" { // the row is full
			a.Put(a.W-1, y, s.Style, Ellipsis)
			return
		}
		x = a.Put(x, y, s.Style, s.Text)
	}
}

// PutLines draws as many lines as fit.
func (a Area) PutLines(lines []Line) { drawLines(a, CutLines(lines, a.H), Scroll{}) }

// CutLines keeps the first n lines. If text is left out, they end in an ellipsis.
func CutLines(lines []Line, n int) []Line {
	if n <= 0 {
		return nil
	}
	if len(lines) <= n {
		return lines
	}
	kept := slices.Clone(lines[:n])
	hasText := func(l Line) bool { return strings.TrimSpace(l.Text()) != "" }
	if slices.ContainsFunc(lines[n:], hasText) {
		kept[n-1] = append(slices.Clip(kept[n-1]), Span{Faint, Ellipsis})
	}
	return kept
}

// PutText draws a text in as many rows as it needs.
func (a Area) PutText(st Style, text string) { a.PutLines(WrapText(st, text, a.W, 0)) }

// from is a line without its first columns.
func (l Line) from(column int) Line {
	if column == 0 {
		return l
	}
	rest := make(Line, len(l))
	for i, s := range l {
		rest[i] = Span{s.Style, CutLeft(s.Text, column)}
		column -= Width(s.Text) - Width(rest[i].Text)
	}
	return rest
}

// OwnIndent tells wrap to indent by two more columns than the line itself.
const OwnIndent = -1

// Wrap breaks a line at spaces, and indents the rows after the first. Words longer than
// a row are broken too.
func Wrap(l Line, w, indent int) []Line {
	if indent == OwnIndent {
		text := l.Text()
		indent = min(len(text)-len(strings.TrimLeft(text, " "))+2, w/2)
	}
	var out []Line
	row, used := Line{}, 0
	put := func(st Style, word string) { row, used = append(row, Span{st, word}), used+Width(word) }
	next := func() {
		out = append(out, row)
		row, used = Line{{Plain, strings.Repeat(" ", indent)}}, indent
	}
	for _, s := range l {
		for word := range strings.SplitAfterSeq(s.Text, " ") {
			short := strings.TrimRight(word, " ")
			if used+Width(short) > w && used > indent {
				next()
			}
			if used+Width(word) > w { // a space at the end of a row needs no room
				word = short
			}
			for Width(word) > w-used {
				head := CutRight(word, w-used)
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

// WrapText breaks a text in one style.
func WrapText(st Style, text string, w, indent int) []Line {
	return Wrap(Line{{st, text}}, w, indent)
}

// TwoColumns is the width from which columns are side by side.
const TwoColumns = 70

// Columns are two lists of lines, side by side or, on a narrow screen, one above the
// other.
type Columns struct{ Left, Right []Line }

func (c Columns) Empty() bool { return len(c.Left)+len(c.Right) == 0 }

// beside tells that they are side by side.
func (c Columns) beside(w int) bool { return w >= TwoColumns && len(c.Right) > 0 }

func (c Columns) Height(w int) int {
	if c.beside(w) {
		return max(len(c.Left), len(c.Right))
	}
	return len(c.stacked())
}

// stacked returns them one above the other.
func (c Columns) stacked() []Line {
	if len(c.Left) == 0 || len(c.Right) == 0 {
		return append(slices.Clip(c.Left), c.Right...)
	}
	return append(append(slices.Clip(c.Left), nil), c.Right...)
}

// Hidden is how many columns of the longest line do not fit into w columns.
func (c Columns) Hidden(w int) int {
	if !c.beside(w) {
		return max(longest(c.Left), longest(c.Right)) - w
	}
	half := LeftColumn(w)
	return max(longest(c.Left)-half, longest(c.Right)-(w-half-2))
}

func longest(lines []Line) int {
	n := 0
	for _, l := range lines {
		n = max(n, Width(l.Text()))
	}
	return n
}

// Draw shows the lines from s on. If not all fit, the last row counts the missing ones.
func (c Columns) Draw(a Area, s Scroll) {
	if rest := c.Height(a.W) - s.Y - a.H; rest > 0 && a.H > 0 {
		a.Put(0, a.H-1, Faint, fmt.Sprintf("↓ %d more lines", rest+1))
		a = a.Sub(0, 0, a.W, a.H-1)
	}
	if !c.beside(a.W) {
		drawLines(a, c.stacked(), s)
		return
	}
	half := LeftColumn(a.W)
	for y := range a.H {
		a.Put(half, y, Border, "│")
	}
	drawLines(a.Sub(0, 0, half, a.H), c.Left, s)
	drawLines(a.Sub(half+2, 0, a.W-half-2, a.H), c.Right, s)
}

// LeftColumn is the width of the left column. The right one has two cells less, for the
// line between them.
func LeftColumn(w int) int { return w / 2 }

func drawLines(a Area, lines []Line, s Scroll) {
	for y := 0; y < a.H && s.Y+y < len(lines); y++ {
		a.PutLine(y, lines[s.Y+y].from(s.X))
	}
}

// Indented returns the lines with a margin.
func Indented(margin string, lines []Line) []Line {
	out := make([]Line, len(lines))
	for i, l := range lines {
		out[i] = append(Line{{Plain, margin}}, l...)
	}
	return out
}
