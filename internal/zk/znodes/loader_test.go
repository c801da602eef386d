package znodes

import (
	"math/rand/v2"
	"testing"

	"kstate/model"
)

func TestALoaderBuildsWhatApplyBuilds(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		applied, loaded := New(), New()
		loader := loaded.Loader()
		for i := range 40 {
			z := model.Znode{Data: []byte{byte(i)}, Missing: random.IntN(10) == 0}
			for range 1 + random.IntN(5) {
				z.Path += []string{"/a", "/ab", "/b"}[random.IntN(3)]
			}
			applied.Apply(&z)
			loader.Apply(&z)
		}
		Diff(&applied, &loaded, func(z model.Znode) { t.Fatalf("they differ in %s", z.Path) })
		if applied.Len() != loaded.Len() {
			t.Fatalf("%d znodes, want %d", loaded.Len(), applied.Len())
		}
	}
}
