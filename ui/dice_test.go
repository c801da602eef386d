package ui

import "math/rand/v2"

// onceIn returns true once in n calls, on average.
func onceIn(random *rand.Rand, n int) bool { return random.IntN(n) == 0 }

// A weightedChoice is an option for pickByWeight.
type weightedChoice[T any] struct {
	weight int
	value  T
}

// pickByWeight returns the value of a random choice, with a probability in proportion to its weight.
func pickByWeight[T any](random *rand.Rand, choices []weightedChoice[T]) T {
	var values []T
	for _, choice := range choices {
		for range choice.weight {
			values = append(values, choice.value)
		}
	}
	return values[random.IntN(len(values))]
}
