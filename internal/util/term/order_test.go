package term

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestNaturalOrder(t *testing.T) {
	want := []string{"", "9", "10", "a", "a-02", "a-2", "a-2@3", "a-2@11", "a-10", "a-99999999999999999999", "a1", "ab", "b"}
	got := slices.Clone(want)
	slices.Reverse(got)

	slices.SortFunc(got, NaturalOrder)

	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLeastReturnsStartOfSortedList(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for size := range 12 {
		for limit := range 14 {
			list := random.Perm(size)
			want := First(slices.Sorted(slices.Values(list)), limit)

			if got := Least(slices.Clone(list), limit, cmp.Compare); !slices.Equal(got, want) {
				t.Errorf("Least(%v, %d) = %v, want %v", list, limit, got, want)
			}
		}
	}
}

func TestLeastComparesMostEntriesOnce(t *testing.T) {
	list := rand.New(rand.NewPCG(1, 2)).Perm(50_000)

	comparisons := 0
	Least(list, 40, func(a, b int) int {
		comparisons++
		return a - b
	})

	if most := len(list) * 11 / 10; comparisons > most {
		t.Errorf("got %d comparisons, want at most %d", comparisons, most)
	}
}
