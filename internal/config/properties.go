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

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// ReadProperties parses a Java properties file, whose lines have the form KEY=VALUE, KEY:VALUE or
// KEY VALUE. Comments begin with # or !. A trailing backslash continues a line, and \t, \n, \r, \f
// and \uXXXX are escape sequences. If a key is repeated, the last value wins. The text must be
// UTF-8, which is how Kafka's FileConfigProvider reads it.
//
// Java: java.util.Properties.load(Reader).
func ReadProperties(r io.Reader) (map[string]string, error) {
	text, err := userfile.Read(userfile.Stream("", r), limit.SmallFile)
	if err != nil {
		return nil, err
	}

	p := parsePropertiesText(text)
	if err := p.escapeErr(anyKey); err != nil {
		return nil, err
	}
	return p.Values, p.keyErr
}

// Properties holds the parsed contents of a properties file.
type Properties struct {
	Values           map[string]string
	Lines            map[string]int // the line on which each setting begins, counted from 1
	ContinuedLines   []ContinuedLine
	EncodingProblems []EncodingProblem

	// These count only if the file turns out to be a properties file. Other formats may have prompts, and
	// their backslashes begin no escapes.
	keyErr     error       // names the first line whose key isn't ASCII
	badEscapes []badEscape // in the order of the file

	brokenPaths map[string]bool // by setting; see hasBrokenPath

	// Processes examines the whole file, in case it has another format.
	text  string
	saved []byte // before decoding
}

// A badEscape is a line that Java would reject. Properties.Values has it as it was written.
type badEscape struct {
	key string
	err error
}

// escapeErr returns the error of the first line with a bad escape whose key matters, or nil.
func (p Properties) escapeErr(matters func(key string) bool) error {
	for _, bad := range p.badEscapes {
		if matters(bad.key) {
			return bad.err
		}
	}
	return nil
}

// anyKey is the argument of escapeErr for a file that Java reads.
func anyKey(string) bool { return true }

// A ContinuedLine is a line that looks like a setting but was parsed as a continuation of the previous
// line. This happens when the previous line ends with a backslash, as a Windows path might.
type ContinuedLine struct {
	Line int
	Name string
}

// ParseProperties is like ReadProperties but also records line numbers and any lines that are
// probably mistakes (see ContinuedLines and EncodingProblems). It reads the file as ISO 8859-1, as
// Kafka's brokers and tools do, unless a byte order mark says otherwise. The file may yet turn out to have
// another format, so it is left to Processes and AsOneProcess to reject invalid lines.
//
// Java: java.util.Properties.load(InputStream).
func ParseProperties(file userfile.Source) (Properties, error) {
	saved, err := userfile.ReadAsSaved(file)
	if err != nil {
		return Properties{}, err
	}
	return parseSavedProperties(saved)
}

func parseSavedProperties(saved []byte) (Properties, error) {
	text, err := userfile.DecodeLatin1(saved)
	if err != nil {
		return Properties{}, err
	}

	p := parsePropertiesText(restorePasted(text))
	p.saved = saved
	p.EncodingProblems = findEncodingProblems(saved)
	return p, nil
}

func parsePropertiesText(text string) Properties {
	p := Properties{Values: map[string]string{}, Lines: map[string]int{}, brokenPaths: map[string]bool{}, text: text}
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		line := strings.TrimLeftFunc(lines[i], unicode.IsSpace)
		if isBlankOrComment(line) {
			continue
		}
		firstLine := i + 1

		// Join the continuation lines.
		var joined strings.Builder
		for endsInContinuation(line) {
			joined.WriteString(strings.TrimSuffix(line, `\`))
			line = ""
			if i+1 == len(lines) {
				break
			}

			i++
			line = strings.TrimLeftFunc(lines[i], unicode.IsSpace)
			if name, _ := splitProperty(line); Knows(name) {
				p.ContinuedLines = append(p.ContinuedLines, ContinuedLine{Line: i + 1, Name: name})
			}
		}
		joined.WriteString(line)

		key, value, err := parseProperty(joined.String())
		if err != nil {
			key, value = splitProperty(joined.String())
			p.badEscapes = append(p.badEscapes, badEscape{key: key, err: fmt.Errorf("line %d: %w", i+1, err)})
		}
		p.Values[key] = value
		p.Lines[key] = firstLine
		p.brokenPaths[key] = hasBrokenPath(joined.String())

		if p.keyErr == nil && !hasASCIIKey(joined.String()) {
			p.keyErr = fmt.Errorf("line %d: %w", firstLine, errForeignKey)
		}
	}
	return p
}

// errForeignKey doesn't quote the key, because the line may be part of a password.
var errForeignKey = errors.New("the name of the setting is not ASCII. Remove the line, or save the whole file in one encoding")

// hasASCIIKey reports whether a line's key is written in ASCII, as all of Kafka's are. Any other key
// may be a setting that is damaged, or a short one that was appended in another encoding.
func hasASCIIKey(line string) bool {
	key, _ := splitProperty(line)
	return !strings.ContainsFunc(strings.TrimSpace(key), func(r rune) bool { return r > unicode.MaxASCII })
}

// isBlankOrComment reports whether a line without leading white space holds no setting.
func isBlankOrComment(line string) bool {
	return line == "" || line[0] == '#' || line[0] == '!'
}

// endsInContinuation reports whether the line ends with an odd number of backslashes.
func endsInContinuation(line string) bool {
	backslashes := len(line) - len(strings.TrimRight(line, `\`))
	return backslashes%2 == 1
}

// parseProperty returns the unescaped key and value of a line whose continuations have been joined.
func parseProperty(line string) (key, value string, err error) {
	escapedKey, escapedValue := splitProperty(line)
	if key, err = unescapeProperty(escapedKey); err != nil {
		return "", "", err
	}
	if value, err = unescapeProperty(escapedValue); err != nil {
		return "", "", err
	}

	// Pasted text may have a no-break space before the =.
	return strings.TrimSpace(key), value, nil
}

// javaSpaces are the characters that Java accepts as white space in a properties file.
const javaSpaces = " \t\f"

// splitProperty splits a line at the first unescaped =, : or white space. It leaves escape
// sequences as they are.
func splitProperty(line string) (key, value string) {
	keyEnd := 0
	for keyEnd < len(line) && !strings.ContainsRune("=:"+javaSpaces, rune(line[keyEnd])) {
		if line[keyEnd] == '\\' {
			keyEnd++ // skip the escaped character too
		}
		keyEnd++
	}
	keyEnd = min(keyEnd, len(line))

	value = strings.TrimLeft(line[keyEnd:], javaSpaces)
	if value != "" && (value[0] == '=' || value[0] == ':') {
		value = strings.TrimLeft(value[1:], javaSpaces)
	}
	return line[:keyEnd], value
}

// errUnicode doesn't quote the text, because it may be part of a password.
var errUnicode = errors.New(`four hexadecimal digits must follow \u, because a backslash begins an escape. In a path, write / instead`)

// controlEscapes maps the letter after a backslash to the character that it stands for.
var controlEscapes = map[string]string{"t": "\t", "n": "\n", "r": "\r", "f": "\f"}

// unescapeProperty replaces the escape sequences in s. A backslash that begins no known sequence
// is dropped, as in Java.
func unescapeProperty(s string) (string, error) {
	if !strings.Contains(s, `\`) {
		return s, nil
	}

	var b strings.Builder
	for s != "" {
		if strings.HasPrefix(s, `\u`) {
			decoded, rest, err := cutUnicodeEscapes(s)
			if err != nil {
				return "", err
			}
			b.WriteString(decoded)
			s = rest
			continue
		}

		// Copy one character, which may be escaped.
		rest, isEscaped := strings.CutPrefix(s, `\`)
		_, size := utf8.DecodeRuneInString(rest)
		char := rest[:size]
		if isEscaped && controlEscapes[char] != "" {
			char = controlEscapes[char]
		}
		b.WriteString(char)
		s = rest[size:]
	}
	return b.String(), nil
}

// cutUnicodeEscapes decodes the run of \uXXXX sequences at the start of s. They are UTF-16 code
// units, which must be decoded together because two of them may form a surrogate pair.
func cutUnicodeEscapes(s string) (decoded, rest string, err error) {
	const escapeLen = len(`\uXXXX`)
	var units []uint16
	for strings.HasPrefix(s, `\u`) {
		if len(s) < escapeLen {
			return "", "", errUnicode
		}
		digits := s[len(`\u`):escapeLen]
		unit, err := strconv.ParseUint(digits, 16, 16)
		if err != nil {
			return "", "", errUnicode
		}
		units = append(units, uint16(unit))
		s = s[escapeLen:]
	}
	return string(utf16.Decode(units)), s, nil
}
