package server

// A weighted is one choice for pickWeighted.
type weighted[T any] struct {
	weight int
	value  T
}

// pickWeighted returns one of the values, with a probability proportional to its weight. It calls
// intN, which returns a random number below its argument, once.
func pickWeighted[T any](intN func(int) int, choices []weighted[T]) T {
	total := 0
	for _, choice := range choices {
		total += choice.weight
	}

	i := 0
	for n := intN(total); n >= choices[i].weight; i++ {
		n -= choices[i].weight
	}
	return choices[i].value
}
