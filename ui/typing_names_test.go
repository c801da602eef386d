package ui

import (
	"math/rand/v2"
	"strings"
)

// This file makes up topic names, in the styles that teams use.

// nameWords include many that hold the letters of dangerous keys, such as the y of "sync" or the s of "json".
var nameWords = strings.Fields(`
	agg analytics app audit billing bytes cdc changelog clicks daily db dlq events feed fy geo history hybrid
	inventory jobs json k k8s kafka keys ksql kyc layer logs loyalty metrics mysql notify nyc orders payments
	pkg prod python query replay requests retry s3 sales sql sync system type users v2 verify views yearly 2024`)

// randomTopicName returns a name of one to four words, such as cdcMysql, prod.orders.v2 or KYC_EVENTS.
func randomTopicName(random *rand.Rand) string {
	words := make([]string, 1+random.IntN(4))
	for i := range words {
		words[i] = pickOne(random, nameWords)
	}

	styles := []func() string{
		func() string { return words[0] + joinCapitalized(words[1:], "") },
		func() string { return joinCapitalized(words, pickOne(random, []string{"", ".", "-"})) },
		func() string { return strings.Join(words, pickOne(random, []string{"", ".", "-", "_"})) },
		func() string { return strings.ToUpper(strings.Join(words, "_")) },
	}
	return pickOne(random, styles)()
}

func joinCapitalized(words []string, separator string) string {
	capitalized := make([]string, len(words))
	for i, word := range words {
		capitalized[i] = strings.ToUpper(word[:1]) + word[1:]
	}
	return strings.Join(capitalized, separator)
}
