package znodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/model"
)

// twin is a tree and what must be in it: the data of each path.
type twin struct {
	tree Tree
	want map[string]string
}

func (w *twin) check(t *rapid.T) {
	got := map[string]string{}
	var order []string
	w.tree.Walk("/", func(path string, n *Node) bool {
		got[path], order = string(n.Data), append(order, path)
		return true
	})
	if !maps.Equal(got, w.want) {
		t.Fatalf("got %v, want %v", got, w.want)
	}
	if w.tree.Len() != len(got) {
		t.Fatalf("%d znodes, want %d", w.tree.Len(), len(got))
	}
	parents := slices.Clone(order)
	slices.SortFunc(parents, func(a, b string) int { return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/")) })
	if !slices.Equal(order, parents) {
		t.Fatalf("visited in the order %v", order)
	}
}

// TestForksAreIndependent forks trees again and again and changes them all in random ways.
func TestForksAreIndependent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		all := []*twin{{New(), map[string]string{"/": ""}}}
		name := rapid.SampledFrom([]string{"a", "b", "c", "d"})
		for step := range rapid.IntRange(1, 80).Draw(t, "steps") {
			w := rapid.SampledFrom(all).Draw(t, "tree")
			path := "/" + strings.Join(rapid.SliceOfN(name, 1, 4).Draw(t, "path"), "/")
			_, there := w.want[path]
			_, parent := w.want[model.ParentPath(path)]
			data := fmt.Sprint(step)
			switch rapid.IntRange(0, 5).Draw(t, "what") {
			case 0:
				all = append(all, &twin{w.tree.Fork(), maps.Clone(w.want)})
			case 1:
				got := w.tree.Remove(path)
				if (got != nil) != there {
					t.Fatalf("remove %s: %v", path, got)
				}
				maps.DeleteFunc(w.want, func(p, _ string) bool { return p == path || strings.HasPrefix(p, path+"/") })
			case 2:
				n := w.tree.Edit(path)
				if (n != nil) != there {
					t.Fatalf("edit %s: %v", path, n)
				}
				if there {
					n.Data, w.want[path] = []byte(data), data
				}
			default:
				if there {
					continue
				}
				if got := w.tree.Add(path, &Node{Data: []byte(data)}); (got != nil) != parent {
					t.Fatalf("add %s: %v", path, got)
				}
				if parent {
					w.want[path] = data
				}
			}
		}
		for _, w := range all {
			w.check(t)
		}
	})
}

func TestOddPaths(t *testing.T) {
	tree := New()
	tree.Add("/a", &Node{})
	for _, path := range []string{"", "a", "//", "/a/", "/a//b", "/b"} {
		if tree.Find(path) != nil || tree.Edit(path) != nil || tree.Remove(path) != nil {
			t.Errorf("there is something at %q", path)
		}
	}
	if tree.Remove("/") != nil || tree.Len() != 2 {
		t.Error("the root was removed")
	}
}

func TestWatchesAreUsedUpOnce(t *testing.T) {
	var w Watches
	w.Add(0, "/a", model.OpExists)
	w.Add(0, "/a", model.OpChildren)
	if w.Fire(0, "/a/b", model.NodeCreated) || !w.Fire(0, "/a", model.NodeChildrenChanged) || w.Fire(0, "/a", model.NodeChildrenChanged) {
		t.Error("a change of the children concerns only who has read them, and once")
	}
	if w.Watching("/a", model.OpChildren) || !w.Watching("/a", model.OpGet) {
		t.Error("the other watch is still there")
	}
	w.Add(0, "/a", model.OpChildren)
	fork := w
	if !w.Fire(1, "/a", model.NodeDeleted) || w.Fire(1, "/a", model.NodeDeleted) {
		t.Error("a deletion uses up both watches, and is told once")
	}
	if !fork.Watching("/a", model.OpChildren) {
		t.Error("the fork has lost a watch")
	}
}
