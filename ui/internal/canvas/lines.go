package canvas

import (
	"slices"
	"strings"
)

// A Span is a run of text in a single style.
//
// It is an alias for an unnamed struct type so that go vet accepts unkeyed literals such as
// Line{{Bad, "text"}} in other packages.
type Span = struct {
	Style Style
	Text  string
}

// A Line is a row of text made up of styled spans.
type Line []Span

// Text returns the line as plain text.
func (l Line) Text() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.Text)
	}
	return b.String()
}

// PutLine draws l in row y, truncating it with an ellipsis if it doesn't fit.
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

// CutLines returns at most the first n lines. If it drops any non-blank line, it appends an
// ellipsis to the last line returned.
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

// PutText draws text wrapped to the area's width, truncating it if the area has too few rows.
func (a Area) PutText(st Style, text string) { a.PutLines(WrapText(st, text, a.W, 0)) }

// from is the line without its first columns.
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

func drawLines(a Area, lines []Line, s Scroll) {
	for y := 0; y < a.H && s.Y+y < len(lines); y++ {
		a.PutLine(y, lines[s.Y+y].from(s.X))
	}
}

// Indented returns a copy of the given lines, each prefixed with the margin string.
func Indented(margin string, lines []Line) []Line {
	out := make([]Line, len(lines))
	for i, l := range lines {
		out[i] = append(Line{{Plain, margin}}, l...)
	}
	return out
}
