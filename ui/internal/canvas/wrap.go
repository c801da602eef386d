package canvas

import "strings"

// OwnIndent can be passed to Wrap as the indent. The continuation rows are then indented by two
// columns more than the line itself, up to half of the width.
const OwnIndent = -1

// Wrap breaks l at spaces into rows of at most w columns. Every row but the first is indented by
// the given number of columns. A word that is longer than a row is split.
func Wrap(l Line, w, indent int) []Line {
	if indent == OwnIndent {
		text := l.Text()
		leadingSpaces := len(text) - len(strings.TrimLeft(text, " "))
		indent = min(leadingSpaces+2, w/2)
	}

	wrapped := wrapper{width: w, indent: indent}
	for _, span := range l {
		for word := range strings.SplitAfterSeq(span.Text, " ") {
			wrapped.addWord(span.Style, word)
		}
	}
	return append(wrapped.finished, wrapped.current)
}

// WrapText is like Wrap, but for text in a single style.
func WrapText(style Style, text string, w, indent int) []Line {
	return Wrap(Line{{style, text}}, w, indent)
}

// A wrapper accumulates words into rows for Wrap.
type wrapper struct {
	width, indent int

	finished     []Line // the completed rows
	current      Line   // the row being filled
	currentWidth int
}

// addWord appends a word and its trailing space, starting new rows as needed. At the end of a row,
// the space is dropped.
func (w *wrapper) addWord(style Style, word string) {
	for {
		trimmed := strings.TrimRight(word, " ")
		// A word can be a megabyte long, so measure only the part that fits.
		fitting := CutRight(word, w.width-w.currentWidth)

		switch {
		case len(fitting) == len(word):
			w.addSpan(style, word)
			return
		case len(fitting) >= len(trimmed):
			w.addSpan(style, trimmed)
			return
		case w.currentWidth > w.indent:
			// The row already has text. Try again on a new one.
			w.startRow()
		case fitting == "":
			// Not even one character fits on an empty row, so let the word overflow.
			w.addSpan(style, word)
			return
		default:
			// The word is longer than a row. Split it.
			w.addSpan(style, fitting)
			w.startRow()
			word = word[len(fitting):]
		}
	}
}

// addSpan appends text to the current row without checking that it fits.
func (w *wrapper) addSpan(style Style, text string) {
	// An arrow joins the previous span, because withASCIIArrows recognizes it only if the spaces
	// on both sides are in the same string.
	last := len(w.current) - 1
	if text == "→ " && last >= 0 && w.current[last].Style == style {
		w.current[last].Text += text
	} else {
		w.current = append(w.current, Span{style, text})
	}
	w.currentWidth += Width(text)
}

// startRow finishes the current row and starts an indented one.
func (w *wrapper) startRow() {
	w.finished = append(w.finished, w.current)
	w.current = Line{{Plain, strings.Repeat(" ", w.indent)}}
	w.currentWidth = w.indent
}
