package cow

import "iter"

// These functions look at what copies of a Map share. A Map stores its entries in chunks, and a write
// copies only the chunk that it changes and the list of chunks (see Map).

// Shares reports whether m and o share all their storage or are both empty. Two maps share their
// storage if one is a copy of the other and neither has been modified since.
func Shares[V any](m, o *Map[V]) bool {
	return m.n == o.n && (m.n == 0 || &m.chunks[0] == &o.chunks[0])
}

// SharesSlice reports whether a and b are the same elements in memory, or are both empty.
func SharesSlice[T any](a, b []T) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}

// Cost estimates how many bytes a write to key would copy, assuming that the values are pointers.
func Cost[V any](m *Map[V], gen uint64, key string) (bytes int64) {
	const (
		pointerBytes = 8
		chunkBytes   = 64 // the chunk struct itself
		entryBytes   = 26 // a string header, a pointer and some slack
	)
	if m.n == 0 {
		return 0
	}

	if m.gen != gen {
		bytes = pointerBytes * int64(len(m.chunks))
	}
	pos, _ := find(m, key)
	if ch := m.chunks[min(pos.chunk, len(m.chunks)-1)]; ch.gen != gen {
		bytes += chunkBytes + entryBytes*int64(len(ch.keys))
	}
	return bytes
}

// Changed returns an iterator over the entries that were added or modified between old and now, in
// key order. It skips the chunks that the two maps share.
func Changed[V comparable](old, now *Map[V]) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		for _, ch := range now.chunks {
			oldPos, _ := find(old, ch.keys[0])
			if oldPos.chunk < len(old.chunks) && old.chunks[oldPos.chunk] == ch {
				continue
			}

			for i, key := range ch.keys {
				// In old, the key usually follows the previous one, which saves a search.
				found := hasKeyAt(old, oldPos, key)
				if !found {
					oldPos, found = find(old, key)
				}
				changed := !found || old.chunks[oldPos.chunk].vals[oldPos.index] != ch.vals[i]
				if changed && !yield(key, ch.vals[i]) {
					return
				}
				oldPos.index++
			}
		}
	}
}

// hasKeyAt reports whether key is at pos, which may be out of range.
func hasKeyAt[V any](m *Map[V], pos position, key string) bool {
	if pos.chunk >= len(m.chunks) {
		return false
	}
	keys := m.chunks[pos.chunk].keys
	return pos.index < len(keys) && keys[pos.index] == key
}
