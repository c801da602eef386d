package canvas

import "strings"

// OwnIndent makes Wrap indent by two more columns than the line itself.
const OwnIndent = -1

// Wrap breaks l at spaces into rows of at most w columns. Every row but the first is indented by
// the given number of columns. A word that is longer than a row is split.
func Wrap(l Line, w, indent int) []Line {
	if indent == OwnIndent {
		text := l.Text()
		margin := len(text) - len(strings.TrimLeft(text, " "))
		indent = min(margin+2, w/2)
	}
	out := wrapper{width: w, indent: indent}
	for _, s := range l {
		for word := range strings.SplitAfterSeq(s.Text, " ") {
			out.addWord(s.Style, word)
		}
	}
	return append(out.rows, out.row)
}

// WrapText is like Wrap, but for text in a single style.
func WrapText(st Style, text string, w, indent int) []Line {
	return Wrap(Line{{st, text}}, w, indent)
}

// A wrapper accumulates words into rows for Wrap.
type wrapper struct {
	width, indent int

	rows []Line // that are complete
	row  Line
	used int // columns of that row
}

// addWord takes a word with the space that follows it. At the end of a row, that space is dropped.
func (w *wrapper) addWord(st Style, word string) {
	for {
		bare := strings.TrimRight(word, " ")
		head := CutRight(word, w.width-w.used) // a word may have a megabyte, so the rest is never measured
		switch {
		case len(head) == len(word):
			w.add(st, word)
			return
		case len(head) >= len(bare):
			w.add(st, bare)
			return
		case w.used > w.indent:
			w.beginRow()
		case head == "": // not even one character fits
			w.add(st, word)
			return
		default:
			w.add(st, head)
			w.beginRow()
			word = word[len(head):]
		}
	}
}

func (w *wrapper) add(st Style, text string) {
	if last := len(w.row) - 1; text == "→ " && last >= 0 && w.row[last].Style == st {
		w.row[last].Text += text // withASCIIArrows needs the spaces on both sides
	} else {
		w.row = append(w.row, Span{st, text})
	}
	w.used += Width(text)
}

func (w *wrapper) beginRow() {
	w.rows = append(w.rows, w.row)
	w.row = Line{{Plain, strings.Repeat(" ", w.indent)}}
	w.used = w.indent
}
