package cli

import (
	"encoding/binary"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"time"
	_ "time/tzdata" // a container may have no zones

	"github.com/spf13/pflag"
)

// Go takes a TZ that is no name of a zone for UTC, without a word.

// posixTZ has the groups name, name in summer, and the days on which they change.
var posixTZ = regexp.MustCompile(`^([A-Za-z]{3,}|<[\w+-]+>)[+-]?\d[\d:]*(?:([A-Za-z]{3,}|<[\w+-]+>)[\d:+-]*(,.+)?)?$`)

// zoneWarning is what there is to say about TZ. Only adoptZone sets it.
var zoneWarning struct {
	text    string
	unknown bool // TZ is no zone at all
}

// adoptZone makes a TZ in the form of POSIX the local zone. Call it before any goroutine starts.
func adoptZone() {
	tz := strings.TrimPrefix(os.Getenv("TZ"), ":")
	if tz == "" {
		return
	}
	if runtime.GOOS == "windows" { // where Go ignores TZ
		time.Local = time.UTC
		if named, err := time.LoadLocation(tz); err == nil {
			time.Local = named
		}
	}
	if tz == "UTC" || time.Local.String() != "UTC" {
		return
	}
	zone, remark := posixZone(tz)
	if zoneWarning.text, zoneWarning.unknown = remark, zone == nil; zone != nil {
		time.Local = zone
	}
}

// posixZone reads a zone such as CET-1CEST,M3.5.0,M10.5.0/3; it is nil if tz is none. remark says what may surprise.
func posixZone(tz string) (zone *time.Location, remark string) {
	m := posixTZ.FindStringSubmatch(tz)
	zone, err := time.LoadLocationFromTZData(tz, zoneFile(tz))
	if m == nil || err != nil || time.Now().In(zone).Format("MST") == invalidZoneName {
		return nil, fmt.Sprintf("TZ=%.60s is not a time zone, so kstate uses UTC; for example, TZ=Europe/Berlin", tz)
	}
	switch offset := time.Now().In(zone).Format("-07:00"); {
	case m[2] != "" && m[3] == "":
		remark = fmt.Sprintf("TZ=%s does not say when daylight saving time begins and ends, so kstate assumes US dates. Prefer a name such as TZ=Europe/Berlin", tz)
	case (m[1] == "UTC" || m[1] == "GMT") && offset != "+00:00":
		remark = fmt.Sprintf("TZ=%s means %s, because POSIX counts westwards. If you meant the opposite, flip the sign", tz, offset)
	}
	return zone, remark
}

// invalidZoneName is the name that a zoneFile falls back to if its rule is invalid.
const invalidZoneName = "?"

// zoneFile is a TZif file (RFC 8536) with nothing but a rule, which is the only way to hand one to Go.
func zoneFile(rule string) []byte {
	const versionAndReserved, localTimeType = 16, 6
	block := append([]byte("TZif2"), make([]byte, versionAndReserved-1)...)
	for _, count := range []int{0, 0, 0, 0, 1, len(invalidZoneName) + 1} { // the last two count types of local time, and their names' bytes
		block = binary.BigEndian.AppendUint32(block, uint32(count))
	}
	block = append(append(block, make([]byte, localTimeType)...), invalidZoneName+"\x00"...)
	return fmt.Appendf(nil, "%s%s\n%s\n", block, block, rule) // for 32 bits, and for 64
}

// warnAboutZone always names a TZ that is ignored. One that may surprise matters only where times are read.
func (inv *invocation) warnAboutZone() {
	matters := zoneWarning.unknown || inv.has("from-state-change-log") || inv.command.Flags().Lookup("from-state-change-log") != nil && len(inv.args) > 0
	inv.command.Flags().Visit(func(f *pflag.Flag) { matters = matters || f.Value.Type() == "TIME" })
	if matters && zoneWarning.text != "" {
		inv.notify(zoneWarning.text)
	}
}
