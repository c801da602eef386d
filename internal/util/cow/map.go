package cow

import (
	"iter"
	"slices"
	"sort"
	"strings"
)

// A Map is a copy-on-write map with sorted string keys. The zero value is an empty map. Entries are stored in
// chunks that are shared between copies, and each chunk is copied at most once per generation.
type Map[V any] struct {
	chunks []*chunk[V]
	gen    uint64 // generation in which the outer slice was copied
	n      int    // keys
}

type chunk[V any] struct {
	gen  uint64
	keys []string
	vals []V
}

const chunkMax = 128

// find returns the chunk and the place where key is or would be.
func find[V any](m *Map[V], key string) (c, i int, ok bool) {
	if m.n == 0 {
		return 0, 0, false
	}
	c = sort.Search(len(m.chunks), func(c int) bool { return last(m.chunks[c].keys) >= key })
	if c == len(m.chunks) {
		return c, 0, false
	}
	i, ok = slices.BinarySearch(m.chunks[c].keys, key)
	return c, i, ok
}

func last(keys []string) string { return keys[len(keys)-1] }

// Len returns the number of entries in m.
func Len[V any](m *Map[V]) int { return m.n }

// Get returns the value for key and reports whether the key is present.
func Get[V any](m *Map[V], key string) (v V, ok bool) {
	c, i, ok := find(m, key)
	if !ok {
		return v, false
	}
	return m.chunks[c].vals[i], true
}

// Has reports whether m contains key.
func Has[V any](m *Map[V], key string) bool {
	_, _, ok := find(m, key)
	return ok
}

// own copies chunk c if a frozen copy shares it.
func own[V any](m *Map[V], c int, gen uint64) *chunk[V] {
	ownOuter(m, gen)
	ch := m.chunks[c]
	if ch.gen != gen {
		ch = &chunk[V]{gen: gen, keys: slices.Clone(ch.keys), vals: slices.Clone(ch.vals)}
		m.chunks[c] = ch
	}
	return ch
}

func ownOuter[V any](m *Map[V], gen uint64) {
	if m.gen != gen {
		m.chunks, m.gen = slices.Clone(m.chunks), gen
	}
}

// Put sets the value for key. It returns the map's own copy of key, which callers can retain
// without keeping a larger string in memory.
func Put[V any](m *Map[V], gen uint64, key string, v V) string {
	c, i, ok := find(m, key)
	if ok {
		ch := own(m, c, gen)
		ch.vals[i] = v
		return ch.keys[i]
	}
	key = strings.Clone(key)
	c, i = makeRoom(m, gen, c, i)
	ch := own(m, c, gen)
	ch.keys, ch.vals = slices.Insert(ch.keys, i, key), slices.Insert(ch.vals, i, v)
	m.n++
	return key
}

// makeRoom moves the place of a new key into a chunk that is not full.
func makeRoom[V any](m *Map[V], gen uint64, c, i int) (int, int) {
	if m.n == 0 {
		m.chunks, m.gen = firstChunk[V](gen), gen
		return 0, 0
	}
	if c == len(m.chunks) {
		c, i = c-1, len(m.chunks[c-1].keys)
	}
	if len(m.chunks[c].keys) < chunkMax {
		return c, i
	}
	half := chunkMax / 2
	if i == chunkMax {
		half = chunkMax // if keys come in order, chunks stay full
	}
	ch := own(m, c, gen)
	right := &chunk[V]{gen: gen, keys: append(make([]string, 0, chunkMax), ch.keys[half:]...), vals: append(make([]V, 0, chunkMax), ch.vals[half:]...)}
	clear(ch.vals[half:])
	ch.keys, ch.vals = ch.keys[:half], ch.vals[:half]
	m.chunks = slices.Insert(m.chunks, c+1, right)
	if i < half {
		return c, i
	}
	return c + 1, i - half
}

// firstChunk returns the chunks of a new map. Many maps stay tiny, so it has room for two keys in one allocation.
func firstChunk[V any](gen uint64) []*chunk[V] {
	all := &struct {
		outer [1]*chunk[V]
		chunk chunk[V]
		keys  [2]string
		vals  [2]V
	}{}
	all.outer[0] = &all.chunk
	all.chunk.gen, all.chunk.keys, all.chunk.vals = gen, all.keys[:0], all.vals[:0]
	return all.outer[:]
}

// Remove deletes key from m. It does nothing if the key is not present.
func Remove[V any](m *Map[V], gen uint64, key string) {
	c, i, ok := find(m, key)
	if !ok {
		return
	}
	m.n--
	ch := own(m, c, gen)
	ch.keys, ch.vals = slices.Delete(ch.keys, i, i+1), slices.Delete(ch.vals, i, i+1)
	if len(ch.keys) == 0 {
		m.chunks = slices.Delete(m.chunks, c, c+1)
	}
}

// Keys returns the keys in sorted order. The result is never nil.
func Keys[V any](m *Map[V]) []string {
	out := make([]string, 0, m.n)
	for _, ch := range m.chunks {
		out = append(out, ch.keys...)
	}
	return out
}

// All returns an iterator over the entries in key order.
func All[V any](m *Map[V]) iter.Seq2[string, V] {
	chunks := m.chunks
	return func(yield func(string, V) bool) {
		for _, ch := range chunks {
			for i, k := range ch.keys {
				if !yield(k, ch.vals[i]) {
					return
				}
			}
		}
	}
}

// After returns the entry with the smallest key greater than key. If there is none, ok is false.
func After[V any](m *Map[V], key string) (k string, v V, ok bool) {
	c, i, found := find(m, key)
	if found {
		i++
	}
	if c < len(m.chunks) && i == len(m.chunks[c].keys) {
		c, i = c+1, 0
	}
	if c >= len(m.chunks) {
		return k, v, false
	}
	return m.chunks[c].keys[i], m.chunks[c].vals[i], true
}

// Before returns the entry with the largest key less than key. If there is none, ok is false.
func Before[V any](m *Map[V], key string) (k string, v V, ok bool) {
	c, i, _ := find(m, key)
	return back(m, c, i)
}

// Last returns the entry with the largest key. If m is empty, ok is false.
func Last[V any](m *Map[V]) (k string, v V, ok bool) { return back(m, len(m.chunks), 0) }

// back is the entry before place i of chunk c.
func back[V any](m *Map[V], c, i int) (k string, v V, ok bool) {
	if i == 0 {
		if c == 0 {
			return k, v, false
		}
		c--
		i = len(m.chunks[c].keys)
	}
	return m.chunks[c].keys[i-1], m.chunks[c].vals[i-1], true
}

// Shares reports whether m and o share all their storage or are both empty. Two maps share their
// storage if one is a copy of the other and neither has been modified since.
func Shares[V any](m, o *Map[V]) bool {
	return m.n == o.n && (m.n == 0 || &m.chunks[0] == &o.chunks[0])
}

// Cost estimates how many bytes a write to key would copy, assuming that the values are pointers.
func Cost[V any](m *Map[V], gen uint64, key string) (bytes int64) {
	if m.n == 0 {
		return 0
	}
	if m.gen != gen {
		bytes = 8 * int64(len(m.chunks))
	}
	c, _, _ := find(m, key)
	if ch := m.chunks[min(c, len(m.chunks)-1)]; ch.gen != gen {
		bytes += 64 + 26*int64(len(ch.keys))
	}
	return bytes
}

// Changed returns an iterator over the entries that were added or modified between old and now, in
// key order. It skips the chunks that the two maps share.
func Changed[V comparable](old, now *Map[V]) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		for _, ch := range now.chunks {
			c, i, _ := find(old, ch.keys[0])
			if c < len(old.chunks) && old.chunks[c] == ch {
				continue
			}
			for n, key := range ch.keys {
				found := c < len(old.chunks) && i < len(old.chunks[c].keys) && old.chunks[c].keys[i] == key
				if !found {
					c, i, found = find(old, key)
				}
				if (!found || old.chunks[c].vals[i] != ch.vals[n]) && !yield(key, ch.vals[n]) {
					return
				}
				i++ // the next key is usually in the next slot
			}
		}
	}
}

// Swap replaces the value for key and returns the old value. If the key is not present, it does
// nothing and ok is false.
func Swap[V any](m *Map[V], gen uint64, key string, v V) (old V, ok bool) {
	c, i, ok := find(m, key)
	if ok {
		ch := own(m, c, gen)
		old = ch.vals[i]
		ch.vals[i] = v
	}
	return old, ok
}
