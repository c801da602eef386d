package query

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// ErrNoTime is the error of ParseTime for a text that looks like no time that it knows. Callers word
// that themselves, because they accept other things too.
var ErrNoTime = errors.New("not a time")

var (
	sinceEpoch = regexp.MustCompile(`^@?(?:(\d{13})|(\d{10})(?:[.,](\d{1,9}))?)$`)
	// clockText has the groups hour, minute, second, fraction, AM or PM, and zone. Go prints an offset
	// and a name; the offset is enough then.
	clockText = regexp.MustCompile(`(?i)(?:^|[ T_])(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?: ?([AP]M)\b)?` +
		`(?: ?((?:UTC|GMT)?[+-]\d\d?(?::?\d\d)?|[A-Z]{1,5})(?: [A-Z]{3,5})?)?(?: |$)`)
	offsetText = regexp.MustCompile(`^(?:UTC|GMT)?([+-])(\d\d?):?(\d\d)?$`)
	weekday    = regexp.MustCompile(`(?i)^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]* `)
	znodeField = regexp.MustCompile(`^[cm]time ?= ?`)
)

// ParseTime parses a time in one of the formats that users commonly paste. It accepts timestamps
// from logs, date, zkCli and Kibana, RFC 3339, and Unix time in seconds or milliseconds.
//
// Missing parts are filled in from now. The zone defaults to now's location, and the year defaults to the
// latest one in which the date has already occurred. If text has only a time of day, ParseTime uses now's
// date and returns daily as true so that the caller can choose a different day.
func ParseTime(text string, now time.Time) (at time.Time, daily bool, err error) {
	text = znodeField.ReplaceAllString(strings.Join(strings.Fields(strings.Trim(text, "[]\"' \t\n")), " "), "")
	if m := sinceEpoch.FindStringSubmatch(text); m != nil {
		return time.UnixMilli(number(m[1]) + 1000*number(m[2])).Add(fraction(m[3])).In(now.Location()), false, nil
	}
	clock := make([]string, clockText.NumSubexp()+1) // a day alone is its beginning
	if m := clockText.FindStringSubmatch(text); m != nil {
		clock, text = m, strings.Replace(text, m[0], " ", 1)
	} else if text == "" {
		return at, false, ErrNoTime
	}
	hour, minute, second := int(number(clock[1])), int(number(clock[2])), int(number(clock[3]))
	switch half := strings.ToUpper(clock[5]); {
	case hour > 23 || minute > 59 || second > 59 || half != "" && (hour == 0 || hour > 12):
		return at, false, ErrNoTime
	case half == "AM":
		hour %= 12
	case half == "PM":
		hour = hour%12 + 12
	}
	day, daily := now, strings.TrimSpace(text) == ""
	if !daily {
		if day, err = parseDay(text, now); err != nil {
			return at, false, err
		}
	}
	zone, err := parseZone(strings.ToUpper(clock[6]), day.Year(), now.Location())
	if err != nil {
		return at, false, err
	}
	return time.Date(day.Year(), day.Month(), day.Day(), hour, minute, second, int(fraction(clock[4])), zone).In(now.Location()), daily, nil
}

// parseDay knows no form such as 03/12/26, whose order depends on the country.
func parseDay(text string, now time.Time) (time.Time, error) {
	text = weekday.ReplaceAllString(strings.Join(strings.Fields(strings.NewReplacer(",", " ", "@", " ").Replace(text)), " "), "")
	for _, layout := range []string{"2006-1-2", "2006/1/2", "Jan 2 2006", "2 Jan 2006", "January 2 2006", "2 January 2006"} {
		if day, err := time.Parse(layout, text); err == nil {
			return day, nil
		}
	}
	for _, year := range []int{now.Year(), now.Year() - 1} { // syslog has none
		if day, err := time.Parse("Jan 2 2006", fmt.Sprint(text, " ", year)); err == nil && day.Before(now.AddDate(0, 0, 1)) {
			return day, nil
		}
	}
	return time.Time{}, ErrNoTime
}

// zoneHours are the names of zones that mean one offset all over the world. CST, IST and BST don't.
var zoneHours = map[string]int{"Z": 0, "UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "MSK": 3,
	"SGT": 8, "HKT": 8, "JST": 9, "KST": 9, "AEST": 10, "AEDT": 11, "NZST": 12, "NZDT": 13, "EDT": -4, "EST": -5, "MDT": -6, "MST": -7, "PDT": -7, "PST": -8}

// parseZone reads an offset or a name.
func parseZone(text string, year int, local *time.Location) (*time.Location, error) {
	if text == "" {
		return local, nil
	}
	if m := offsetText.FindStringSubmatch(text); m != nil {
		hours, minutes := number(m[2]), number(m[3])
		if hours > 14 || minutes > 59 {
			return nil, ErrNoTime
		}
		return time.FixedZone("", int(number(m[1]+"60")*(60*hours+minutes))), nil
	}
	if offset, ok := ZoneOffset(text, year, local); ok {
		return time.FixedZone(text, int(offset/time.Second)), nil
	}
	return nil, fmt.Errorf("it is not clear which zone %s is: write its offset instead, as in +0100", text)
}

// ZoneOffset returns the UTC offset for a time zone abbreviation such as CET. The local zone's
// standard and daylight saving abbreviations for the given year take precedence. If name is unknown
// or ambiguous, ok is false.
func ZoneOffset(name string, year int, local *time.Location) (offset time.Duration, ok bool) {
	for _, month := range []time.Month{time.January, time.July} {
		if own, seconds := time.Date(year, month, 1, 0, 0, 0, 0, local).Zone(); own == name {
			return time.Duration(seconds) * time.Second, true
		}
	}
	hours, ok := zoneHours[name]
	return time.Duration(hours) * time.Hour, ok
}

// number reads digits that an expression has matched; none are 0.
func number(digits string) int64 {
	n, _ := strconv.ParseInt(cmp.Or(digits, "0"), 10, 64)
	return n
}

// fraction reads the digits after the seconds.
func fraction(digits string) time.Duration { return time.Duration(number((digits + "000000000")[:9])) }
