package hold

import (
	"strings"

	"kstate/internal/util/text"
)

// These constants limit how many names a message to the operator spells out.
const (
	maxNamesInPhrase    = 2  // in a phrase such as "the deletion of a and b"
	maxTopicsListed     = 12 // in a list of the topics that a withdrawal affects
	maxPartitionsListed = 8  // in the warning about brokers that went down
)

// nameFew formats a list for use in a message. It spells out up to two items. For a longer list, it
// returns a count followed by the given noun, such as "5 topics".
func nameFew[T any](list []T, noun string) string {
	if len(list) > maxNamesInPhrase {
		return text.Plural(len(list), noun)
	}
	return text.FirstOf(list, maxNamesInPhrase, " and ")
}

// listTopics joins the first maxTopicsListed topics with commas, and counts any others.
func listTopics(topics []string) string { return text.FirstOf(topics, maxTopicsListed, ", ") }

// sentences joins the non-empty texts as sentences. It omits the final period, following the
// convention for notices.
func sentences(texts ...string) string {
	var kept []string
	for _, part := range texts {
		if part != "" {
			kept = append(kept, strings.TrimSuffix(part, "."))
		}
	}
	return strings.Join(kept, ". ")
}
