package query

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// ErrNoTime is the error that ParseTime returns for a text in no known format. Callers replace it
// with a message of their own, because they accept other things besides times.
var ErrNoTime = errors.New("not a time")

var (
	// znodeTimePrefix matches the label that zkCli prints before a time, as in "ctime = ".
	znodeTimePrefix = regexp.MustCompile(`^[cm]time ?= ?`)
	// unixTimePattern matches milliseconds, as in "1773324000123", or seconds with an optional
	// fraction, as in "@1773324000.5".
	unixTimePattern = regexp.MustCompile(`^@?(?:(\d{13})|(\d{10})(?:[.,](\d{1,9}))?)$`)
	// weekdayPrefix matches "Thu " or "Thursday ".
	weekdayPrefix = regexp.MustCompile(`(?i)^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]* `)
	// offsetPattern matches "+0100", "-05:30" or "UTC+1".
	offsetPattern = regexp.MustCompile(`^(?:UTC|GMT)?([+-])(\d\d?):?(\d\d)?$`)

	// timeOfDayPattern matches "14:05", "2:05:09 PM CET" or "T14:05:09.123+01:00" within a text.
	timeOfDayPattern = regexp.MustCompile(`(?i)(?:^|[ T_])` +
		`(?P<hour>\d{1,2}):(?P<minute>\d\d)` +
		`(?::(?P<second>\d\d)(?:[.,](?P<fraction>\d{1,9}))?)?` +
		`(?: ?(?P<amOrPM>[AP]M)\b)?` +
		`(?: ?(?P<zone>(?:UTC|GMT)?[+-]\d\d?(?::?\d\d)?|[A-Z]{1,5})` + // an offset or a name
		`(?: [A-Z]{3,5})?)?` + // the name that Go prints after an offset, which is ignored
		`(?: |$)`)
)

// ParseTime parses a time in one of the formats that users commonly paste. It accepts timestamps
// from logs, date, zkCli and Kibana, RFC 3339, and Unix time in seconds or milliseconds.
//
// Missing parts are filled in from now. The zone defaults to now's location, and the year defaults to the
// latest one in which the date has already occurred. If text has only a time of day, ParseTime uses now's
// date and returns daily as true so that the caller can choose a different day.
func ParseTime(text string, now time.Time) (at time.Time, daily bool, err error) {
	text = collapseSpaces(strings.Trim(text, "[]\"' \t\n"))
	text = znodeTimePrefix.ReplaceAllString(text, "")
	if text == "" {
		return time.Time{}, false, ErrNoTime
	}
	if unix, ok := parseUnixTime(text); ok {
		return unix.In(now.Location()), false, nil
	}

	// The time of day may be in the middle, as in "Thu Mar 12 14:05:09 CET 2026". What remains
	// without it is the date.
	clock, date, err := cutTimeOfDay(text)
	if err != nil {
		return time.Time{}, false, err
	}
	day := now
	daily = strings.TrimSpace(date) == ""
	if !daily {
		day, err = parseDate(date, now)
		if err != nil {
			return time.Time{}, false, err
		}
	}
	zone, err := parseZone(clock.zone, day.Year(), now.Location())
	if err != nil {
		return time.Time{}, false, err
	}

	at = time.Date(day.Year(), day.Month(), day.Day(), clock.hour, clock.minute, clock.second, clock.nanosecond, zone)
	return at.In(now.Location()), daily, nil
}

func parseUnixTime(text string) (time.Time, bool) {
	m := unixTimePattern.FindStringSubmatch(text)
	if m == nil {
		return time.Time{}, false
	}
	millis, seconds, fraction := m[1], m[2], m[3]
	if millis != "" {
		return time.UnixMilli(parseDigits(millis)), true
	}
	return time.Unix(parseDigits(seconds), parseNanoseconds(fraction)), true
}

// A timeOfDay is a time on the 24-hour clock. The zero value is midnight in the local zone.
type timeOfDay struct {
	hour, minute, second, nanosecond int
	zone                             string // an offset or a name, in upper case
}

// cutTimeOfDay returns the time of day in text, and the text without it. If there is none, it returns
// midnight.
func cutTimeOfDay(text string) (clock timeOfDay, rest string, err error) {
	m := timeOfDayPattern.FindStringSubmatch(text)
	if m == nil {
		return timeOfDay{}, text, nil
	}
	group := func(name string) string { return m[timeOfDayPattern.SubexpIndex(name)] }
	clock = timeOfDay{
		hour:       int(parseDigits(group("hour"))),
		minute:     int(parseDigits(group("minute"))),
		second:     int(parseDigits(group("second"))),
		nanosecond: int(parseNanoseconds(group("fraction"))),
		zone:       strings.ToUpper(group("zone")),
	}
	if clock.hour > 23 || clock.minute > 59 || clock.second > 59 {
		return timeOfDay{}, "", ErrNoTime
	}

	if amOrPM := strings.ToUpper(group("amOrPM")); amOrPM != "" {
		if clock.hour == 0 || clock.hour > 12 {
			return timeOfDay{}, "", ErrNoTime
		}
		clock.hour %= 12
		if amOrPM == "PM" {
			clock.hour += 12
		}
	}
	return clock, strings.Replace(text, m[0], " ", 1), nil
}

// dateLayouts has no form such as 03/12/26, whose order depends on the country.
var dateLayouts = []string{"2006-1-2", "2006/1/2", "Jan 2 2006", "2 Jan 2006", "January 2 2006", "2 January 2006"}

// parseDate parses a date. It ignores commas, a leading weekday, and the @ that Kibana puts after a date.
func parseDate(text string, now time.Time) (time.Time, error) {
	text = collapseSpaces(strings.NewReplacer(",", " ", "@", " ").Replace(text))
	text = weekdayPrefix.ReplaceAllString(text, "")
	for _, layout := range dateLayouts {
		if day, err := time.Parse(layout, text); err == nil {
			return day, nil
		}
	}

	// Syslog prints no year. Use the latest one that doesn't put the date in the future.
	tomorrow := now.AddDate(0, 0, 1)
	for _, year := range []int{now.Year(), now.Year() - 1} {
		day, err := time.Parse("Jan 2 2006", text+" "+strconv.Itoa(year))
		if err == nil && day.Before(tomorrow) {
			return day, nil
		}
	}
	return time.Time{}, ErrNoTime
}

// maxOffsetHours is the largest UTC offset that any zone has.
const maxOffsetHours = 14

// parseZone parses a UTC offset or the name of a zone. An empty text means the local zone.
func parseZone(text string, year int, local *time.Location) (*time.Location, error) {
	if text == "" {
		return local, nil
	}

	if m := offsetPattern.FindStringSubmatch(text); m != nil {
		sign, hours, minutes := m[1], parseDigits(m[2]), parseDigits(m[3])
		if hours > maxOffsetHours || minutes > 59 {
			return nil, ErrNoTime
		}
		offset := time.Duration(hours)*time.Hour + time.Duration(minutes)*time.Minute
		if sign == "-" {
			offset = -offset
		}
		return time.FixedZone("", int(offset/time.Second)), nil
	}

	if offset, ok := ZoneOffset(text, year, local); ok {
		return time.FixedZone(text, int(offset/time.Second)), nil
	}
	return nil, fmt.Errorf("it is not clear which zone %s is: write its offset instead, as in +0100", text)
}

// zoneHours has the UTC offsets of abbreviations that mean the same all over the world. CST, IST and
// BST don't.
var zoneHours = map[string]int{
	"Z": 0, "UTC": 0, "GMT": 0,
	"WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3,
	"SGT": 8, "HKT": 8, "JST": 9, "KST": 9,
	"AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13,
	"EDT": -4, "EST": -5, "MDT": -6, "MST": -7, "PDT": -7, "PST": -8,
}

// ZoneOffset returns the UTC offset for a time zone abbreviation such as CET. The local zone's
// standard and daylight saving abbreviations for the given year take precedence. If name is unknown
// or ambiguous, ok is false.
func ZoneOffset(name string, year int, local *time.Location) (offset time.Duration, ok bool) {
	for _, month := range []time.Month{time.January, time.July} {
		localName, seconds := time.Date(year, month, 1, 0, 0, 0, 0, local).Zone()
		if localName == name {
			return time.Duration(seconds) * time.Second, true
		}
	}
	hours, ok := zoneHours[name]
	return time.Duration(hours) * time.Hour, ok
}

// collapseSpaces trims text and replaces each run of white space with one space.
func collapseSpaces(text string) string { return strings.Join(strings.Fields(text), " ") }

// parseDigits parses the digits that a pattern has matched. It returns 0 for an empty group.
func parseDigits(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

// parseNanoseconds parses the up to nine digits of a fraction of a second: "25" is 250,000,000.
func parseNanoseconds(fraction string) int64 {
	const maxDigits = 9
	return parseDigits(fraction + strings.Repeat("0", maxDigits-len(fraction)))
}
