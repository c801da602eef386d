package query

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// acceptedOrders lists the results of cmp.Compare that satisfy each operator.
var acceptedOrders = map[string][]int{
	"<":  {-1},
	"<=": {-1, 0},
	"==": {0},
	":":  {0},
	"!=": {-1, 1},
	">=": {0, 1},
	">":  {1},
}

// compareSize translates a comparison of a Size field.
//
// A size that isn't exact is a lower bound, which decides some comparisons and not others. A topic
// of at least 2 GB matches size>1GB, but whether it matches size>3GB is unknown. So each comparison
// becomes a Flag field of its own, which can be unknown.
func (t *translation[R]) compareSize(f *Field[R], op, value string) (string, error) {
	threshold, ok := parseSize(value)
	if !ok || acceptedOrders[op] == nil {
		return "", fmt.Errorf("%s needs an amount, as in %[1]s>1GB or %[1]s<500MiB", f.Name)
	}

	whyUnknown := func(r R) string {
		if size := f.Size(r); size.Exact || float64(size.Bytes) > threshold {
			return ""
		}
		return cmp.Or(f.Unknown(r), "some replicas' sizes are missing")
	}
	matches := func(r R) bool {
		order := cmp.Compare(float64(f.Size(r).Bytes), threshold)
		return whyUnknown(r) == "" && slices.Contains(acceptedOrders[op], order)
	}

	uniqueName := f.Name + strconv.Itoa(len(t.variables))
	return t.useVariable(&Field[R]{Name: uniqueName, Flag: matches, Unknown: whyUnknown}), nil
}

// sizePattern matches "0", "1.5gb" or "2gib". Its groups are the number, the unit's prefix and the i.
var sizePattern = regexp.MustCompile(`^([\d.]+)(?:([kmgtp])(i?))?b?$`)

// prefixPowers gives the power of 1000 or 1024 that each prefix stands for.
var prefixPowers = map[string]float64{"": 0, "k": 1, "m": 2, "g": 3, "t": 4, "p": 5}

// parseSize converts a size such as 0, 1.5GB or 2GiB to bytes. Units are decimal, as on the screen,
// unless they have an i.
func parseSize(text string) (bytes float64, ok bool) {
	m := sizePattern.FindStringSubmatch(strings.ToLower(text))
	if m == nil {
		return 0, false
	}
	digits, prefix, isBinary := m[1], m[2], m[3] == "i"
	number, err := strconv.ParseFloat(digits, 64)
	if err != nil {
		return 0, false
	}

	base := 1000.0
	if isBinary {
		base = 1024
	}
	return math.Round(number * math.Pow(base, prefixPowers[prefix])), true
}
