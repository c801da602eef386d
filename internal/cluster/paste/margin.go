package paste

import "strings"

const (
	digits       = "0123456789"
	indentation  = "> \t" // includes the quote mark of an email reply
	grepDividers = ":-"   // grep prints ':' after the number of a matching line, and '-' for context
)

// A margin is a prefix that is repeated on every pasted line, such as a line number, timestamp or
// container name.
type margin string

// content returns line without its margin, indentation and email quote marks, ready to be joined to
// the previous line.
func (m margin) content(line string) string {
	return strings.TrimLeft(m.cut(line), indentation)
}

// cut removes the margin from line, allowing numbers and indentation to differ. For example, the
// margin "9: " also matches "10: ". It returns line unchanged if the margin doesn't match.
func (m margin) cut(line string) string {
	want := strings.Trim(string(m), indentation)
	rest := line
	for want != "" {
		rest = strings.TrimLeft(rest, indentation)
		switch {
		case rest == "":
			return line
		case bothBeginWithAny(want, rest, digits):
			want = strings.TrimLeft(want, digits)
			rest = strings.TrimLeft(rest, digits)
		case want[0] == rest[0] || bothBeginWithAny(want, rest, grepDividers):
			want = want[1:]
			rest = rest[1:]
		default:
			return line
		}
		want = strings.TrimLeft(want, indentation)
	}
	return rest
}

// bothBeginWithAny reports whether a and b each begin with one of chars. Neither may be empty.
func bothBeginWithAny(a, b, chars string) bool {
	return strings.Contains(chars, a[:1]) && strings.Contains(chars, b[:1])
}
