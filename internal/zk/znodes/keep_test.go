package znodes

import (
	"slices"
	"testing"
)

// allPaths returns a tree's paths in the order of Walk.
func allPaths(tree *Tree) []string {
	var paths []string
	tree.Walk("/", func(path string, _ *Node) bool {
		paths = append(paths, path)
		return true
	})
	return paths
}

func TestKeepChildrenLeavesForksAlone(t *testing.T) {
	original := New()
	for _, path := range []string{"/a/x/1", "/a/y/1", "/a/z", "/b/y", "/c/y"} {
		original.Make(path)
	}
	originalPaths := allPaths(&original)

	// Remove "y" from /a and /b in a fork, and then add to a subtree that was kept.
	fork := original.Fork()
	fork.KeepChildren(func(name string) bool { return name != "y" }, "/a", "/b", "/none")
	fork.Make("/a/x/2")

	want := []string{"/", "/a", "/a/x", "/a/x/1", "/a/x/2", "/a/z", "/b", "/c", "/c/y"}
	if got := allPaths(&fork); !slices.Equal(got, want) {
		t.Errorf("fork: got paths %q, want %q", got, want)
	}
	if fork.Len() != len(want) {
		t.Errorf("fork: Len = %d, want %d", fork.Len(), len(want))
	}
	if got := allPaths(&original); !slices.Equal(got, originalPaths) {
		t.Errorf("original: got paths %q, want %q", got, originalPaths)
	}
}
