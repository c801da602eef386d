package cow

import (
	"iter"
	"slices"
	"sort"
	"strings"
)

// A Map is a copy-on-write map with sorted string keys. The zero value is an empty map.
//
// The entries are stored in key order, in a list of non-empty chunks. Copies of a Map share both
// the list and the chunks. A write changes the list or a chunk in place if it was created in the
// write's generation, and copies it first otherwise. So each chunk is copied at most once per
// generation. The caller passes the generation to each write as gen (see the package comment).
type Map[V any] struct {
	chunks []*chunk[V]
	gen    uint64 // the generation that created the chunks slice
	n      int    // the number of entries
}

type chunk[V any] struct {
	gen  uint64 // the generation that created the chunk
	keys []string
	vals []V // vals[i] belongs to keys[i]
}

// chunkMax is the most entries that a chunk holds.
const chunkMax = 128

// A position identifies the entry m.chunks[chunk].keys[index].
type position struct{ chunk, index int }

// find returns the position of key, or of the next greater key if key is absent. If there is no
// greater key, the position's chunk is len(m.chunks).
func find[V any](m *Map[V], key string) (pos position, found bool) {
	if m.n == 0 {
		return position{}, false
	}
	pos.chunk = sort.Search(len(m.chunks), func(c int) bool { return last(m.chunks[c].keys) >= key })
	if pos.chunk == len(m.chunks) {
		return pos, false
	}
	pos.index, found = slices.BinarySearch(m.chunks[pos.chunk].keys, key)
	return pos, found
}

func last(keys []string) string { return keys[len(keys)-1] }

// Len returns the number of entries in m.
func Len[V any](m *Map[V]) int { return m.n }

// Get returns the value for key and reports whether the key is present.
func Get[V any](m *Map[V], key string) (v V, ok bool) {
	pos, found := find(m, key)
	if !found {
		return v, false
	}
	return m.chunks[pos.chunk].vals[pos.index], true
}

// Has reports whether m contains key.
func Has[V any](m *Map[V], key string) bool {
	_, found := find(m, key)
	return found
}

// Put sets the value for key. It returns the map's own copy of key, which callers can retain
// without keeping a larger string in memory.
func Put[V any](m *Map[V], gen uint64, key string, v V) string {
	pos, found := find(m, key)
	if found {
		ch := unshareChunk(m, pos.chunk, gen)
		ch.vals[pos.index] = v
		return ch.keys[pos.index]
	}

	key = strings.Clone(key)
	pos = makeRoom(m, gen, pos)
	ch := unshareChunk(m, pos.chunk, gen)
	ch.keys = slices.Insert(ch.keys, pos.index, key)
	ch.vals = slices.Insert(ch.vals, pos.index, v)
	m.n++
	return key
}

// Swap replaces the value for key and returns the old value. If the key is not present, it does
// nothing and ok is false.
func Swap[V any](m *Map[V], gen uint64, key string, v V) (old V, ok bool) {
	pos, found := find(m, key)
	if found {
		ch := unshareChunk(m, pos.chunk, gen)
		old = ch.vals[pos.index]
		ch.vals[pos.index] = v
	}
	return old, found
}

// Remove deletes key from m. It does nothing if the key is not present.
func Remove[V any](m *Map[V], gen uint64, key string) {
	pos, found := find(m, key)
	if !found {
		return
	}

	m.n--
	ch := unshareChunk(m, pos.chunk, gen)
	ch.keys = slices.Delete(ch.keys, pos.index, pos.index+1)
	ch.vals = slices.Delete(ch.vals, pos.index, pos.index+1)
	if len(ch.keys) == 0 {
		m.chunks = slices.Delete(m.chunks, pos.chunk, pos.chunk+1)
	}
}

// unshareChunk makes m.chunks and its chunk c safe to modify in generation gen, copying them if
// another map may share them. It returns the chunk.
func unshareChunk[V any](m *Map[V], c int, gen uint64) *chunk[V] {
	if m.gen != gen {
		m.chunks = slices.Clone(m.chunks)
		m.gen = gen
	}

	ch := m.chunks[c]
	if ch.gen != gen {
		ch = &chunk[V]{gen: gen, keys: slices.Clone(ch.keys), vals: slices.Clone(ch.vals)}
		m.chunks[c] = ch
	}
	return ch
}

// makeRoom prepares for inserting a key at pos, a result of find, by creating or splitting a chunk
// if necessary. It returns the position at which to insert the key.
func makeRoom[V any](m *Map[V], gen uint64, pos position) position {
	if m.n == 0 {
		m.chunks = firstChunk[V](gen)
		m.gen = gen
		return position{}
	}
	if pos.chunk == len(m.chunks) { // the greatest key goes at the end of the last chunk
		pos.chunk--
		pos.index = len(m.chunks[pos.chunk].keys)
	}
	if len(m.chunks[pos.chunk].keys) < chunkMax {
		return pos
	}

	// Split the full chunk in the middle. But if the key goes at its end, start an empty chunk, so
	// that keys that are added in order leave full chunks behind.
	split := chunkMax / 2
	if pos.index == chunkMax {
		split = chunkMax
	}
	left := unshareChunk(m, pos.chunk, gen)
	right := &chunk[V]{
		gen:  gen,
		keys: append(make([]string, 0, chunkMax), left.keys[split:]...),
		vals: append(make([]V, 0, chunkMax), left.vals[split:]...),
	}
	clear(left.vals[split:])
	left.keys = left.keys[:split]
	left.vals = left.vals[:split]
	m.chunks = slices.Insert(m.chunks, pos.chunk+1, right)

	if pos.index < split {
		return pos
	}
	return position{chunk: pos.chunk + 1, index: pos.index - split}
}

// firstChunk returns a list with one empty chunk. Many maps stay tiny, so a single allocation holds
// the list, the chunk and room for two entries.
func firstChunk[V any](gen uint64) []*chunk[V] {
	block := &struct {
		list  [1]*chunk[V]
		chunk chunk[V]
		keys  [2]string
		vals  [2]V
	}{}
	block.list[0] = &block.chunk
	block.chunk.gen = gen
	block.chunk.keys = block.keys[:0]
	block.chunk.vals = block.vals[:0]
	return block.list[:]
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
	pos, found := find(m, key)
	if found {
		pos.index++
	}
	if pos.chunk < len(m.chunks) && pos.index == len(m.chunks[pos.chunk].keys) {
		pos = position{chunk: pos.chunk + 1}
	}
	if pos.chunk >= len(m.chunks) {
		return k, v, false
	}
	ch := m.chunks[pos.chunk]
	return ch.keys[pos.index], ch.vals[pos.index], true
}

// Before returns the entry with the largest key less than key. If there is none, ok is false.
func Before[V any](m *Map[V], key string) (k string, v V, ok bool) {
	pos, _ := find(m, key)
	return entryBefore(m, pos)
}

// Last returns the entry with the largest key. If m is empty, ok is false.
func Last[V any](m *Map[V]) (k string, v V, ok bool) {
	return entryBefore(m, position{chunk: len(m.chunks)})
}

func entryBefore[V any](m *Map[V], pos position) (k string, v V, ok bool) {
	if pos.index == 0 {
		if pos.chunk == 0 {
			return k, v, false
		}
		pos.chunk--
		pos.index = len(m.chunks[pos.chunk].keys)
	}
	ch := m.chunks[pos.chunk]
	return ch.keys[pos.index-1], ch.vals[pos.index-1], true
}
