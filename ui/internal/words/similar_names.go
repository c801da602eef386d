package words

import (
	"slices"
	"strings"

	"kstate/model"
)

// similarNames returns a few topics that a shortened name could be mistaken for.
//
// It avoids scanning all topics by relying on their sort order. Starting with the whole name as the
// prefix, it takes one neighbour on each side of the topics that have that prefix. It then cuts the
// prefix back to the longest part that it shares with either neighbour, and repeats.
func similarNames(v *model.View, name string) []string {
	var similar []string
	prefix := name
	for prefix != "" {
		nextPrefixLen := 0
		for _, neighbour := range []*model.Topic{v.TopicBefore(prefix), v.TopicAfter(prefix + "\xff")} {
			if neighbour == nil {
				continue
			}

			// Leaving out the last byte guarantees that the prefix shrinks.
			shared := commonPrefixLen(neighbour.Name, prefix[:len(prefix)-1])
			nextPrefixLen = max(nextPrefixLen, shared)
			similar = append(similar, neighbour.Name)
			similar = appendVariants(similar, v, name, neighbour.Name, shared)
		}
		prefix = prefix[:nextPrefixLen]
	}

	slices.Sort(similar)
	return slices.Compact(similar)
}

func commonPrefixLen(a, b string) int {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// appendVariants appends the existing topics that begin like neighbour but end like name. The two
// names diverge at index shared, and only the next few words may be swapped. For example, the name
// "prod.eu.orders" and the neighbour "prod.us.audit" lead to "prod.us.orders".
func appendVariants(similar []string, v *model.View, name, neighbour string, shared int) []string {
	for _, headEnd := range wordEnds(neighbour, shared) {
		for _, tailStart := range wordEnds(name, shared) {
			variant := neighbour[:headEnd] + name[tailStart:]
			if variant != name && v.KnowsTopic(variant) {
				similar = append(similar, variant)
			}
		}
	}
	return similar
}

// wordEnds returns the indexes of the first few separators in name at or after index from.
func wordEnds(name string, from int) []int {
	const maxWords = 3 // enough for a region such as eu-west-1

	var ends []int
	for i := from; i < len(name) && len(ends) < maxWords; i++ {
		if strings.IndexByte(wordSeparators, name[i]) >= 0 {
			ends = append(ends, i)
		}
	}
	return ends
}
