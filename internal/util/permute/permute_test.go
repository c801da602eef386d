package permute

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// InPlace must give the same result as copying the elements to a new slice in the given order.
func TestInPlace(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 50 {
		list := r.Perm(n)
		var from []int32
		var want []int
		for _, i := range r.Perm(n) {
			from = append(from, int32(i))
			want = append(want, list[i])
		}

		InPlace(list, from)

		if !slices.Equal(list, want) {
			t.Fatalf("%d elements: got %v, want %v", n, list, want)
		}
	}
}
