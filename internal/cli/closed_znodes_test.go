package cli

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// reportWithout is the tree file of a report, in which one znode may not be read.
func reportWithout(t *testing.T, report, path string) string {
	t.Helper()
	f := labtest.LoadTree(t, clitest.TreeFile(t, report))
	f.Znodes = slices.DeleteFunc(f.Znodes, func(z state.Znode) bool { return strings.HasPrefix(z.Path+"/", f.Chroot+path+"/") })
	f.Znodes = append(f.Znodes, state.Znode{Path: f.Chroot + path, Error: "NoAuth"})
	var tree strings.Builder
	if err := state.Write(&tree, f); err != nil {
		t.Fatal(err)
	}
	return tree.String()
}
