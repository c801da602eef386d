package spell

import (
	"cmp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
)

// maxSuggestions is the most names that Near returns.
const maxSuggestions = 5

// Near returns up to five entries from names that resemble name, closest first. An entry qualifies
// if it contains name, is contained in it or differs by a few letters. Case is ignored.
func Near(name string, names []string) []string {
	type match struct {
		name     string
		distance int
	}
	var matches []match
	lowerName := strings.ToLower(name)
	maxDistance := max(2, len(name)/4)

	for _, candidate := range names {
		lower := strings.ToLower(candidate)
		containsName := name != "" && strings.Contains(lower, lowerName)
		isPartOfName := len(lower) > 2 && strings.Contains(lowerName, lower)
		switch {
		case lower == lowerName:
			matches = append(matches, match{candidate, 0})
		case containsName || isPartOfName: // ranks like a single typo
			matches = append(matches, match{candidate, 1})
		case abs(len(candidate)-len(name)) <= maxDistance:
			if d := levenshtein.ComputeDistance(lowerName, lower); d <= maxDistance {
				matches = append(matches, match{candidate, d})
			}
		}
	}

	slices.SortFunc(matches, func(a, b match) int {
		return cmp.Or(cmp.Compare(a.distance, b.distance), strings.Compare(a.name, b.name))
	})
	var closest []string
	for _, m := range matches[:min(len(matches), maxSuggestions)] {
		closest = append(closest, m.name)
	}
	return closest
}

// Meant returns the most likely correction for name from names, or "" if none is close enough. It
// is stricter than [Near], for use where an unknown name may well be valid. It ignores the case of
// name and treats dots, underscores, hyphens and spaces as equivalent.
func Meant(name string, names []string) (meant string) {
	toDots := strings.NewReplacer("_", ".", "-", ".", " ", ".")
	name = toDots.Replace(strings.ToLower(name))
	maxDistance := min(2, len(name)/5)

	for _, candidate := range names {
		if abs(len(candidate)-len(name)) > maxDistance {
			continue
		}
		if d := levenshtein.ComputeDistance(name, toDots.Replace(candidate)); d <= maxDistance {
			meant = candidate
			maxDistance = d - 1 // only a closer candidate can replace this one
		}
	}
	return meant
}

func abs(n int) int { return max(n, -n) }
