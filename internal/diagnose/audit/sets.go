package audit

// filter returns a new slice of the items in list that satisfy wanted, or nil if there are none.
func filter[T any](list []T, wanted func(T) bool) []T {
	var kept []T
	for _, item := range list {
		if wanted(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// setOf returns the items in list as a set.
func setOf[T comparable](list []T) map[T]bool {
	set := map[T]bool{}
	for _, item := range list {
		set[item] = true
	}
	return set
}

// distinct returns the items in list without repetitions, in their original order.
func distinct[T comparable](list []T) []T { return distinctExcept(list, nil) }

// distinctExcept is like distinct but also leaves out the excluded items. It returns nil if no
// items remain.
func distinctExcept[T comparable](list, excluded []T) []T {
	var kept []T
	seen := setOf(excluded)
	for _, item := range list {
		if !seen[item] {
			seen[item] = true
			kept = append(kept, item)
		}
	}
	return kept
}
