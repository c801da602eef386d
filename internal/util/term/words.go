package term

import (
	"slices"
	"strings"
)

// This file cuts text into the words that wrap.go lays out on lines. Commands need special care,
// because users copy them. A span in the Command style is one word and gets a line of its own. A
// kstate command that a sentence merely mentions is an inline command, whose words are kept together.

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
		if command.accepts(next) && joinedWidth(joined[last], next) <= maxWidth {
			joined[last].parts = slices.Concat(joined[last].parts, []Span{next.spaces}, next.parts)
		} else {
			joined = append(joined, next)
			command = inlineCommand{}
		}
		command = command.after(next)
	}
	return joined
}

func joinedWidth(first, second word) int {
	return widthOf(first.parts) + len(second.spaces.Text) + widthOf(second.parts)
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
	case w.isCommand() || endsInPunctuation(text):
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

func endsInPunctuation(text string) bool { return strings.ContainsAny(text[len(text)-1:], ".,;:)") }
