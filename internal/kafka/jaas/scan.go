package jaas

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"kstate/internal/util/userfile"
)

// A token is a word, a quoted string or a punctuation character in JAAS syntax.
type token struct {
	text    string
	written string // for a quoted string, the text with its quotes and escapes
	quoted  bool
	line    int
}

const (
	punctuation = "=;{}"
	quotes      = `"'`

	// typographicQuotes appear in text that was pasted from a web page. They are rejected, because
	// as part of a word they would silently change a password.
	typographicQuotes = "“”„‘’"
)

// is reports whether t is the given punctuation character.
func (t token) is(symbol string) bool { return !t.quoted && t.text == symbol }

func (t token) isPunctuation() bool { return !t.quoted && strings.Contains(punctuation, t.text) }

// scan splits text into tokens, skipping white space and comments. If it fails, line is the number
// of the offending line. Java: StreamTokenizer.
func scan(text string) (tokens []token, line int, err error) {
	line = 1
	for text != "" {
		// Each round consumes length bytes: one character, unless the case finds something longer.
		r, length := utf8.DecodeRuneInString(text)
		switch {
		case unicode.IsSpace(r):
			// White space only separates tokens.
		case strings.HasPrefix(text, "//"):
			comment, _, _ := strings.Cut(text, "\n")
			length = len(comment)
		case strings.HasPrefix(text, "/*"):
			comment, _, closed := strings.Cut(text[len("/*"):], "*/")
			if !closed {
				return nil, line, errors.New("a comment is not closed")
			}
			length = len("/*" + comment + "*/")
		case r == '#':
			return nil, line, errors.New("a comment begins with //, not with #")
		case strings.ContainsRune(typographicQuotes, r):
			return nil, line, errors.New(`there is a typographic quotation mark: write " instead`)
		case r == utf8.RuneError: // such as a space or a quotation mark in another encoding
			return nil, line, userfile.CheckValue(string(r))
		case strings.ContainsRune(punctuation, r):
			tokens = append(tokens, token{text: string(r), line: line})
		case strings.ContainsRune(quotes, r):
			value, quotedLength, closed := unquote(text)
			if !closed {
				return nil, line, errors.New("a quotation mark is not closed")
			}
			length = quotedLength
			tokens = append(tokens, token{text: value, written: text[:length], quoted: true, line: line})
		default:
			length = wordLength(text)
			tokens = append(tokens, token{text: text[:length], line: line})
		}

		line += strings.Count(text[:length], "\n")
		text = text[length:]
	}
	return tokens, line, nil
}

// wordLength returns the length in bytes of the unquoted word at the start of text.
func wordLength(text string) int {
	for i, r := range text {
		isDelimiter := unicode.IsSpace(r) || strings.ContainsRune(punctuation+quotes+typographicQuotes, r)
		startsComment := strings.HasPrefix(text[i:], "//") || strings.HasPrefix(text[i:], "/*")
		if isDelimiter || startsComment {
			return i
		}
	}
	return len(text)
}

// escapes maps the letter after a backslash to the character that it stands for. Any other
// character after a backslash stands for itself.
var escapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', 'f': '\f', 'b': '\b', 'a': '\a', 'v': '\v'}

// unquote decodes the quoted string at the start of text. The length includes both quotation marks.
// closed is false if the string doesn't end on its line.
func unquote(text string) (value string, length int, closed bool) {
	quote := text[0]
	var b strings.Builder
	for i := 1; i < len(text) && text[i] != '\n'; i++ {
		c := text[i]
		if c == quote {
			return b.String(), i + 1, true
		}

		if c == '\\' && i+1 < len(text) {
			i++
			c = text[i]
			if control, ok := escapes[c]; ok {
				c = control
			}
		}
		b.WriteByte(c)
	}
	return "", 0, false
}
