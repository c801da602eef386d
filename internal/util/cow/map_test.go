package cow

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

// side is a copy of a map, with an ordinary map that has had the same changes.
type side struct {
	Map[int]
	twin map[string]int
	gen  uint64
}

// However often a map is copied, and whichever copy is changed, each has its own content.
func TestCopiesAreIndependent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		sides := []*side{{twin: map[string]int{}}}
		any := func(t *rapid.T) *side { return sides[rapid.IntRange(0, len(sides)-1).Draw(t, "side")] }
		// More keys than a chunk holds, in runs so that chunks split.
		run := func(t *rapid.T, change func(name string, n int)) {
			first, n := rapid.IntRange(0, 4*chunkMax).Draw(t, "first"), rapid.IntRange(1, chunkMax).Draw(t, "n")
			for k := range n {
				change(fmt.Sprintf("%04d", first+k), n)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				s := any(t)
				run(t, func(name string, n int) {
					Put(&s.Map, s.gen, name, n)
					s.twin[name] = n
				})
			},
			"remove": func(t *rapid.T) {
				s := any(t)
				run(t, func(name string, _ int) {
					Remove(&s.Map, s.gen, name)
					delete(s.twin, name)
				})
			},
			"swap": func(t *rapid.T) {
				s := any(t)
				run(t, func(name string, n int) {
					want, exists := s.twin[name]
					if old, ok := Swap(&s.Map, s.gen, name, n); old != want || ok != exists {
						t.Fatalf("%s was %d, want %d", name, old, want)
					}
					if exists {
						s.twin[name] = n
					}
				})
			},
			"compare": func(t *rapid.T) {
				old, now := any(t), any(t)
				want := maps.Clone(now.twin)
				maps.DeleteFunc(want, func(name string, n int) bool { return old.twin[name] == n })
				if got := maps.Collect(Changed(&old.Map, &now.Map)); !maps.Equal(got, want) {
					t.Fatalf("changed %v, want %v", got, want)
				}
			},
			"copy": func(t *rapid.T) {
				if s := any(t); len(sides) < 6 {
					s.gen++
					sides = append(sides, &side{s.Map, maps.Clone(s.twin), s.gen})
				}
			},
			"": func(t *rapid.T) {
				for _, s := range sides {
					s.check(t)
				}
			},
		})
	})
}

func (s *side) check(t *rapid.T) {
	want := slices.Sorted(maps.Keys(s.twin))
	if got := Keys(&s.Map); !slices.Equal(got, want) || Len(&s.Map) != len(want) {
		t.Fatalf("%d keys %v, want %v", Len(&s.Map), got, want)
	}
	previous := ""
	for k, v := range All(&s.Map) {
		if got, ok := Get(&s.Map, k); v != s.twin[k] || got != v || !ok || !Has(&s.Map, k) {
			t.Fatalf("%s is %d when walking and %d %t when asked for, want %d", k, v, got, ok, s.twin[k])
		}
		if next, _, ok := After(&s.Map, previous); !ok || next != k {
			t.Fatalf("after %q comes %q, want %q", previous, next, k)
		}
		if before, _, ok := Before(&s.Map, k); ok != (previous != "") || before != previous {
			t.Fatalf("before %q comes %q, want %q", k, before, previous)
		}
		previous = k
	}
	if last, _, _ := Last(&s.Map); last != previous || Has(&s.Map, "none") {
		t.Fatalf("the last key is %q, want %q", last, previous)
	}
	for _, ch := range s.chunks {
		if len(ch.keys) == 0 || len(ch.keys) > chunkMax {
			t.Fatalf("a chunk of %d keys", len(ch.keys))
		}
	}
}
