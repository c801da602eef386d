package cow

import (
	"iter"
	"slices"
	"strings"
)

// Map is a map with string keys in order. Its zero value is empty. Keys are in chunks,
// which copies share; a chunk is copied at most once for each generation.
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
func (m *Map[V]) find(key string) (c, i int, ok bool) {
	if m.n == 0 || m.chunks[len(m.chunks)-1].last() < key { // most maps are filled in order
		return len(m.chunks), 0, false
	}
	lo, hi := 0, len(m.chunks)-1
	for lo < hi {
		if mid := (lo + hi) / 2; m.chunks[mid].last() < key {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	i, ok = search(m.chunks[lo].keys, key)
	return lo, i, ok
}

func (ch *chunk[V]) last() string { return ch.keys[len(ch.keys)-1] }

// search is slices.BinarySearch, but ends as soon as it meets the key.
func search(keys []string, key string) (i int, ok bool) {
	lo, hi := 0, len(keys)
	for lo < hi {
		mid := (lo + hi) / 2
		switch order := strings.Compare(keys[mid], key); {
		case order == 0:
			return mid, true
		case order < 0:
			lo = mid + 1
		default:
			hi = mid
		}
	}
	return lo, false
}

// Len is the number of keys.
func (m *Map[V]) Len() int { return m.n }

// Get returns the value of a key. ok is false if there is none.
func (m *Map[V]) Get(key string) (v V, ok bool) {
	c, i, ok := m.find(key)
	if !ok {
		return v, false
	}
	return m.chunks[c].vals[i], true
}

// Finger is the place of the key that a reader has looked up last. It is only a hint, so any value
// is right for any map.
type Finger struct{ chunk, i int }

// GetNear is Get for a reader who mostly asks for keys in order: it looks after the finger first,
// in steps that double.
func (m *Map[V]) GetNear(f *Finger, key string) (v V, ok bool) {
	if f.chunk < len(m.chunks) {
		ch := m.chunks[f.chunk]
		for from, step := f.i, 2; from < len(ch.keys); from, step = from+step, 2*step {
			part := ch.keys[from:min(from+step, len(ch.keys))]
			if part[len(part)-1] < key {
				continue
			}
			if i, ok := search(part, key); ok {
				f.i = from + i
				return ch.vals[f.i], true
			}
			break
		}
	}
	if f.chunk, f.i, ok = m.find(key); !ok {
		return v, false
	}
	return m.chunks[f.chunk].vals[f.i], true
}

// Has tells whether there is such a key.
func (m *Map[V]) Has(key string) bool {
	_, _, ok := m.find(key)
	return ok
}

// own copies chunk c if a frozen copy shares it.
func (m *Map[V]) own(c int, gen uint64) *chunk[V] {
	m.ownOuter(gen)
	ch := m.chunks[c]
	if ch.gen != gen {
		ch = &chunk[V]{gen: gen, keys: slices.Clone(ch.keys), vals: slices.Clone(ch.vals)}
		m.chunks[c] = ch
	}
	return ch
}

func (m *Map[V]) ownOuter(gen uint64) {
	if m.gen != gen {
		m.chunks, m.gen = slices.Clone(m.chunks), gen
	}
}

// Put inserts or replaces.
func (m *Map[V]) Put(gen uint64, key string, v V) {
	c, i, ok := m.find(key)
	if ok {
		m.own(c, gen).vals[i] = v
		return
	}
	key = strings.Clone(key) // a key must not keep a large payload in memory
	m.n++
	if len(m.chunks) == 0 {
		m.ownOuter(gen)
		m.chunks = append(m.chunks, &chunk[V]{gen: gen, keys: []string{key}, vals: []V{v}})
		return
	}
	if c == len(m.chunks) {
		c, i = c-1, len(m.chunks[c-1].keys)
	}
	ch := m.own(c, gen)
	ch.keys, ch.vals = slices.Insert(ch.keys, i, key), slices.Insert(ch.vals, i, v)
	if len(ch.keys) > chunkMax {
		half := len(ch.keys) / 2
		if i == len(ch.keys)-1 {
			half = len(ch.keys) - 1 // if keys come in order, chunks stay full
		}
		right := &chunk[V]{gen: gen, keys: slices.Clone(ch.keys[half:]), vals: slices.Clone(ch.vals[half:])}
		clear(ch.vals[half:])
		ch.keys, ch.vals = ch.keys[:half], ch.vals[:half]
		m.chunks = slices.Insert(m.chunks, c+1, right)
	}
}

// Remove does nothing if there is no such key.
func (m *Map[V]) Remove(gen uint64, key string) {
	c, i, ok := m.find(key)
	if !ok {
		return
	}
	m.n--
	ch := m.own(c, gen)
	ch.keys, ch.vals = slices.Delete(ch.keys, i, i+1), slices.Delete(ch.vals, i, i+1)
	if len(ch.keys) == 0 {
		m.chunks = slices.Delete(m.chunks, c, c+1)
	}
}

// Keys lists the keys in order. The list is not nil.
func (m *Map[V]) Keys() []string {
	out := make([]string, 0, m.n)
	for _, ch := range m.chunks {
		out = append(out, ch.keys...)
	}
	return out
}

// All walks the entries in key order.
func (m *Map[V]) All() iter.Seq2[string, V] {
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

// After is the next key after key.
func (m *Map[V]) After(key string) (k string, v V, ok bool) {
	c, i, found := m.find(key)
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

// Before is the last key before key.
func (m *Map[V]) Before(key string) (k string, v V, ok bool) {
	c, i, _ := m.find(key)
	return m.back(c, i)
}

// Last is the last key.
func (m *Map[V]) Last() (k string, v V, ok bool) { return m.back(len(m.chunks), 0) }

// back is the entry before place i of chunk c.
func (m *Map[V]) back(c, i int) (k string, v V, ok bool) {
	if i == 0 {
		if c == 0 {
			return k, v, false
		}
		c--
		i = len(m.chunks[c].keys)
	}
	return m.chunks[c].keys[i-1], m.chunks[c].vals[i-1], true
}

// Shares tells that neither of two copies was changed since one was made from the other.
func (m *Map[V]) Shares(o *Map[V]) bool {
	return m.n == o.n && (m.n == 0 || &m.chunks[0] == &o.chunks[0])
}

// Cost is about how many bytes a change of that key would copy, if the values are pointers.
func (m *Map[V]) Cost(gen uint64, key string) (bytes int64) {
	if m.n == 0 {
		return 0
	}
	if m.gen != gen {
		bytes = 8 * int64(len(m.chunks))
	}
	c, _, _ := m.find(key)
	if ch := m.chunks[min(c, len(m.chunks)-1)]; ch.gen != gen {
		bytes += 64 + 26*int64(len(ch.keys))
	}
	return bytes
}
