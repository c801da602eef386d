package security

import (
	"errors"
	"fmt"
	"strings"
)

// jaasEntry is one login module of a sasl.jaas.config: its class and its options.
type jaasEntry struct {
	Module  string // the class, such as org.apache.kafka.common.security.plain.PlainLoginModule
	Flag    string // required, requisite, sufficient or optional
	Options map[string]string
}

// String is only the class: the options contain passwords.
func (j jaasEntry) String() string { return j.Module }

// GoString is so too, for %#v.
func (j jaasEntry) GoString() string { return j.Module }

// parseJAAS reads the value of sasl.jaas.config: a class, a flag, options as key="value",
// and a semicolon. No error contains a value.
// Kafka: org.apache.kafka.common.security.JaasConfig.
func parseJAAS(text string) (jaasEntry, error) {
	words, err := jaasWords(text)
	if err != nil {
		return jaasEntry{}, err
	}
	if len(words) < 3 {
		return jaasEntry{}, errors.New(`it is not CLASS required KEY="VALUE" ... ;`)
	}
	j := jaasEntry{Module: words[0].text, Flag: words[1].text, Options: map[string]string{}}
	switch strings.ToLower(j.Flag) {
	case "required", "requisite", "sufficient", "optional":
	default:
		return jaasEntry{}, errors.New("after the class there must be a flag (required, requisite, sufficient or optional)")
	}
	rest := words[2:]
	for len(rest) > 0 && !rest[0].is(";") {
		if len(rest) < 3 || !rest[1].is("=") {
			return jaasEntry{}, fmt.Errorf("option %d is not KEY=\"VALUE\"", len(j.Options)+1)
		}
		j.Options[rest[0].text] = rest[2].text
		rest = rest[3:]
	}
	switch {
	case len(rest) == 0:
		return jaasEntry{}, errors.New("the semicolon at its end is missing")
	case len(rest) > 1:
		return jaasEntry{}, errors.New("there is something after the first semicolon: give only one login module")
	}
	return j, nil
}

// jaasWord is a word, a quoted text, or one of = and ;.
type jaasWord struct {
	text   string
	quoted bool
}

func (w jaasWord) is(sign string) bool { return !w.quoted && w.text == sign }

func jaasWords(text string) ([]jaasWord, error) {
	var out []jaasWord
	for i := 0; i < len(text); {
		switch c := text[i]; {
		case c == ' ' || c == '\t' || c == '\n' || c == '\r':
			i++
		case c == '=' || c == ';':
			out = append(out, jaasWord{text: string(c)})
			i++
		case c == '"' || c == '\'':
			word, n, ok := jaasQuoted(text[i:])
			if !ok {
				return nil, errors.New("a quotation mark is not closed")
			}
			out = append(out, jaasWord{word, true})
			i += n
		default:
			n := strings.IndexAny(text[i:], " \t\r\n=;\"'")
			if n < 0 {
				n = len(text) - i
			}
			out = append(out, jaasWord{text: text[i : i+n]})
			i += n
		}
	}
	return out, nil
}

// jaasQuoted reads a quoted text with the escapes of Java's StreamTokenizer. It also
// returns the length with the quotation marks.
func jaasQuoted(text string) (word string, n int, ok bool) {
	var b strings.Builder
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == text[0]:
			return b.String(), i + 1, true
		case c == '\\' && i+1 < len(text):
			i++
			if escaped, known := jaasEscapes[text[i]]; known {
				b.WriteByte(escaped)
			} else {
				b.WriteByte(text[i])
			}
		default:
			b.WriteByte(c)
		}
	}
	return "", 0, false
}

var jaasEscapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', 'f': '\f', 'b': '\b', 'a': '\a', 'v': '\v'}
