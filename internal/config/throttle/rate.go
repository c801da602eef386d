package throttle

import (
	"errors"
	"math"
	"regexp"
	"strconv"
	"strings"

	"kstate/internal/util/text"
)

// A Rate is a limit in bytes per second. The zero Rate stands for no limit.
type Rate int64

// Suggested is the rate in the commands that kstate prints, unless it knows a better one.
const Suggested Rate = 50_000_000

// String returns the rate for a sentence, such as "50.0 MB/s".
func (r Rate) String() string { return text.ByteSize(int64(r)) + "/s" }

// Value returns the rate as Kafka's configs and tools take it.
func (r Rate) Value() string { return strconv.FormatInt(int64(r), 10) }

// Argument returns the shortest exact text that ParseRate reads as r.
func (r Rate) Argument() string {
	const megabyte = 1_000_000
	if r%megabyte == 0 {
		return (r / megabyte).Value() + "MB"
	}
	return r.Value()
}

var rateSyntax = regexp.MustCompile(`^(-?\d+(?:\.\d+)?) ?([A-Za-z]*)(?:/s)?$`)

// bytesPerUnit has the units in lower case.
var bytesPerUnit = map[string]float64{
	"": 1, "b": 1,
	"k": 1e3, "kb": 1e3, "kib": 1 << 10,
	"m": 1e6, "mb": 1e6, "mib": 1 << 20,
	"g": 1e9, "gb": 1e9, "gib": 1 << 30,
}

// ParseRate reads a number of bytes per second, such as "50000000", "50MB" or "1.5 GiB/s".
func ParseRate(s string) (Rate, error) {
	const examples = "such as 50000000 or 50MB"
	match := rateSyntax.FindStringSubmatch(strings.TrimSpace(s))
	if match == nil {
		return 0, errors.New("must be a number of bytes per second, " + examples)
	}
	number := match[1]
	unit := match[2]

	factor, isKnown := bytesPerUnit[strings.ToLower(unit)]
	meansBits := unit == "Kb" || unit == "Mb" || unit == "Gb"
	if !isKnown || meansBits {
		return 0, errors.New("the unit must be B, kB, MB, GB, KiB, MiB or GiB; the rate is in bytes, not bits")
	}

	value, _ := strconv.ParseFloat(number, 64) // the syntax is valid, and a huge number becomes infinity
	bytes := math.Round(value * factor)
	switch {
	case bytes < 1:
		return 0, errors.New("must be at least 1 byte per second, " + examples + ", or nothing could be copied")
	case bytes >= math.MaxInt64:
		return 0, errors.New("is too large")
	}
	return Rate(bytes), nil
}
