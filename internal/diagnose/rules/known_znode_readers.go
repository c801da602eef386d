package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// A znodeReader reads individual znodes. A Checker from OfCluster has a preloadedZnodeReader, and one from OfMemory
// has a lazyZnodeReader.
type znodeReader interface {
	// Znode returns a znode with its data, or false if the reader has none. If the read fails, it sets the
	// znode's Err field and may return true.
	Znode(path string) (model.Znode, bool)
	// Lookup returns whether a znode exists and, if so, its version.
	Lookup(path string) state.ZnodeInfo
	// childCount returns the number of a znode's children.
	childCount(path string) int
}

// A preloadedZnodeReader is a znodeReader for a cluster whose znodes have already been read.
type preloadedZnodeReader struct {
	*state.Cluster // provides Znode and Lookup
	indexedZnodes  func() *znodeIndex
}

func (r preloadedZnodeReader) childCount(path string) int {
	return len(r.indexedZnodes().byParent[path])
}

// A lazyZnodeReader is a znodeReader that reads znodes on demand through a callback and caches the results.
type lazyZnodeReader struct {
	peek func(path string) model.Znode // nil if znodes can't be read
	seen map[string]model.Znode        // the znodes read so far, by path
}

func (r lazyZnodeReader) Znode(path string) (model.Znode, bool) {
	if r.peek == nil {
		return model.Znode{Path: path, Err: "it was not read"}, true
	}

	z, cached := r.seen[path]
	if !cached {
		z = r.peek(path)
		r.seen[path] = z
	}
	return z, !z.Missing
}

func (r lazyZnodeReader) Lookup(path string) state.ZnodeInfo {
	z, exists := r.Znode(path)
	if z.Err != "" || !exists {
		return state.ZnodeInfo{Err: z.Err}
	}
	return state.ZnodeInfo{Exists: true, Version: &z.Stat.Version}
}

func (r lazyZnodeReader) childCount(path string) int {
	z, _ := r.Znode(path)
	return int(z.Stat.NumChildren)
}
