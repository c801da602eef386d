package replay

import (
	"os"

	"kstate/internal/cluster/paste"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// HoldsTree reports whether path looks like input for --tree: a tree file, a bundle or pasted tool
// output. It doesn't open a pipe, because that could block.
func HoldsTree(path string) bool {
	from := userfile.Path(path)
	if !isRegularFile(path) && !from.IsDir() {
		return false
	}

	recognized, err := userfile.Parse(TreeFileOf(from), limit.Tree, paste.Recognizes)
	return err == nil && recognized
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
