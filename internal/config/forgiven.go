package config

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"kstate/internal/util/userfile"
)

// An EncodingProblem describes an encoding problem in a properties file, such as a byte order mark or a
// no-break space. kstate tolerates these, but Kafka would misread the line. Java treats each byte
// as a character and accepts only spaces, tabs and form feeds as white space.
type EncodingProblem struct {
	Line int    // 0 for the whole file
	What string // such as "a byte order mark"
}

// latin1NoBreakSpace is a no-break space in ISO 8859-1. In UTF-8, the same byte occurs inside
// ordinary characters, such as "à".
const latin1NoBreakSpace = "\xa0"

// invisibles lists the byte sequences that an editor doesn't show but that Kafka would misread.
var invisibles = []struct{ bytes, name string }{
	{"\ufeff", "a byte order mark"},
	{"\x1b", "a terminal's colour codes"},
	{"\u00a0", "a no-break space"},
	{"\u202f", "a no-break space"},
	{"\u2003", "a wide space"},
	{"\u3000", "a wide space"},
	{latin1NoBreakSpace, "a no-break space"},
}

// pastedCharacters come with text from a web page or a chat, and are then saved in UTF-8.
const pastedCharacters = "\u00a0\u202f\u2003\u3000“”„‘’"

// restorePasted restores the pastedCharacters in text that was read as ISO 8859-1. Otherwise such a
// space would silently become part of a name, and no message could point out such a quote. It also
// removes the byte order marks of concatenated files.
func restorePasted(text string) string {
	const misreadByteOrderMark = "ï»¿"
	text = strings.ReplaceAll(text, "\n"+misreadByteOrderMark, "\n")

	for char := range strings.SplitSeq(pastedCharacters, "") {
		misread, _ := userfile.DecodeLatin1([]byte(char))
		text = strings.ReplaceAll(text, misread, char)
	}
	return text
}

var lineEnd = regexp.MustCompile(`\r\n?|\n`)

// findEncodingProblems returns the problems in the undecoded bytes of a file, at most one per line.
func findEncodingProblems(raw []byte) []EncodingProblem {
	// NUL bytes indicate UTF-16.
	if slices.Contains(raw, 0) {
		return []EncodingProblem{{What: "UTF-16"}}
	}

	var problems []EncodingProblem
	for i, line := range lineEnd.Split(string(raw), -1) {
		visible, problem := removeInvisibles(line)

		// Java would take a damaged comment for a setting, but for one that nothing reads.
		if problem != "" && !isBlankOrComment(strings.TrimSpace(visible)) {
			problems = append(problems, EncodingProblem{Line: i + 1, What: problem})
		}
	}
	return problems
}

// removeInvisibles returns a line without its invisible characters. It also returns the name of
// the first entry of invisibles that occurred, or "" if none did.
func removeInvisibles(line string) (visible, problem string) {
	for _, invisible := range invisibles {
		if !strings.Contains(line, invisible.bytes) {
			continue
		}
		if invisible.bytes == latin1NoBreakSpace && utf8.ValidString(line) {
			continue
		}
		line = strings.ReplaceAll(line, invisible.bytes, "")
		if problem == "" {
			problem = invisible.name
		}
	}
	return line, problem
}
