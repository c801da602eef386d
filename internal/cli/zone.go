package cli

import (
	"encoding/binary"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
	_ "time/tzdata"

	"github.com/spf13/pflag"
)

// Times in Kafka's logs and in flags are local, so the TZ variable matters. Go accepts only the name
// of a zone there, such as Europe/Berlin, and silently treats anything else as UTC. This file adds
// support for POSIX rules such as CET-1CEST,M3.5.0,M10.5.0/3, and warns about dubious values.

// zoneWarning is the warning about TZ, if there is one. Only adoptZone sets it.
var zoneWarning struct {
	text    string
	invalid bool // TZ is not a zone at all, and is ignored
}

// adoptZone sets the local zone from TZ where Go hasn't. Call it before any goroutine starts.
func adoptZone() {
	tz := strings.TrimPrefix(os.Getenv("TZ"), ":")
	if tz == "" {
		return
	}

	// On Windows, Go ignores TZ. Do what it does on other systems.
	if runtime.GOOS == "windows" {
		time.Local = time.UTC
		if named, err := time.LoadLocation(tz); err == nil {
			time.Local = named
		}
	}

	fellBackToUTC := time.Local.String() == "UTC" && tz != "UTC"
	if !fellBackToUTC {
		return
	}

	zone, warning := posixZone(tz)
	zoneWarning.text = warning
	zoneWarning.invalid = zone == nil
	if zone != nil {
		time.Local = zone
	}
}

// posixTZ matches a POSIX rule. For CET-1CEST,M3.5.0,M10.5.0/3, its groups are the name of standard
// time (CET), the optional name of daylight saving time (CEST) and the optional dates of the changes
// (,M3.5.0,M10.5.0/3). A name may also be in angle brackets, as in <+03>-3.
var posixTZ = regexp.MustCompile(`^([A-Za-z]{3,}|<[\w+-]+>)[+-]?\d[\d:]*(?:([A-Za-z]{3,}|<[\w+-]+>)[\d:+-]*(,.+)?)?$`)

// The warnings about TZ.
const (
	msgInvalidZone      = "TZ=%.60s is not a time zone, so kstate uses UTC; for example, TZ=Europe/Berlin"
	msgZoneWithoutDates = "TZ=%s does not say when daylight saving time begins and ends, so kstate assumes US dates. Prefer a name such as TZ=Europe/Berlin"
	msgZoneSignInverted = "TZ=%s means %s, because POSIX counts westwards. If you meant the opposite, flip the sign"
)

// posixZone returns the zone for a POSIX rule, or nil if tz is invalid. It also returns a warning
// if the rule is invalid or may not mean what the user thinks.
func posixZone(tz string) (zone *time.Location, warning string) {
	groups := posixTZ.FindStringSubmatch(tz)
	zone, err := time.LoadLocationFromTZData(tz, zoneFile(tz))
	if groups == nil || err != nil || time.Now().In(zone).Format("MST") == invalidZoneName {
		return nil, fmt.Sprintf(msgInvalidZone, tz)
	}

	standardName, daylightName, changeDates := groups[1], groups[2], groups[3]
	offset := time.Now().In(zone).Format("-07:00")
	switch {
	case daylightName != "" && changeDates == "":
		warning = fmt.Sprintf(msgZoneWithoutDates, tz)
	case (standardName == "UTC" || standardName == "GMT") && offset != "+00:00":
		warning = fmt.Sprintf(msgZoneSignInverted, tz, offset)
	}
	return zone, warning
}

// invalidZoneName is the name of the zone that Go falls back to if a zoneFile's rule is invalid.
const invalidZoneName = "?"

// zoneFile returns a TZif file (RFC 8536) that has no transitions and ends with a POSIX rule. Go can
// evaluate such a rule, but accepts it only in this form.
func zoneFile(rule string) []byte {
	const (
		reservedBytes      = 15
		localTimeTypeBytes = 6 // the offset from UTC, a daylight saving flag and the index of the name
		names              = invalidZoneName + "\x00"
	)

	// The header has the magic number, the version and six counts.
	block := []byte("TZif2")
	block = append(block, make([]byte, reservedBytes)...)
	counts := []int{
		0,          // UT/local indicators
		0,          // standard/wall indicators
		0,          // leap seconds
		0,          // transitions
		1,          // local time types
		len(names), // bytes of their names
	}
	for _, count := range counts {
		block = binary.BigEndian.AppendUint32(block, uint32(count))
	}

	// The data consists of the one local time type, which is all zeros, and its name.
	block = append(block, make([]byte, localTimeTypeBytes)...)
	block = append(block, names...)

	// A version 2 file has one block for 32-bit times and one for 64-bit times, and then the rule.
	return fmt.Appendf(nil, "%s%s\n%s\n", block, block, rule)
}

// warnAboutZone prints the warning about TZ, if there is one. An invalid TZ is reported for every
// command, and a merely surprising one only if the command reads local times.
func (inv *invocation) warnAboutZone() {
	if zoneWarning.text != "" && (zoneWarning.invalid || inv.readsLocalTimes()) {
		inv.notify(zoneWarning.text)
	}
}

// readsLocalTimes reports whether the command line has a flag with a time, or may name Kafka's logs.
func (inv *invocation) readsLocalTimes() bool {
	hasTimeFlag := slices.ContainsFunc(flagsOf(inv.command), func(f *pflag.Flag) bool {
		return f.Changed && f.Value.Type() == "TIME"
	})
	mayHaveLogArguments := inv.accepts(logFilesFlag) && len(inv.args) > 0
	return hasTimeFlag || mayHaveLogArguments || inv.has(logFilesFlag)
}
