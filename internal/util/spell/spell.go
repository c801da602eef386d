package spell

import (
	"cmp"
	"slices"
	"strings"
)

// shown is how many names Near returns.
const shown = 5

// Near returns up to five entries from names that resemble name, closest first. An entry qualifies
// if it contains name, is contained in it or differs by a few letters. Case is ignored.
func Near(name string, names []string) []string {
	type match struct {
		name     string
		distance int
	}
	var found []match
	low := strings.ToLower(name)
	limit := max(2, len(name)/4)
	for _, n := range names {
		l := strings.ToLower(n)
		d := limit + 1
		switch {
		case l == low:
			d = 0
		case name != "" && (strings.Contains(l, low) || len(l) > 2 && strings.Contains(low, l)):
			d = 1
		case abs(len(n)-len(name)) <= limit:
			d = distance(low, l)
		}
		if d <= limit {
			found = append(found, match{n, d})
		}
	}
	slices.SortFunc(found, func(a, b match) int {
		return cmp.Or(cmp.Compare(a.distance, b.distance), strings.Compare(a.name, b.name))
	})
	var out []string
	for _, m := range found[:min(len(found), shown)] {
		out = append(out, m.name)
	}
	return out
}

func abs(n int) int { return max(n, -n) }

// distance is how many letters must be put in, taken out or changed.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			up := row[j+1]
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			row[j+1] = min(up+1, row[j]+1, diagonal+cost)
			diagonal = up
		}
	}
	return row[len(b)]
}

// Meant returns the most likely correction for name from names, or "" if none is close enough. It
// is stricter than [Near], for use where an unknown name may well be valid. It ignores the case of
// name and treats dots, underscores, hyphens and spaces as equivalent.
func Meant(name string, names []string) (meant string) {
	plain := strings.NewReplacer("_", ".", "-", ".", " ", ".")
	name = plain.Replace(strings.ToLower(name))
	limit := min(2, len(name)/5)
	for _, n := range names {
		if abs(len(n)-len(name)) > limit {
			continue
		}
		if d := distance(name, plain.Replace(n)); d <= limit {
			meant, limit = n, d-1
		}
	}
	return meant
}
