package clitest

import (
	"os"
	"strings"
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
