package znodes

import (
	"math/rand/v2"
	"testing"
)

func TestAFinderFindsWhatFindFinds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	path := func(parts ...string) (path string) {
		for range random.IntN(5) {
			path += parts[random.IntN(len(parts))]
		}
		return path
	}
	for range 100 {
		tree := New()
		for range 20 {
			tree.Make(path("/a", "/ab", "/b"))
		}
		finder := tree.Finder()
		for range 100 {
			if p := path("/a", "/ab", "/b", "/", "a"); finder.Find(p) != tree.Find(p) {
				t.Fatalf("they differ in %q", p)
			}
		}
	}
}
