package script

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"kstate/model"
)

// A ParseError describes an invalid word in a script and what was expected in its place.
type ParseError struct {
	Name         string // of the script; may be empty
	Line, Column int    // from 1
	Word         string // the wrong word; empty: the line ended too early
	Want         string
}

// Error returns a message with the position as NAME:LINE:COLUMN, the invalid word and what was expected.
func (e *ParseError) Error() string {
	what := "the line ends here"
	if e.Word != "" {
		what = strconv.Quote(e.Word) + " is not understood"
	}
	at := fmt.Sprintf("%d:%d", e.Line, e.Column)
	if e.Name != "" {
		at = e.Name + ":" + at
	}
	return at + ": " + what + ": expected " + e.Want
}

// A token is one word in a line of a script.
type token struct {
	text   string
	column int // from 1, in characters
	quoted bool
}

// tokens is a cursor over the words in one line of a script. After the first error, its methods
// consume no more input.
type tokens struct {
	line      int
	words     []token
	next      int
	endColumn int // the column after the last word
	err       *ParseError

	comment string // the rest of the line, from its #
}

// tokenize divides a line into words. It ignores comments, which start with #.
func tokenize(number int, line string) *tokens {
	t := &tokens{line: number}
	column := 1
	for rest := line; rest != ""; {
		r, n := utf8.DecodeRuneInString(rest)
		switch {
		case unicode.IsSpace(r):
			rest = rest[n:]
			column++
			continue
		case r == '#':
			t.comment = rest
			t.endColumn = column
			return t
		case r == '"':
			quoted, err := strconv.QuotedPrefix(rest)
			text, err2 := strconv.Unquote(quoted)
			if err != nil || err2 != nil || !utf8.ValidString(text) {
				t.words = append(t.words, token{rest, column, true})
				t.err = &ParseError{Line: number, Column: column, Word: rest, Want: `text between two ", in which \" is a quote and \\ a backslash`}
				return t
			}
			t.words = append(t.words, token{text, column, true})
			column += utf8.RuneCountInString(quoted)
			rest = rest[len(quoted):]
			continue
		}
		end := strings.IndexFunc(rest, unicode.IsSpace)
		if end < 0 {
			end = len(rest)
		}
		t.words = append(t.words, token{rest[:end], column, false})
		column += utf8.RuneCountInString(rest[:end])
		rest = rest[end:]
	}
	t.endColumn = column
	return t
}

// fail records what was expected at a word. Only the first error counts.
func (t *tokens) fail(at int, want string) {
	if t.err != nil {
		return
	}
	t.err = &ParseError{Line: t.line, Column: max(t.endColumn, 1), Want: want}
	if at < len(t.words) {
		t.err.Column, t.err.Word = t.words[at].column, t.words[at].text
	}
}

// peek returns the next word without taking it. It returns "" if the word is in quotes or
// if there is none.
func (t *tokens) peek() string {
	if t.err == nil && t.next < len(t.words) && !t.words[t.next].quoted {
		return t.words[t.next].text
	}
	return ""
}

// atSetting reports whether the next word looks like key=value. The word may be in quotes.
func (t *tokens) atSetting() bool {
	return t.err == nil && t.next < len(t.words) && strings.Contains(t.words[t.next].text, "=")
}

// accept takes the next word if it is the given one.
func (t *tokens) accept(word string) bool {
	if t.peek() != word {
		return false
	}
	t.next++
	return true
}

// expect takes the given words, and fails if one is missing.
func (t *tokens) expect(words ...string) {
	for _, w := range words {
		if !t.accept(w) {
			t.fail(t.next, strconv.Quote(w))
			return
		}
	}
}

// oneOf takes the next word, which must be one of the given ones.
func (t *tokens) oneOf(words ...string) string {
	w := t.peek()
	if slices.Contains(words, w) && w != "" {
		t.next++
		return w
	}
	t.fail(t.next, joinAlternatives(words))
	return ""
}

func joinAlternatives(words []string) string {
	if len(words) == 1 {
		return words[0]
	}
	return strings.Join(words[:len(words)-1], ", ") + " or " + words[len(words)-1]
}

// text takes the next word, which must not be empty.
func (t *tokens) text(want string) string {
	if t.err == nil && t.next < len(t.words) && t.words[t.next].text != "" {
		t.next++
		return t.words[t.next-1].text
	}
	t.fail(t.next, want)
	return ""
}

// textOrEmpty takes the next word, which may be "".
func (t *tokens) textOrEmpty(want string) string {
	if t.err == nil && t.next < len(t.words) {
		t.next++
		return t.words[t.next-1].text
	}
	t.fail(t.next, want)
	return ""
}

// parseWord takes the next word and converts it.
func parseWord[T any](t *tokens, want string, of func(string) (T, error)) T {
	var none T
	at := t.next
	s := t.text(want)
	if t.err != nil {
		return none
	}
	v, err := of(s)
	if err != nil {
		t.fail(at, want+" ("+err.Error()+")")
		return none
	}
	return v
}

// number takes a number between low and high.
func (t *tokens) number(what string, low, high int) int {
	return parseWord(t, what, func(s string) (int, error) {
		n, err := strconv.Atoi(s)
		if err != nil || n < low || n > high {
			return 0, fmt.Errorf("a number from %d to %d", low, high)
		}
		return n, nil
	})
}

func (t *tokens) broker() int32 { return int32(t.number("a broker id", 0, math.MaxInt32)) }

// duration takes a time in Go's notation, in whole milliseconds.
func (t *tokens) duration(most time.Duration) time.Duration {
	return parseWord(t, "a time like 500ms or 2s", func(s string) (time.Duration, error) {
		d, err := time.ParseDuration(s)
		if err != nil || d < time.Millisecond || d > most || d%time.Millisecond != 0 {
			return 0, fmt.Errorf("from 1ms to %s, in whole milliseconds", most)
		}
		return d, nil
	})
}

func (t *tokens) ids() []int32 {
	return parseWord(t, "broker ids as 1,2,3", func(s string) ([]int32, error) { return model.ParseIDs(s, ",") })
}

func (t *tokens) partition() model.TopicPartition {
	return parseWord(t, "a partition", func(s string) (model.TopicPartition, error) {
		tp, err := model.ParseTopicPartition(s)
		if err == nil && tp.String() != s {
			err = fmt.Errorf("it is written %s", tp)
		}
		return tp, err
	})
}

func (t *tokens) replica() model.Replica {
	s := parseWord(t, "a replica", func(s string) (model.Subject, error) {
		sub, err := model.ParseSubject(model.ReplicaSubject, s)
		if err == nil && sub.Name() != s {
			err = fmt.Errorf("it is written %s", sub.Name())
		}
		return sub, err
	})
	return model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker}
}

func (t *tokens) path() string {
	return parseWord(t, "the path of a znode", func(s string) (string, error) {
		if s[0] != '/' || len(s) > 1 && s[len(s)-1] == '/' {
			return "", fmt.Errorf("it begins with / and does not end in it")
		}
		return s, nil
	})
}

func (t *tokens) topic() string {
	return parseWord(t, "a topic", func(s string) (string, error) { return s, model.ValidateTopicName(s) })
}

// expectEnd fails if there are more words.
func (t *tokens) expectEnd() {
	if t.err == nil && t.next < len(t.words) {
		t.fail(t.next, "the end of the line")
	}
}
