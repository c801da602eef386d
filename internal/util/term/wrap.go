package term

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Text is wrapped in three steps. splitWords cuts it at spaces, joinInlineCommands joins the words
// of a kstate command within a sentence, and a wrapper fills lines with the resulting words. Lip
// Gloss's wrappers aren't used, because they have no hanging indent and would break commands.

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

// A word is a run of text that wrapping avoids breaking.
type word struct {
	spaces Span   // the spaces before the word, which are dropped at a line break
	parts  []Span // never empty; the parts may have different styles
}

func (w word) isCommand() bool { return w.parts[0].Style == Command }

func (w word) isFlag() bool { return strings.HasPrefix(w.lastPart(), "--") }

func (w word) lastPart() string { return w.parts[len(w.parts)-1].Text }

// isPath reports whether the word is a single absolute path of a file or znode, as opposed to a
// comma-separated list. Users copy paths, so a path is never broken.
func (w word) isPath() bool {
	if len(w.parts) != 1 {
		return false
	}
	text := strings.TrimRight(w.parts[0].Text, ",")
	return strings.HasPrefix(text, "/") && !strings.Contains(text, ",")
}

// splitWords splits text at spaces. A word may extend over several spans. A span in the Command
// style becomes one word, even if it contains spaces.
func splitWords(text []Span) []word {
	const (
		betweenWords = iota
		inWord       // more text extends the last word
		afterCommand // the last word is a Command, and at most punctuation has followed it
	)
	state := betweenWords
	var words []word
	var spaces Span // the spaces since the last word

	for _, span := range text {
		if span.Style == Command {
			words = append(words, word{parts: []Span{span}})
			spaces = Span{}
			state = afterCommand
			continue
		}

		rest := span.Text
		if state == afterCommand {
			// A command ends its line, which makes the punctuation after it unnecessary.
			rest = strings.TrimLeft(rest, ";,. ")
		}
		for rest != "" {
			if n := leadingSpaces(rest); n > 0 {
				spaces = span.Style.Of(spaces.Text + rest[:n])
				rest = rest[n:]
				state = betweenWords
				continue
			}

			if state != inWord {
				words = append(words, word{spaces: spaces})
				spaces = Span{}
				state = inWord
			}
			part, _, _ := strings.Cut(rest, " ")
			current := &words[len(words)-1]
			current.parts = append(current.parts, span.Style.Of(part))
			rest = rest[len(part):]
		}
	}
	return words
}

func leadingSpaces(s string) int { return len(s) - len(strings.TrimLeft(s, " ")) }

// joinInlineCommands joins the words of each kstate command within a sentence into one word, so
// that no line ends in the middle of the command. It stops joining before a word would become
// wider than maxWidth.
func joinInlineCommands(words []word, maxWidth int) []word {
	var joined []word
	var command inlineCommand
	for _, next := range words {
		last := len(joined) - 1
		if command.accepts(next) && widthOf(joined[last].parts)+len(next.spaces.Text)+widthOf(next.parts) <= maxWidth {
			joined[last].parts = slices.Concat(joined[last].parts, []Span{next.spaces}, next.parts)
		} else {
			joined = append(joined, next)
			command = inlineCommand{}
		}
		command = command.after(next)
	}
	return joined
}

// An inlineCommand tracks a kstate command within a sentence. Nothing marks the end of such a
// command, so it is taken to be "kstate", up to three arguments, and then flags with one value
// each, up to the first punctuation. That guess may include a word too many.
type inlineCommand struct {
	active        bool // false outside a command
	argumentsLeft int  // how many more words may follow that aren't flags
}

// accepts reports whether next may belong to the command.
func (c inlineCommand) accepts(next word) bool {
	return c.active && !next.isCommand() && (c.argumentsLeft > 0 || next.isFlag())
}

// after returns the state that follows w. If c is active, it must have accepted w.
func (c inlineCommand) after(w word) inlineCommand {
	const maxArguments = 3 // as in "kstate why topic orders"
	text := w.lastPart()
	switch {
	case w.isCommand() || strings.ContainsAny(text[len(text)-1:], ".,;:)"):
		return inlineCommand{}
	case text == "kstate" || text == "(kstate":
		return inlineCommand{active: true, argumentsLeft: maxArguments}
	case !c.active:
		return c
	case w.isFlag():
		return inlineCommand{active: true, argumentsLeft: 1}
	}
	return inlineCommand{active: true, argumentsLeft: c.argumentsLeft - 1}
}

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
