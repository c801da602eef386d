package script

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A ParseError describes an invalid word in a script and what was expected in its place.
type ParseError struct {
	Name         string // of the script; may be empty
	Line, Column int    // from 1
	Word         string // the wrong word, or "" if the line ended too early
	Want         string
}

// Error returns a message with the position as NAME:LINE:COLUMN, the invalid word and what was expected.
func (e *ParseError) Error() string {
	problem := "the line ends here"
	if e.Word != "" {
		problem = strconv.Quote(e.Word) + " is not understood"
	}
	position := fmt.Sprintf("%d:%d", e.Line, e.Column)
	if e.Name != "" {
		position = e.Name + ":" + position
	}
	return position + ": " + problem + ": expected " + e.Want
}

// A token is one word in a line of a script.
type token struct {
	text   string // without its quotes
	column int    // from 1, in characters
	quoted bool   // a quoted word is never taken for a keyword
}

// tokens is a cursor over the words in one line of a script.
//
// Errors are sticky. The first one is stored in err, and from then on the methods consume no input
// and return zero values. So a parser can read a whole statement and check for an error at the end.
type tokens struct {
	line      int
	words     []token
	endColumn int    // where an error about a missing word points
	comment   string // the rest of the line, from its #

	next int // the index of the next word
	err  *ParseError
}

// tokenize divides a line into words. A word is a run of non-space characters, or a quoted string in
// Go's syntax. A # at the start of a word begins a comment.
func tokenize(number int, line string) *tokens {
	t := &tokens{line: number}
	column := 1
	for rest := line; rest != ""; {
		first, size := utf8.DecodeRuneInString(rest)
		if first == '#' {
			t.comment = rest
			break
		}

		var consumed string
		switch {
		case unicode.IsSpace(first):
			consumed = rest[:size]
		case first == '"':
			quoted, prefixErr := strconv.QuotedPrefix(rest)
			text, unquoteErr := strconv.Unquote(quoted)
			if prefixErr != nil || unquoteErr != nil || !utf8.ValidString(text) {
				t.words = append(t.words, token{text: rest, column: column, quoted: true})
				t.fail(len(t.words)-1, `text between two ", in which \" is a quote and \\ a backslash`)
				return t
			}
			consumed = quoted
			t.words = append(t.words, token{text: text, column: column, quoted: true})
		default:
			consumed = rest
			if end := strings.IndexFunc(rest, unicode.IsSpace); end >= 0 {
				consumed = rest[:end]
			}
			t.words = append(t.words, token{text: consumed, column: column})
		}

		column += utf8.RuneCountInString(consumed)
		rest = rest[len(consumed):]
	}
	t.endColumn = column
	return t
}

// fail records what was expected in place of the word at index, or at the end of the line if there
// is no such word. It does nothing if there is an error already.
func (t *tokens) fail(index int, want string) {
	if t.err != nil {
		return
	}
	t.err = &ParseError{Line: t.line, Column: max(t.endColumn, 1), Want: want}
	if index < len(t.words) {
		t.err.Column = t.words[index].column
		t.err.Word = t.words[index].text
	}
}

// hasMore reports whether there is another word to read.
func (t *tokens) hasMore() bool { return t.err == nil && t.next < len(t.words) }

// peek returns the next word without taking it. It returns "" if the word is in quotes or
// if there is none.
func (t *tokens) peek() string {
	if !t.hasMore() || t.words[t.next].quoted {
		return ""
	}
	return t.words[t.next].text
}

// atSetting reports whether the next word looks like key=value. The word may be in quotes.
func (t *tokens) atSetting() bool {
	return t.hasMore() && strings.Contains(t.words[t.next].text, "=")
}

// accept takes the next word if it is the given keyword, and reports whether it did.
func (t *tokens) accept(keyword string) bool {
	if t.peek() != keyword {
		return false
	}
	t.next++
	return true
}

// expect takes the given keywords in order, and fails if one is missing.
func (t *tokens) expect(keywords ...string) {
	for _, keyword := range keywords {
		if !t.accept(keyword) {
			t.fail(t.next, strconv.Quote(keyword))
			return
		}
	}
}

// oneOf takes and returns the next word, which must be one of the keywords.
func (t *tokens) oneOf(keywords ...string) string {
	word := t.peek()
	if word == "" || !slices.Contains(keywords, word) {
		t.fail(t.next, joinAlternatives(keywords))
		return ""
	}
	t.next++
	return word
}

// joinAlternatives returns a list such as "a, b or c".
func joinAlternatives(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

// parseChoice takes a word that is the name of one of the choices, and returns that choice.
func parseChoice[T any](t *tokens, choices []T, nameOf func(T) string) T {
	var names []string
	for _, choice := range choices {
		names = append(names, nameOf(choice))
	}

	word := t.oneOf(names...)
	if t.err != nil {
		var zero T
		return zero
	}
	return choices[slices.Index(names, word)]
}

// text takes the next word, which must not be empty. want describes the word for an error message.
func (t *tokens) text(want string) string {
	if t.hasMore() && t.words[t.next].text == "" {
		t.fail(t.next, want)
	}
	return t.textOrEmpty(want)
}

// textOrEmpty is like text, but also accepts the word "".
func (t *tokens) textOrEmpty(want string) string {
	if !t.hasMore() {
		t.fail(t.next, want)
		return ""
	}
	word := t.words[t.next]
	t.next++
	return word.text
}

// expectEnd fails if there are more words.
func (t *tokens) expectEnd() {
	if t.hasMore() {
		t.fail(t.next, "the end of the line")
	}
}
