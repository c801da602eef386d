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
	offset    int64  // UTC offset in milliseconds, if hasOffset
	zoneName  string // zone abbreviation such as CET, if no offset was given
	hasOffset bool
	coarse    bool // the timestamp has one-second resolution
}

// Durations in milliseconds, the unit of all times in this package.
const (
	second = int64(time.Second / time.Millisecond)
	minute = 60 * second
	hour   = 60 * minute
)

func (t *stamp) isSet() bool   { return t.wall != 0 }
func (t *stamp) hasZone() bool { return t.hasOffset || t.zoneName != "" }

// stampAt parses the timestamp at the start of s and returns its length, which is 0 if there is
// none. A timestamp is a date and a time of day, optionally followed by a fraction of a second, AM
// or PM, and a zone, as in "2026-12-17 02:24:16,440 PM CET".
func stampAt(s string) (t stamp, n int) {
	const timeOfDay = "00:00:00"
	d, n := dateAt(s)
	if n == 0 || !matchesShape(s[n:], timeOfDay) {
		return stamp{}, 0
	}

	hours := numberAt(s[n:], 0, 2)
	minutes := numberAt(s[n:], 3, 5)
	seconds := numberAt(s[n:], 6, 8)
	n += len(timeOfDay)

	// time.Date turns an impossible day or hour into another day, which the check detects.
	parsed := time.Date(d.year, time.Month(d.month), d.day, hours, minutes, seconds, 0, time.UTC)
	validDate := d.year > 1970 && d.month >= 1 && d.month <= 12 && parsed.Day() == d.day
	if !validDate || minutes > 59 || seconds > 60 {
		return stamp{}, 0
	}

	millis, fractionLen := fractionAt(s[n:])
	t.wall = parsed.UnixMilli() + millis
	t.coarse = fractionLen == 0
	n += fractionLen

	isPM := matchesShape(s[n:], " PM")
	if isPM || matchesShape(s[n:], " AM") {
		t.wall -= int64(hours-hours%12) * hour // 12 o'clock is hour 0 of its half of the day
		if isPM {
			t.wall += 12 * hour
		}
		n += len(" PM")
	}

	n += t.readZone(s[n:])
	return t, n
}

type date struct{ year, month, day int }

// namedDate matches the dates of log4j's DATE format, Tomcat and Kibana, such as "17 Dec 2026 ",
// "17-Dec-2026 " and "Dec 17, 2026 @ ". It captures day and month, or month and day, then the year.
var namedDate = regexp.MustCompile(`^(?:(\d\d?)[ /-]([A-Z][a-z][a-z])[ /-]|([A-Z][a-z][a-z]) (\d\d?),? )(\d{4})(?: @ |,? |:)`)

// dateAt parses the date at the start of s. It returns the length of the date and the separator
// after it, or 0 if there is no date. It doesn't guess at ambiguous dates such as 01/02/26.
func dateAt(s string) (d date, n int) {
	if matchesShape(s, "0000-00-00?") || matchesShape(s, "0000/00/00?") || matchesShape(s, "0000.00.00?") {
		d = date{year: numberAt(s, 0, 4), month: numberAt(s, 5, 7), day: numberAt(s, 8, 10)}
		return d, len("0000-00-00?")
	}

	// Rule out most text before running the slow regular expression.
	twoDigitDay := matchesShape(s, "00????") && !isDigit(s[3]) && s[2] != ':'
	if !twoDigitDay && !matchesShape(s, "0 ???") && !matchesShape(s, "??? 0") {
		return date{}, 0
	}
	m := namedDate.FindStringSubmatch(s)
	if m == nil {
		return date{}, 0
	}

	// The groups of the alternative that didn't match are empty.
	parsed, err := time.Parse("Jan 2 2006", m[2]+m[3]+" "+m[1]+m[4]+" "+m[5])
	if err != nil {
		return date{}, 0
	}
	return date{year: parsed.Year(), month: int(parsed.Month()), day: parsed.Day()}, len(m[0])
}

// fractionAt parses a fraction of a second, such as ",440" or ".440412", at the start of s. It
// returns the fraction's length, or 0 if there is none.
func fractionAt(s string) (millis int64, n int) {
	if !matchesShape(s, ",0") && !matchesShape(s, ".0") && !matchesShape(s, ":000") {
		return 0, 0
	}
	digits := s[1:]
	_, length := leadingNumber(digits)
	padded := digits[:min(length, 3)] + "00" // ".4" means 400 ms
	return int64(numberAt(padded, 0, 3)), 1 + length
}

// readZone stores the zone at the start of s in t and returns its length, or 0 if there is none.
func (t *stamp) readZone(s string) int {
	if matchesShape(s, "Z") {
		t.hasOffset = true
		return len("Z")
	}

	rest := strings.TrimPrefix(s, " ")
	spaces := len(s) - len(rest)
	if matchesShape(rest, "UTC") || matchesShape(rest, "GMT") {
		t.hasOffset = true
		return spaces + len("UTC") + t.readOffset(rest[len("UTC"):])
	}
	if length := t.readOffset(rest); length > 0 {
		return spaces + length
	}

	t.zoneName = zoneNameAt(rest)
	if t.zoneName == "" {
		return 0
	}
	return spaces + len(t.zoneName)
}

// readOffset stores the UTC offset at the start of s in t and returns its length, or 0 if there is
// none. An offset looks like +01, +0100 or +01:00.
func (t *stamp) readOffset(s string) (n int) {
	if !matchesShape(s, "+00") && !matchesShape(s, "-00") {
		return 0
	}

	minutes := 0
	switch {
	case matchesShape(s, "?00:00"):
		minutes = numberAt(s, 4, 6)
		n = len("+00:00")
	case matchesShape(s, "?0000"):
		minutes = numberAt(s, 3, 5)
		n = len("+0000")
	default:
		n = len("+00")
	}

	t.hasOffset = true
	t.offset = int64(numberAt(s, 1, 3))*hour + int64(minutes)*minute
	if s[0] == '-' {
		t.offset = -t.offset
	}
	return n
}

// zoneNameAt returns the zone abbreviation at the start of s, or "". Nearly all abbreviations end
// with T for "time", which no log level does.
func zoneNameAt(s string) string {
	name := upperWordAt(s, " \t])|,;\"")
	if len(name) < 3 || len(name) > 5 {
		return ""
	}
	if strings.HasSuffix(name, "T") || name == "MSK" || name == "WIB" || name == "WITA" {
		return name
	}
	return ""
}

// parseTimeField parses a JSON or CSV field that holds a timestamp or a Unix time. It returns the
// zero stamp if the field holds neither.
func parseTimeField(field string) stamp {
	if t, n := stampAt(field); n > 0 {
		return t
	}

	// The number of digits shows a Unix time's unit. In each unit, the first 13 give milliseconds.
	const secondDigits, milliDigits, microDigits, nanoDigits = 10, 13, 16, 19
	whole, fraction, _ := strings.Cut(field, ".")
	if n := len(whole); n != secondDigits && n != milliDigits && n != microDigits && n != nanoDigits {
		return stamp{}
	}
	padded := whole + fraction + "000"
	millis, err := strconv.ParseUint(padded[:milliDigits], 10, 63)
	if err != nil {
		return stamp{}
	}
	return stamp{wall: int64(millis), hasOffset: true, coarse: len(field) == secondDigits}
}

// matchesShape reports whether s starts with the given shape, in which 0 stands for any digit and ?
// for any byte.
func matchesShape(s, shape string) bool {
	if len(s) < len(shape) {
		return false
	}
	for i := range len(shape) {
		want := shape[i]
		if want == '0' {
			if !isDigit(s[i]) {
				return false
			}
		} else if want != '?' && s[i] != want {
			return false
		}
	}
	return true
}

// upperWordAt returns the capital letters at the start of s, if they are followed by one of the
// terminators or by the end of s. Otherwise it returns "".
func upperWordAt(s, terminators string) string {
	n := 0
	for n < len(s) && isUpper(s[n]) {
		n++
	}
	if n == 0 || (n < len(s) && !strings.ContainsRune(terminators, rune(s[n]))) {
		return ""
	}
	return s[:n]
}

// leadingNumber returns the decimal number at the start of s and the number of its digits.
func leadingNumber(s string) (value, n int) {
	const maxDigits = 18 // more could overflow
	for n < len(s) && n < maxDigits && isDigit(s[n]) {
		value = value*10 + int(s[n]-'0')
		n++
	}
	return value, n
}

func numberAt(s string, from, to int) int {
	value, _ := leadingNumber(s[from:to])
	return value
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }
