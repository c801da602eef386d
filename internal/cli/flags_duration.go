package cli

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
)

// A timeUnit is the unit that a duration flag assumes for a bare number.
type timeUnit struct {
	name, suffix string
}

var (
	inMilliseconds = timeUnit{"milliseconds", "ms"}
	inSeconds      = timeUnit{"seconds", "s"}
	inMinutes      = timeUnit{"minutes", "m"}
)

// maxTimeout fits into the 32 bits that Kafka's requests have for milliseconds.
const maxTimeout = unbounded * time.Millisecond

func (u timeUnit) parse(text string) (time.Duration, error) {
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		text += u.suffix
	}
	return time.ParseDuration(text)
}

// durationFlag is a flag for a duration from least to most. invocation.duration reads it.
func durationFlag(name string, unit timeUnit, least, most time.Duration, usage string) flags {
	bare := "a bare number means " + unit.name
	check := func(text string) error {
		switch d, err := unit.parse(text); {
		case err != nil:
			return fmt.Errorf("%s: must be a duration such as 500ms, 30s or 5m; %s", text, bare)
		case d < least:
			return fmt.Errorf("%s: must be at least %s; %s", text, least, bare)
		case d > most:
			return fmt.Errorf("%s: must be at most %s; %s", text, most, bare)
		}
		return nil
	}
	return newFlag(name, usage+"; "+bare, flagValue{placeholder: "DURATION", unit: unit, check: check, complete: cobra.NoFileCompletions})
}

// duration is the value of a duration flag, or byDefault.
func (inv *invocation) duration(name string, byDefault time.Duration) time.Duration {
	if !inv.has(name) {
		return byDefault
	}
	unit := inv.command.Flags().Lookup(name).Value.(*flagValue).unit
	d, _ := unit.parse(inv.text(name)) // the flag has already checked its value
	return d
}
