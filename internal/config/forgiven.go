package config

import (
	"cmp"
	"regexp"
	"strings"
	"unicode/utf8"
)

// A Forgiven describes an encoding problem in a properties file, such as a byte order mark or a
// no-break space. kstate tolerates these, but Kafka would misread the line. Java treats each byte
// as a character and accepts only spaces, tabs and form feeds as white space.
type Forgiven struct {
	Line int    // 0 for the whole file
	What string // such as "a byte order mark"
}

// invisibles are in UTF-8, but for the last, which is in ISO 8859-1.
var invisibles = []struct{ bytes, name string }{
	{"\ufeff", "a byte order mark"},
	{"\x1b", "a terminal's colour codes"},
	{"\u00a0", "a no-break space"},
	{"\u202f", "a no-break space"},
	{"\u2003", "a wide space"},
	{"\u3000", "a wide space"},
	{"\xa0", "a no-break space"},
}

var lineEnd = regexp.MustCompile(`\r\n?|\n`)

// findEncodingProblems takes the bytes of a file. It leaves out comments, which Java takes for settings that nobody reads.
func findEncodingProblems(saved []byte) (list []Forgiven) {
	if strings.Contains(strings.TrimRight(string(saved), "\x00"), "\x00") {
		return []Forgiven{{0, "UTF-16"}}
	}
	for n, line := range lineEnd.Split(string(saved), -1) {
		visible, found := line, ""
		for _, x := range invisibles {
			if strings.Contains(visible, x.bytes) && (x.bytes != "\xa0" || !utf8.ValidString(visible)) {
				visible = strings.ReplaceAll(visible, x.bytes, "")
				found = cmp.Or(found, x.name)
			}
		}
		if visible = strings.TrimSpace(visible); found != "" && visible != "" && visible[0] != '#' && visible[0] != '!' {
			list = append(list, Forgiven{n + 1, found})
		}
	}
	return list
}
