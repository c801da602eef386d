package znodes

import (
	"slices"
	"testing"
)

func TestKeepChildrenLeavesForksAlone(t *testing.T) {
	paths := func(tree *Tree) (list []string) {
		tree.Walk("/", func(path string, _ *Node) bool { list = append(list, path); return true })
		return list
	}
	whole := New()
	for _, path := range []string{"/a/x/1", "/a/y/1", "/a/z", "/b/y", "/c/y"} {
		whole.Make(path)
	}
	before, part := paths(&whole), whole.Fork()
	part.KeepChildren(func(name string) bool { return name != "y" }, "/a", "/b", "/none")
	part.Make("/a/x/2")
	want := []string{"/", "/a", "/a/x", "/a/x/1", "/a/x/2", "/a/z", "/b", "/c", "/c/y"}
	if got := paths(&part); !slices.Equal(got, want) || part.Len() != len(want) {
		t.Errorf("%d znodes: %v", part.Len(), got)
	}
	if got := paths(&whole); !slices.Equal(got, before) {
		t.Errorf("the original has become %v", got)
	}
}
