package term

import (
	"cmp"
	"slices"
	"strings"
)

// NaturalOrder compares a and b, treating runs of digits as numbers so that events-2 sorts before events-10.
func NaturalOrder(a, b string) int {
	restA, restB := a, b
	for restA != "" && restB != "" {
		// Compare the next numbers if both strings continue with one, and otherwise the next bytes.
		lenA, lenB := leadingDigits(restA), leadingDigits(restB)
		var order int
		if lenA > 0 && lenB > 0 {
			order = compareNumbers(restA[:lenA], restB[:lenB])
		} else {
			order = cmp.Compare(restA[0], restB[0])
			lenA, lenB = 1, 1
		}
		if order != 0 {
			return order
		}
		restA = restA[lenA:]
		restB = restB[lenB:]
	}

	// The string that ends first sorts first. If both have ended, they differ at most in leading zeros.
	return cmp.Or(cmp.Compare(len(restA), len(restB)), strings.Compare(a, b))
}

// compareNumbers compares two decimal numbers of any length.
func compareNumbers(a, b string) int {
	a = strings.TrimLeft(a, "0")
	b = strings.TrimLeft(b, "0")
	return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

// leadingDigits returns the number of digits at the start of s.
func leadingDigits(s string) (n int) {
	for n < len(s) && '0' <= s[n] && s[n] <= '9' {
		n++
	}
	return n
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

	// Insert each remaining element that belongs in least, pushing out the largest one.
	for _, x := range list[len(least):] {
		if largest := least[limit-1]; order(x, largest) < 0 {
			i, _ := slices.BinarySearchFunc(least, x, order)
			copy(least[i+1:], least[i:])
			least[i] = x
		}
	}
	return least
}
