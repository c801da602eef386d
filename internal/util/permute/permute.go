package permute

// InPlace reorders list so that the element at index from[i] moves to index i. The from slice must
// contain each index exactly once and is overwritten.
func InPlace[T any](list []T, from []int32) {
	// A permutation consists of cycles. Rotate each one, and mark its indexes as done by setting
	// from[i] to i.
	for start := range int32(len(list)) {
		if from[start] == start {
			continue
		}

		first := list[start]
		i := start
		for from[i] != start {
			next := from[i]
			list[i] = list[next]
			from[i] = i
			i = next
		}
		list[i] = first
		from[i] = i
	}
}
