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
	for _, span := range l {
		// If the previous span exactly filled the row, nothing shows yet that more text follows.
		if x >= a.W && strings.TrimSpace(span.Text) != "" {
			a.Put(a.W-1, y, span.Style, Ellipsis)
			return
		}
		x = a.Put(x, y, span.Style, span.Text)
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
		// Clip forces append to copy the line, so the caller's spans aren't overwritten.
		kept[n-1] = append(slices.Clip(kept[n-1]), Span{Faint, Ellipsis})
	}
	return kept
}

// PutText draws text wrapped to the area's width, truncating it if the area has too few rows.
func (a Area) PutText(style Style, text string) { a.PutLines(WrapText(style, text, a.W, 0)) }

// cutLeft returns the line without its first n columns.
func (l Line) cutLeft(n int) Line {
	if n == 0 {
		return l
	}

	rest := make(Line, len(l))
	for i, span := range l {
		rest[i] = Span{span.Style, CutLeft(span.Text, n)}
		n -= Width(span.Text) - Width(rest[i].Text)
	}
	return rest
}

// drawLines draws the part of lines that is visible at the given scroll position.
func drawLines(a Area, lines []Line, scroll Scroll) {
	for y := 0; y < a.H && scroll.Y+y < len(lines); y++ {
		a.PutLine(y, lines[scroll.Y+y].cutLeft(scroll.X))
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
