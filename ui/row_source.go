package ui

import "slices"

// A rowSource provides the ordered row keys of a list. There may be a very large number of rows, so
// the list only asks for neighbouring keys, and these lookups must be fast. After and Before also
// accept a key that the source doesn't have.
type rowSource[K any] interface {
	Compare(a, b K) int
	Has(k K) bool
	First() (K, bool)
	Last() (K, bool)
	After(k K) (K, bool)
	Before(k K) (K, bool)
}

// nthRowBefore returns the key n rows before k, or the first key if there are fewer rows.
func nthRowBefore[K any](s rowSource[K], k K, n int) K {
	for range n {
		prev, ok := s.Before(k)
		if !ok {
			break
		}
		k = prev
	}
	return k
}

// nthRowAfter returns the key n rows after k, or the last key if there are fewer rows.
func nthRowAfter[K any](s rowSource[K], k K, n int) K {
	for range n {
		next, ok := s.After(k)
		if !ok {
			break
		}
		k = next
	}
	return k
}

// sliceSource is a rowSource backed by a slice. The slice must already be sorted according to the
// comparison function in the order field.
type sliceSource[K any] struct {
	rows  []K
	order func(a, b K) int
}

func (s sliceSource[K]) Compare(a, b K) int { return s.order(a, b) }

func (s sliceSource[K]) find(k K) (int, bool) { return slices.BinarySearchFunc(s.rows, k, s.order) }

func (s sliceSource[K]) at(i int) (k K, ok bool) {
	if i < 0 || i >= len(s.rows) {
		return k, false
	}
	return s.rows[i], true
}

func (s sliceSource[K]) Has(k K) bool {
	_, ok := s.find(k)
	return ok
}

func (s sliceSource[K]) First() (K, bool) { return s.at(0) }

func (s sliceSource[K]) Last() (K, bool) { return s.at(len(s.rows) - 1) }

func (s sliceSource[K]) After(k K) (K, bool) {
	i, ok := s.find(k)
	if ok {
		i++
	}
	return s.at(i)
}

func (s sliceSource[K]) Before(k K) (K, bool) {
	i, _ := s.find(k)
	return s.at(i - 1)
}

// intRangeSource is a rowSource of the integers in the range [from, to).
type intRangeSource struct{ from, to int }

func (s intRangeSource) Compare(a, b int) int     { return a - b }
func (s intRangeSource) Has(k int) bool           { return k >= s.from && k < s.to }
func (s intRangeSource) at(k int) (int, bool)     { return k, s.Has(k) }
func (s intRangeSource) First() (int, bool)       { return s.at(s.from) }
func (s intRangeSource) Last() (int, bool)        { return s.at(s.to - 1) }
func (s intRangeSource) After(k int) (int, bool)  { return s.at(max(k+1, s.from)) }
func (s intRangeSource) Before(k int) (int, bool) { return s.at(min(k, s.to) - 1) }
