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

// ordersOf lists the results of cmp.Compare that satisfy each operator.
var ordersOf = map[string][]int{"<": {-1}, "<=": {-1, 0}, "==": {0}, ":": {0}, "!=": {-1, 1}, ">=": {0, 1}, ">": {1}}

// compareSize turns a comparison into a flag, because a lower bound decides some comparisons and leaves others unknown.
func (t *translation[R]) compareSize(f *Field[R], op, value string) (string, error) {
	limit, ok := parseSize(value)
	if !ok || ordersOf[op] == nil {
		return "", fmt.Errorf("%s needs an amount, as in %[1]s>1GB or %[1]s<500MiB", f.Name)
	}
	unknown := func(r R) string {
		if size := f.Size(r); size.Exact || float64(size.Bytes) > limit {
			return ""
		}
		return cmp.Or(f.Unknown(r), "some replicas' sizes are missing")
	}
	matches := func(r R) bool {
		order := cmp.Compare(float64(f.Size(r).Bytes), limit)
		return unknown(r) == "" && slices.Contains(ordersOf[op], order)
	}
	return t.variable(&Field[R]{Name: f.Name + strconv.Itoa(len(t.used)), Flag: matches, Unknown: unknown}), nil
}

var sizePattern = regexp.MustCompile(`^([\d.]+)(?:([kmgtp])(i?))?b?$`)

// parseSize converts a size such as 0, 1.5GB or 2GiB to bytes. Units are decimal, as on the screen, unless they have an i.
func parseSize(text string) (bytes float64, ok bool) {
	m := sizePattern.FindStringSubmatch(strings.ToLower(text))
	if m == nil {
		return 0, false
	}
	number, err := strconv.ParseFloat(m[1], 64)
	base := 1000.0
	if m[3] == "i" {
		base = 1024
	}
	power := slices.Index([]string{"", "k", "m", "g", "t", "p"}, m[2])
	return math.Round(number * math.Pow(base, float64(power))), err == nil
}
