package term

import (
	"cmp"
	"slices"
	"strings"
)

// NaturalOrder compares names as people do: events-2 comes before events-10.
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

// TrueLast orders false before true.
func TrueLast(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// First is the beginning of a list: at most limit entries, or with 0 all. Printer.More counts the rest.
func First[T any](list []T, limit int) []T {
	if limit == 0 {
		return list
	}
	return list[:min(limit, len(list))]
}

// Least is First of the sorted list, without the cost of sorting the rest. It overwrites the list.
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
