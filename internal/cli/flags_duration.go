package cli

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// A timeUnit is the unit that a duration flag assumes for a bare number.
type timeUnit struct {
	name   string // for the help and for errors
	suffix string // for time.ParseDuration
}

var (
	inMilliseconds = timeUnit{"milliseconds", "ms"}
	inSeconds      = timeUnit{"seconds", "s"}
	inMinutes      = timeUnit{"minutes", "m"}
)

// maxTimeout is the longest timeout that fits into a Kafka request, which has 32 bits for milliseconds.
const maxTimeout = unbounded * time.Millisecond

// parse reads a duration such as "30s", or a bare number in the unit u.
func (u timeUnit) parse(text string) (time.Duration, error) {
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		text += u.suffix
	}
	return time.ParseDuration(text)
}

// isAmbiguous reports whether text is a bare number of milliseconds that is under a second. Whoever
// writes --timeout 30 most likely means seconds.
func (u timeUnit) isAmbiguous(text string) bool {
	number, err := strconv.ParseFloat(text, 64)
	return u == inMilliseconds && err == nil && number > 0 && number < millisecondsPerSecond
}

const millisecondsPerSecond = 1000

// hint says what a bare number means.
func (u timeUnit) hint() string {
	if u == inMilliseconds {
		return "a bare number from 1000 up means milliseconds"
	}
	return "a bare number means " + u.name
}

// askForUnit returns the error for an ambiguous number. It suggests only durations from least to most.
func askForUnit(number string, least, most time.Duration) error {
	var choices []string
	for _, unit := range []timeUnit{inSeconds, inMilliseconds} {
		if d, _ := unit.parse(number); d >= least && d <= most {
			choices = append(choices, number+unit.suffix)
		}
	}

	if choices == nil {
		return fmt.Errorf("%s: needs a unit, and must be from %s to %s", number, least, most)
	}
	return fmt.Errorf("%s: needs a unit, as in %s", number, strings.Join(choices, " or "))
}

// durationFlag returns a flag for a duration from least to most.
func durationFlag(name string, unit timeUnit, least, most time.Duration, usage string) *flagHandle[time.Duration] {
	unitHint := unit.hint()
	check := func(text string) error {
		d, err := unit.parse(text)
		switch {
		case err != nil:
			return fmt.Errorf("%s: must be a duration such as 500ms, 30s or 5m; %s", text, unitHint)
		case unit.isAmbiguous(text):
			return askForUnit(text, least, most)
		case d < least:
			return fmt.Errorf("%s: must be at least %s; %s", text, least, unitHint)
		case d > most:
			return fmt.Errorf("%s: must be at most %s; %s", text, most, unitHint)
		}
		return nil
	}

	f := newFlag(name, "DURATION", usage, unit.parse).withCheck(check)
	f.usageSuffix = "; " + unitHint
	return f
}

// shortDuration formats a duration as a user would type it: 15m rather than 15m0s.
func shortDuration(d time.Duration) string {
	if minutes, isWhole := strings.CutSuffix(d.String(), "m0s"); isWhole {
		return minutes + "m"
	}
	return d.String()
}
