package jaas

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A token is a word, a quoted string or a punctuation character in JAAS syntax.
type token struct {
	text   string
	quoted bool
	line   int
}

const (
	punctuation = "=;{}"
	// typographicQuotes come with a paste from a web page. Taken as part of a word, they would
	// make a wrong password.
	typographicQuotes = "“”„‘’"
)

func (t token) is(sign string) bool { return !t.quoted && t.text == sign }

func (t token) isPunctuation() bool { return !t.quoted && strings.Contains(punctuation, t.text) }

// scan splits a text, and leaves out its comments. After an error, line is where it is.
// Java: StreamTokenizer.
func scan(text string) (tokens []token, line int, err error) {
	for line = 1; text != ""; {
		r, n := utf8.DecodeRuneInString(text)
		switch {
		case unicode.IsSpace(r):
		case strings.HasPrefix(text, "//"):
			comment, _, _ := strings.Cut(text, "\n")
			n = len(comment)
		case strings.HasPrefix(text, "/*"):
			comment, _, closed := strings.Cut(text[2:], "*/")
			if !closed {
				return nil, line, errors.New("a comment is not closed")
			}
			n = len("/*" + comment + "*/")
		case r == '#':
			return nil, line, errors.New("a comment begins with //, not with #")
		case strings.ContainsRune(typographicQuotes, r):
			return nil, line, errors.New(`there is a typographic quotation mark: write " instead`)
		case strings.ContainsRune(punctuation, r):
			tokens = append(tokens, token{text: string(r), line: line})
		case r == '"' || r == '\'':
			var word string
			if word, n = unquote(text); n == 0 {
				return nil, line, errors.New("a quotation mark is not closed")
			}
			tokens = append(tokens, token{word, true, line})
		default:
			n = wordLength(text)
			tokens = append(tokens, token{text: text[:n], line: line})
		}
		line += strings.Count(text[:n], "\n")
		text = text[n:]
	}
	return tokens, line, nil
}

func wordLength(text string) int {
	for i, r := range text {
		if unicode.IsSpace(r) || strings.ContainsRune(punctuation+`"'`+typographicQuotes, r) || strings.HasPrefix(text[i:], "//") || strings.HasPrefix(text[i:], "/*") {
			return i
		}
	}
	return len(text)
}

var escapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', 'f': '\f', 'b': '\b', 'a': '\a', 'v': '\v'}

// unquote reads the quoted text at the beginning. n is its length with the quotation marks, or 0 if
// it does not end on its line.
func unquote(text string) (word string, n int) {
	var b strings.Builder
	for i := 1; i < len(text) && text[i] != '\n'; i++ {
		switch c := text[i]; {
		case c == text[0]:
			return b.String(), i + 1
		case c == '\\' && i+1 < len(text):
			i++
			if escaped, known := escapes[text[i]]; known {
				b.WriteByte(escaped)
			} else {
				b.WriteByte(text[i])
			}
		default:
			b.WriteByte(c)
		}
	}
	return "", 0
}
