package permute

// InPlace reorders list so that the element at index from[i] moves to index i. The from slice must
// contain each index exactly once and is overwritten.
func InPlace[T any](list []T, from []int32) {
	for start := range int32(len(list)) {
		if from[start] == start {
			continue
		}
		first, i := list[start], start
		for from[i] != start {
			next := from[i]
			list[i], from[i] = list[next], i
			i = next
		}
		list[i], from[i] = first, i
	}
}
