package term

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Text is wrapped in three steps. splitWords cuts it at spaces, joinInlineCommands joins the words
// of a kstate command within a sentence, and a wrapper fills lines with the resulting words. The
// first two steps are in words.go. Lip Gloss's wrappers aren't used, because they have no hanging
// indent and would break commands.

// minWrapWidth is the fewest columns that text should be wrapped into. The indent is reduced to
// leave that many, or just over half the line on a very narrow terminal.
const minWrapWidth = 24

// wrap prints label, which is never broken, followed by text. Continuation lines are indented by
// indent columns. Both label and text must already be escaped.
func (p *Printer) wrap(label, text []Span, indent int) {
	w := wrapper{printer: p, line: slices.Clone(label), column: widthOf(label)}
	if !p.wraps() {
		w.line = append(w.line, text...)
		w.printLine()
		return
	}

	w.width = p.terminal.Width
	minTextWidth := min(minWrapWidth, w.width/2+1)
	w.indent = min(indent, w.width-minTextWidth)

	words := joinInlineCommands(splitWords(text), w.width-w.indent)
	for _, next := range words {
		w.addWord(next)
	}
	w.printLine()
}

// wraps reports whether the output is a terminal of known width.
func (p *Printer) wraps() bool { return p.terminal != nil && p.terminal.Width != 0 }

// A wrapper lays out words on successive lines of a fixed width.
type wrapper struct {
	printer *Printer
	width   int // of the terminal, in columns
	indent  int // of continuation lines

	// The current line, which has not been printed yet.
	line   []Span
	column int // the width of line
	state  lineState
}

// A lineState says what a wrapper's current line holds. Each line starts as lineEmpty.
type lineState uint8

const (
	lineEmpty      lineState = iota // only the label or the indent
	lineHasText                     // ordinary words, which more may follow
	lineHasCommand                  // a Command, which nothing may follow
)

func (w *wrapper) addWord(next word) {
	if w.needsBreakBefore(next) {
		w.breakLine()
	} else {
		w.addSpan(next.spaces)
	}

	// Commands and paths stay whole, even if they overflow the line.
	switch {
	case next.isCommand():
		w.addSpan(next.parts[0])
		w.state = lineHasCommand
	case next.isPath():
		w.addSpan(next.parts[0])
		w.state = lineHasText
	default:
		for _, part := range next.parts {
			w.addBreakable(part)
		}
		w.state = lineHasText
	}
}

// needsBreakBefore reports whether next should start on a new line.
func (w *wrapper) needsBreakBefore(next word) bool {
	if next.isCommand() || w.state == lineHasCommand {
		return w.state != lineEmpty // a command shares its line with no other word
	}

	start := w.column + len(next.spaces.Text)
	wordWidth := widthOf(next.parts)
	if start+wordWidth <= w.width {
		return false
	}
	if start >= w.width {
		return true
	}

	// Only part of the word fits. If it would be broken on a new line too, it may as well start here.
	newLineHasMoreRoom := w.state != lineEmpty || w.column > w.indent
	wholeOnNewLine := w.indent+wordWidth <= w.width || next.isPath()
	return newLineHasMoreRoom && wholeOnNewLine
}

// addBreakable adds part of a word, spreading it over as many lines as it needs. It prefers to
// break after a comma.
func (w *wrapper) addBreakable(part Span) {
	for w.column+ansi.StringWidth(part.Text) > w.width {
		head := ansi.Truncate(part.Text, max(0, w.width-w.column), "")
		if comma := strings.LastIndexByte(head, ','); comma > 0 {
			head = head[:comma+1]
		}
		if head == "" && w.column <= w.indent {
			break // not even a new line has room for one character
		}

		w.addSpan(part.Style.Of(head))
		w.breakLine()
		part.Text = part.Text[len(head):]
	}
	w.addSpan(part)
}

// addSpan appends s to the current line, merging it with the last span if their styles match.
func (w *wrapper) addSpan(s Span) {
	w.column += ansi.StringWidth(s.Text)
	if last := len(w.line) - 1; last >= 0 && w.line[last].Style == s.Style {
		w.line[last].Text += s.Text
	} else if s.Text != "" {
		w.line = append(w.line, s)
	}
}

// breakLine prints the current line and starts an indented one.
func (w *wrapper) breakLine() {
	w.printLine()
	w.line = []Span{Plain.Of(strings.Repeat(" ", w.indent))}
	w.column = w.indent
	w.state = lineEmpty
}

// printLine prints the current line without its trailing spaces.
func (w *wrapper) printLine() {
	for i := len(w.line) - 1; i >= 0; i-- {
		span := &w.line[i]
		span.Text = strings.TrimRight(span.Text, " ")
		if span.Text != "" {
			break
		}
	}
	w.printer.write(w.line...)
	w.printer.out.WriteByte('\n')
}
