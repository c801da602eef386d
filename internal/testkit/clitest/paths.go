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

// Testdata is the directory of input files that the tests of several packages share.
var Testdata = ProjectRoot + "internal/cli/testdata/"

// CommandList is the path of a file with a line for each flag of each command. TestPromisedCommands
// keeps it complete.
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

// AbsolutePath is like filepath.Abs, but fails the test on an error.
func AbsolutePath(t testing.TB, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// MustReadFile is like os.ReadFile, but fails the test on an error.
func MustReadFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// UseTempContexts gives the test its own file of kstate contexts, and returns its path. It sets an
// environment variable, so the test can't be parallel.
func UseTempContexts(t *testing.T) (path string) {
	dir := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", dir)
	return filepath.Join(dir, "kstate", "contexts.json")
}

// Update is the -update flag of the tests that compare with generated files.
var Update = flag.Bool("update", false, "rewrite the generated pages, and add to the promised lists")
