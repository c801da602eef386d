package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// projectRoot is the relative path of the folder with go.mod, with a slash at its end.
var projectRoot = findProjectRoot()

// testdata is the folder of the files that several packages give to commands.
var testdata = projectRoot + "internal/cli/testdata/"

// commandList has a line for each flag of each command. TestPromisedCommands keeps it complete.
var commandList = testdata + "promised/commands.txt"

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

func absolutePath(t testing.TB, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}
