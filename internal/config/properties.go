package config

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"kstate/internal/util/userfile"
)

// ReadProperties parses a Java properties file, whose lines have the form KEY=VALUE, KEY:VALUE or
// KEY VALUE. Comments begin with # or !. A trailing backslash continues a line, and \t, \n, \r, \f
// and \uXXXX are escape sequences. If a key is repeated, the last value wins. Unlike Java,
// ReadProperties detects the file's encoding.
//
// Java: java.util.Properties.load.
func ReadProperties(r io.Reader) (map[string]string, error) {
	p, err := ParseProperties(userfile.Stream("", r))
	return p.Values, err
}

// Properties holds the parsed contents of a properties file.
type Properties struct {
	Values    map[string]string
	Lines     map[string]int // in which each value begins
	Swallowed []Swallowed
	Forgiven  []Forgiven

	text string
}

// A Swallowed is a line that looks like a setting but was parsed as a continuation of the previous
// line. This happens when the previous line ends with a backslash, as a Windows path might.
type Swallowed struct {
	Line int
	Name string
}

// ParseProperties is like ReadProperties but also records line numbers and any lines that are
// probably mistakes (see Swallowed and Forgiven).
func ParseProperties(file userfile.Source) (Properties, error) {
	text, saved, err := userfile.ReadAsSaved(file)
	if err != nil {
		return Properties{}, err
	}
	out := Properties{Values: map[string]string{}, Lines: map[string]int{}, Forgiven: findEncodingProblems(saved), text: text}
	lines := strings.Split(text, "\n")
	for n := 0; n < len(lines); n++ {
		line := strings.TrimLeftFunc(lines[n], unicode.IsSpace)
		if line == "" || line[0] == '#' || line[0] == '!' {
			continue
		}
		first := n + 1
		for continued(line) {
			if line = line[:len(line)-1]; n+1 < len(lines) {
				n++
				next := strings.TrimLeftFunc(lines[n], unicode.IsSpace)
				if name, _ := splitProperty(next); Knows(name) {
					out.Swallowed = append(out.Swallowed, Swallowed{n + 1, name})
				}
				line += next
			}
		}
		key, value := splitProperty(line)
		k, err := unescapeProperty(key)
		if err == nil {
			value, err = unescapeProperty(value)
		}
		if err != nil {
			return Properties{}, fmt.Errorf("line %d: %w", n+1, err)
		}
		k = strings.TrimSpace(k) // a paste may have a no-break space before the =
		out.Values[k] = value
		out.Lines[k] = first
	}
	return out, nil
}

// continued reports whether the line ends with an odd number of backslashes.
func continued(line string) bool {
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

func splitProperty(line string) (key, value string) {
	i := 0
	for ; i < len(line) && !strings.ContainsRune("=: \t\f", rune(line[i])); i++ {
		if line[i] == '\\' {
			i++
		}
	}
	i = min(i, len(line))
	rest := strings.TrimLeft(line[i:], " \t\f")
	if rest != "" && (rest[0] == '=' || rest[0] == ':') {
		rest = strings.TrimLeft(rest[1:], " \t\f")
	}
	return line[:i], rest
}

// errUnicode doesn't quote the text, because it may be part of a password.
var errUnicode = errors.New(`four hexadecimal digits must follow \u`)

func unescapeProperty(s string) (string, error) {
	if !strings.Contains(s, `\`) {
		return s, nil
	}
	var b strings.Builder
	var units []uint16 // consecutive \u values, which may be surrogate pairs
	flush := func() {
		b.WriteString(string(utf16.Decode(units)))
		units = nil
	}
	for len(s) > 0 {
		if s[0] != '\\' {
			flush()
			_, n := utf8.DecodeRuneInString(s)
			b.WriteString(s[:n])
			s = s[n:]
			continue
		}
		if len(s) == 1 {
			break
		}
		if s[1] == 'u' {
			if len(s) < 6 {
				return "", errUnicode
			}
			n, err := strconv.ParseUint(s[2:6], 16, 16)
			if err != nil {
				return "", errUnicode
			}
			units = append(units, uint16(n))
			s = s[6:]
			continue
		}
		flush()
		_, n := utf8.DecodeRuneInString(s[1:])
		c := s[1 : 1+n]
		if escaped, ok := map[string]string{"t": "\t", "n": "\n", "r": "\r", "f": "\f"}[c]; ok {
			c = escaped
		}
		b.WriteString(c)
		s = s[1+n:]
	}
	flush()
	return b.String(), nil
}
