package permute

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestInPlace(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 50 {
		list, from, want := r.Perm(n), []int32{}, []int{}
		for _, i := range r.Perm(n) {
			from, want = append(from, int32(i)), append(want, list[i])
		}
		InPlace(list, from)
		if !slices.Equal(list, want) {
			t.Fatalf("%v, want %v", list, want)
		}
	}
}
