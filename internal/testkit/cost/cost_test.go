package cost

import "testing"

var kept [100][]byte

func TestAllocationsAreCounted(t *testing.T) {
	objects, bytes := Allocations(func() {
		for i := range kept {
			kept[i] = make([]byte, 1<<16)
		}
	})
	if objects < 100 || objects > 200 || bytes < 100<<16 || bytes > 200<<16 {
		t.Errorf("%d objects and %d bytes, want 100 of 64 kB", objects, bytes)
	}
}
