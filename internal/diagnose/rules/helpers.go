package rules

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// sortedKeys returns the keys of m in ascending order.
func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// isOrAre returns the form of "to be" that agrees with a subject of n items.
func isOrAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// capitalizeFirst capitalizes the first letter of the given text. The text must not begin with a
// case-sensitive name.
func capitalizeFirst(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// maxItemsShown is the most items that a message lists before it abbreviates the rest.
const maxItemsShown = 12
