package kafkalog

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A stamp is a timestamp as it appears in a log, possibly without a time zone.
type stamp struct {
	wall      int64  // wall-clock time in Unix milliseconds, treated as UTC; 0 if absent
	offset    int64  // UTC offset in milliseconds
	zoneName  string // zone abbreviation such as CET, if no offset was given
	hasOffset bool
	coarse    bool // the timestamp has one-second resolution
}

const (
	second = int64(time.Second / time.Millisecond)
	minute = 60 * second
	hour   = 60 * minute
)

func (t *stamp) hasZone() bool { return t.hasOffset || t.zoneName != "" }

func isDigit(b byte) bool { return b >= '0' && b <= '9' }

// matchesShape compares the beginning of s with a shape, in which 0 is any digit and ? anything.
func matchesShape(s, shape string) bool {
	if len(s) < len(shape) {
		return false
	}
	for i := range len(shape) {
		if want := shape[i]; want == '0' && !isDigit(s[i]) || want != '0' && want != '?' && s[i] != want {
			return false
		}
	}
	return true
}

// leadingNumber is the number at the beginning of s, and its length.
func leadingNumber(s string) (value, n int) {
	for ; n < len(s) && n < 18 && isDigit(s[n]); n++ {
		value = value*10 + int(s[n]-'0')
	}
	return value, n
}

func numberAt(s string, from, to int) int {
	value, _ := leadingNumber(s[from:to])
	return value
}

// namedDate is a date of log4j's DATE, of Tomcat or of Kibana.
var namedDate = regexp.MustCompile(`^(?:(\d\d?)[ /-]([A-Z][a-z][a-z])[ /-]|([A-Z][a-z][a-z]) (\d\d?),? )(\d{4})(?: @ |,? |:)`)

// stampAt reads the time at the beginning of s. n is 0 if there is none. Dates such as 01/02/26
// are not guessed at.
func stampAt(s string) (t stamp, n int) {
	var year, month, day int
	switch {
	case matchesShape(s, "0000-00-00?"), matchesShape(s, "0000/00/00?"), matchesShape(s, "0000.00.00?"):
		year, month, day, n = numberAt(s, 0, 4), numberAt(s, 5, 7), numberAt(s, 8, 10), 11
	case matchesShape(s, "00????") && !isDigit(s[3]) && s[2] != ':', matchesShape(s, "0 ???"), matchesShape(s, "??? 0"):
		m := namedDate.FindStringSubmatch(s)
		if m == nil {
			return t, 0
		}
		named, err := time.Parse("Jan 2 2006", m[2]+m[3]+" "+m[1]+m[4]+" "+m[5])
		if err != nil {
			return t, 0
		}
		year, month, day, n = named.Year(), int(named.Month()), named.Day(), len(m[0])
	default:
		return t, 0
	}
	if !matchesShape(s[n:], "00:00:00") {
		return t, 0
	}
	h, m, sec := numberAt(s, n, n+2), numberAt(s, n+3, n+5), numberAt(s, n+6, n+8)
	date := time.Date(year, time.Month(month), day, h, m, sec, 0, time.UTC)
	if year <= 1970 || month < 1 || month > 12 || date.Day() != day || m > 59 || sec > 60 {
		return t, 0
	}
	t.wall, t.coarse, n = date.UnixMilli(), true, n+8
	if matchesShape(s[n:], ",0") || matchesShape(s[n:], ".0") || matchesShape(s[n:], ":000") {
		_, length := leadingNumber(s[n+1:])
		t.wall += int64(numberAt(s[n+1:n+1+min(length, 3)]+"00", 0, 3))
		t.coarse, n = false, n+1+length
	}
	if matchesShape(s[n:], " AM") || matchesShape(s[n:], " PM") {
		if t.wall -= int64(h-h%12) * hour; s[n+1] == 'P' {
			t.wall += 12 * hour
		}
		n += 3
	}
	return t, n + t.readZone(s[n:])
}

// readZone returns the length of the zone at the beginning of s.
func (t *stamp) readZone(s string) int {
	rest := strings.TrimPrefix(s, " ")
	n := len(s) - len(rest)
	switch {
	case matchesShape(s, "Z"):
		t.hasOffset = true
		return 1
	case matchesShape(rest, "UTC"), matchesShape(rest, "GMT"):
		t.hasOffset = true
		return n + 3 + t.readOffset(rest[3:])
	}
	if length := t.readOffset(rest); length > 0 {
		return n + length
	}
	if t.zoneName = zoneNameAt(rest); t.zoneName != "" {
		return n + len(t.zoneName)
	}
	return 0
}

// zoneNameAt knows a name by its shape. Nearly all end with T for time, which no level does.
func zoneNameAt(s string) string {
	n := 0
	for n < len(s) && isUpper(s[n]) {
		n++
	}
	if n < 3 || n > 5 || n < len(s) && !strings.ContainsRune(" \t])|,;\"", rune(s[n])) {
		return ""
	}
	if name := s[:n]; name[n-1] == 'T' || name == "MSK" || name == "WIB" || name == "WITA" {
		return name
	}
	return ""
}

func (t *stamp) readOffset(s string) (n int) {
	switch {
	case !matchesShape(s, "+00") && !matchesShape(s, "-00"):
		return 0
	case matchesShape(s, "?00:00"):
		n = 6
	case matchesShape(s, "?0000"):
		n = 5
	default:
		n = 3
	}
	if t.hasOffset, t.offset = true, int64(numberAt(s, 1, 3))*hour; n > 3 {
		t.offset += int64(numberAt(s, n-2, n)) * minute
	}
	if s[0] == '-' {
		t.offset = -t.offset
	}
	return n
}

// parseTimeField reads a field that has a time, also in seconds or their fractions since 1970.
func parseTimeField(field string) stamp {
	if t, n := stampAt(field); n > 0 {
		return t
	}
	whole, fraction, _ := strings.Cut(field, ".")
	if len(whole) != 10 && len(whole) != 13 && len(whole) != 16 && len(whole) != 19 {
		return stamp{}
	}
	ms, err := strconv.ParseUint((whole + fraction + "000")[:13], 10, 63)
	if err != nil {
		return stamp{}
	}
	return stamp{wall: int64(ms), hasOffset: true, coarse: len(field) == 10}
}
