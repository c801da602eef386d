package sample

import (
	"math/rand/v2"
	"slices"
)

// SimilarTopicNames returns n different, long topic names that are easily mistaken for each other. Each is
// a small change to an earlier one, anywhere in the name.
func SimilarTopicNames(random *rand.Rand, n int) []string {
	starts := []string{
		"prod.eu-west-1.checkout.cart-abandoned.v1",
		"payments-very-long-topic-name-for-eu-central-production",
		"connect_cdc_inventory_public_order_items_changelog_x",
		"app-KSTREAM-AGGREGATE-STATE-STORE-0000000003-repartition",
		"tenant.6f9619ff8b86d011b42d00c04fc964ff.events",
		"CustomerOrderLifecycleEventsEnrichedWithInventory.v2",
	}
	words := []string{"a", "b", "eu", "us", "east", "west", "dlq", "retry", "v2", "orders"}

	names := []string{starts[random.IntN(len(starts))]}
	for len(names) < n {
		name := names[random.IntN(len(names))]
		at := random.IntN(len(name))
		word := words[random.IntN(len(words))]
		separator := string(".-_"[random.IntN(3)])

		switch random.IntN(4) {
		case 0:
			name = name[:at] + word[:1] + name[at+1:]
		case 1:
			name = name[:at] + word + name[at:]
		case 2:
			name = word + separator + name
		default:
			name += separator + word
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
