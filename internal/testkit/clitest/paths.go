package clitest

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// ProjectRoot is the relative path of the folder with go.mod, with a slash at its end.
var ProjectRoot = findProjectRoot()

// Testdata is the folder of the files that several packages give to commands.
var Testdata = ProjectRoot + "internal/cli/testdata/"

// CommandList has a line for each flag of each command. TestPromisedCommands keeps it complete.
var CommandList = Testdata + "promised/commands.txt"

func findProjectRoot() string {
	const deepest = 8
	for depth := range deepest {
		dir := strings.Repeat("../", depth)
		if _, err := os.Stat(dir + "go.mod"); err == nil {
			return dir
		}
	}
	return "" // a test binary that runs as kstate may be started anywhere, and needs none of these files
}

func AbsolutePath(t testing.TB, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func Contents(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// OwnContexts gives a test a file of contexts of its own. Such a test can't be parallel.
func OwnContexts(t *testing.T) (path string) {
	dir := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", dir)
	return filepath.Join(dir, "kstate", "contexts.json")
}

var Update = flag.Bool("update", false, "rewrite the generated pages, and add to the promised lists")
