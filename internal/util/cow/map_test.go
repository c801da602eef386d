package cow

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
)

// A mapCopy is one copy of a copy-on-write Map, with an ordinary map that has had the same changes.
type mapCopy struct {
	Map[int]
	gen  uint64 // the generation to pass when writing
	want map[string]int
}

// Copies of a Map share their chunks. The test changes and copies them at random, and checks after
// each action that every copy still equals its ordinary map.
func TestCopiesAreIndependent(t *testing.T) {
	const maxCopies = 6
	property.Check(t, func(t *rapid.T) {
		copies := []*mapCopy{{want: map[string]int{}}}
		drawCopy := func(t *rapid.T) *mapCopy { return copies[rapid.IntRange(0, len(copies)-1).Draw(t, "copy")] }

		t.Repeat(map[string]func(*rapid.T){
			"put":     func(t *rapid.T) { drawCopy(t).putKeys(t) },
			"remove":  func(t *rapid.T) { drawCopy(t).removeKeys(t) },
			"swap":    func(t *rapid.T) { drawCopy(t).swapKeys(t) },
			"compare": func(t *rapid.T) { checkChanged(t, drawCopy(t), drawCopy(t)) },
			"copy": func(t *rapid.T) {
				original := drawCopy(t)
				if len(copies) < maxCopies {
					original.gen++ // neither copy may write to the shared chunks from now on
					copies = append(copies, &mapCopy{Map: original.Map, gen: original.gen, want: maps.Clone(original.want)})
				}
			},
			"": func(t *rapid.T) { // runs after each action
				for _, c := range copies {
					c.checkContents(t)
					c.checkNavigation(t)
					c.checkChunkSizes(t)
				}
			},
		})
	})
}

// drawKeys returns a run of consecutive keys, so that chunks fill up and split, and a nonzero value.
func drawKeys(t *rapid.T) (keys []string, value int) {
	first := rapid.IntRange(0, 4*chunkMax).Draw(t, "first")
	n := rapid.IntRange(1, chunkMax).Draw(t, "n")
	for i := range n {
		keys = append(keys, fmt.Sprintf("%04d", first+i))
	}
	return keys, n
}

func (c *mapCopy) putKeys(t *rapid.T) {
	keys, value := drawKeys(t)
	for _, key := range keys {
		Put(&c.Map, c.gen, key, value)
		c.want[key] = value
	}
}

func (c *mapCopy) removeKeys(t *rapid.T) {
	keys, _ := drawKeys(t)
	for _, key := range keys {
		Remove(&c.Map, c.gen, key)
		delete(c.want, key)
	}
}

func (c *mapCopy) swapKeys(t *rapid.T) {
	keys, value := drawKeys(t)
	for _, key := range keys {
		old, ok := Swap(&c.Map, c.gen, key, value)

		wantOld, exists := c.want[key]
		if old != wantOld || ok != exists {
			t.Fatalf("Swap(%q) = %d, %t; want %d, %t", key, old, ok, wantOld, exists)
		}
		if exists {
			c.want[key] = value
		}
	}
}

func checkChanged(t *rapid.T, old, now *mapCopy) {
	want := maps.Clone(now.want)
	maps.DeleteFunc(want, func(key string, value int) bool { return old.want[key] == value })

	if got := maps.Collect(Changed(&old.Map, &now.Map)); !maps.Equal(got, want) {
		t.Fatalf("Changed = %v, want %v", got, want)
	}
}

func (c *mapCopy) checkContents(t *rapid.T) {
	wantKeys := slices.Sorted(maps.Keys(c.want))
	if got := Keys(&c.Map); !slices.Equal(got, wantKeys) {
		t.Fatalf("Keys = %v, want %v", got, wantKeys)
	}
	if got := Len(&c.Map); got != len(wantKeys) {
		t.Fatalf("Len = %d, want %d", got, len(wantKeys))
	}

	for key, value := range All(&c.Map) {
		if want := c.want[key]; value != want {
			t.Fatalf("All yields %d for %q, want %d", value, key, want)
		}
		if got, ok := Get(&c.Map, key); !ok || got != value {
			t.Fatalf("Get(%q) = %d, %t; want %d, true", key, got, ok, value)
		}
		if !Has(&c.Map, key) {
			t.Fatalf("Has(%q) = false, want true", key)
		}
	}
	if Has(&c.Map, "none") {
		t.Fatal(`Has("none") = true, want false`)
	}
}

func (c *mapCopy) checkNavigation(t *rapid.T) {
	previous := ""
	for key := range All(&c.Map) {
		if got, _, ok := After(&c.Map, previous); !ok || got != key {
			t.Fatalf("After(%q) = %q, %t; want %q, true", previous, got, ok, key)
		}
		hasPrevious := previous != ""
		if got, _, ok := Before(&c.Map, key); ok != hasPrevious || got != previous {
			t.Fatalf("Before(%q) = %q, %t; want %q, %t", key, got, ok, previous, hasPrevious)
		}
		previous = key
	}
	if got, _, _ := Last(&c.Map); got != previous {
		t.Fatalf("Last = %q, want %q", got, previous)
	}
}

func (c *mapCopy) checkChunkSizes(t *rapid.T) {
	for _, chunk := range c.chunks {
		if n := len(chunk.keys); n == 0 || n > chunkMax {
			t.Fatalf("a chunk has %d keys, want 1 to %d", n, chunkMax)
		}
	}
}
