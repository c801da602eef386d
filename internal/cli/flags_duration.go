package cli

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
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

// durationFlag returns a flag for a duration from least to most. invocation.duration reads it.
func durationFlag(name string, unit timeUnit, least, most time.Duration, usage string) flags {
	unitHint := "a bare number means " + unit.name
	check := func(text string) error {
		d, err := unit.parse(text)
		switch {
		case err != nil:
			return fmt.Errorf("%s: must be a duration such as 500ms, 30s or 5m; %s", text, unitHint)
		case d < least:
			return fmt.Errorf("%s: must be at least %s; %s", text, least, unitHint)
		case d > most:
			return fmt.Errorf("%s: must be at most %s; %s", text, most, unitHint)
		}
		return nil
	}

	return newFlag(name, usage+"; "+unitHint, flagValue{
		placeholder: "DURATION",
		unit:        unit,
		check:       check,
		complete:    cobra.NoFileCompletions,
	})
}

// duration returns the value of a durationFlag, or fallback if it isn't set.
func (inv *invocation) duration(name string, fallback time.Duration) time.Duration {
	if !inv.has(name) {
		return fallback
	}

	unit := valueOf(inv.command.Flags().Lookup(name)).unit
	d, _ := unit.parse(inv.text(name)) // the flag has already checked its value
	return d
}
