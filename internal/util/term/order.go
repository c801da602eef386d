package term

import (
	"cmp"
	"slices"
	"strings"
)

// NaturalOrder compares a and b, treating runs of digits as numbers so that events-2 sorts before events-10.
func NaturalOrder(a, b string) int {
	for x, y := a, b; x != "" && y != ""; {
		m, n := digits(x), digits(y)
		if m == 0 || n == 0 {
			if x[0] != y[0] {
				return cmp.Compare(x[0], y[0])
			}
			m, n = 1, 1
		} else {
			u, v := strings.TrimLeft(x[:m], "0"), strings.TrimLeft(y[:n], "0")
			if order := cmp.Or(cmp.Compare(len(u), len(v)), strings.Compare(u, v)); order != 0 {
				return order
			}
		}
		if x, y = x[m:], y[n:]; (x == "") != (y == "") {
			return cmp.Compare(len(x), len(y))
		}
	}
	return strings.Compare(a, b)
}

// TrueLast compares two booleans, ordering false before true.
func TrueLast(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// First returns the first limit elements of list, or the whole list if it is shorter or limit is 0.
// Use [Printer.More] to report how many were omitted.
func First[T any](list []T, limit int) []T {
	if limit == 0 {
		return list
	}
	return list[:min(limit, len(list))]
}

// Least returns the smallest limit elements of list in sorted order, without sorting the rest. A
// limit of 0 selects all elements. The contents of list are overwritten.
func Least[T any](list []T, limit int, order func(a, b T) int) []T {
	least := First(list, limit)
	slices.SortFunc(least, order)
	for _, x := range list[len(least):] {
		if order(x, least[limit-1]) < 0 {
			i, _ := slices.BinarySearchFunc(least, x, order)
			copy(least[i+1:], least[i:])
			least[i] = x
		}
	}
	return least
}

// digits is how many a text begins with.
func digits(s string) (n int) {
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	return n
}
