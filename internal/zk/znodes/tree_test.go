package znodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/model/znode"
)

// Trees share their nodes after a fork. This test forks and changes them at random, and checks that
// each ends up with only its own changes.
func TestForksAreIndependent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		trees := []*trackedTree{{tree: New(), want: map[string]string{"/": ""}}}
		names := rapid.SampledFrom([]string{"a", "b", "c", "d"})

		for step := range rapid.IntRange(1, 80).Draw(t, "steps") {
			tree := rapid.SampledFrom(trees).Draw(t, "tree")
			path := "/" + strings.Join(rapid.SliceOfN(names, 1, 4).Draw(t, "path"), "/")
			data := fmt.Sprint(step)
			switch rapid.IntRange(0, 5).Draw(t, "action") {
			case 0:
				trees = append(trees, tree.fork())
			case 1:
				tree.remove(t, path)
			case 2:
				tree.edit(t, path, data)
			default:
				tree.add(t, path, data)
			}
		}

		for _, tree := range trees {
			tree.check(t)
		}
	})
}

// A trackedTree applies each change both to a Tree and to a plain map, for comparison.
type trackedTree struct {
	tree Tree
	want map[string]string // the data at each path
}

func (tt *trackedTree) has(path string) bool {
	_, ok := tt.want[path]
	return ok
}

func (tt *trackedTree) fork() *trackedTree {
	return &trackedTree{tree: tt.tree.Fork(), want: maps.Clone(tt.want)}
}

// remove removes a znode with its descendants.
func (tt *trackedTree) remove(t *rapid.T, path string) {
	removed := tt.tree.Remove(path) != nil
	if removed != tt.has(path) {
		t.Fatalf("Remove(%s): got success = %v, want %v", path, removed, tt.has(path))
	}
	maps.DeleteFunc(tt.want, func(other, _ string) bool {
		return other == path || strings.HasPrefix(other, path+"/")
	})
}

func (tt *trackedTree) edit(t *rapid.T, path, data string) {
	node := tt.tree.Edit(path)
	found := node != nil
	if found != tt.has(path) {
		t.Fatalf("Edit(%s): got success = %v, want %v", path, found, tt.has(path))
	}
	if found {
		node.Data = []byte(data)
		tt.want[path] = data
	}
}

// add adds a znode unless it exists. That must fail if its parent is missing.
func (tt *trackedTree) add(t *rapid.T, path, data string) {
	if tt.has(path) {
		return
	}
	added := tt.tree.Add(path, &Node{Data: []byte(data)}) != nil
	if hasParent := tt.has(znode.ParentPath(path)); added != hasParent {
		t.Fatalf("Add(%s): got success = %v, want %v", path, added, hasParent)
	}
	if added {
		tt.want[path] = data
	}
}

func (tt *trackedTree) check(t *rapid.T) {
	got := map[string]string{}
	var visited []string
	tt.tree.Walk("/", func(path string, node *Node) bool {
		got[path] = string(node.Data)
		visited = append(visited, path)
		return true
	})

	if !maps.Equal(got, tt.want) {
		t.Fatalf("got znodes %v, want %v", got, tt.want)
	}
	if tt.tree.Len() != len(got) {
		t.Fatalf("Len = %d, want %d", tt.tree.Len(), len(got))
	}
	if !slices.IsSortedFunc(visited, comparePaths) {
		t.Fatalf("Walk visited %v, want parents first and siblings in name order", visited)
	}
}

func comparePaths(a, b string) int {
	return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/"))
}

func TestMalformedAndMissingPathsFindNothing(t *testing.T) {
	tree := New()
	tree.Add("/a", &Node{})

	for _, path := range []string{"", "a", "//", "/a/", "/a//b", "/b"} {
		if tree.Find(path) != nil {
			t.Errorf("Find(%q) returned a node, want nil", path)
		}
		if tree.Edit(path) != nil {
			t.Errorf("Edit(%q) returned a node, want nil", path)
		}
		if tree.Remove(path) != nil {
			t.Errorf("Remove(%q) returned a node, want nil", path)
		}
	}

	// The root can't be removed either.
	if tree.Remove("/") != nil {
		t.Error(`Remove("/") returned a node, want nil`)
	}
	if tree.Len() != 2 {
		t.Errorf("Len = %d, want 2 for the root and /a", tree.Len())
	}
}
