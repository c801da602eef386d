package clitest

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	// runner is the line above a block that needs more than a lab. It names the script or the test that runs it.
	runner     = regexp.MustCompile(`^<!-- (\S+) runs the next block`)
	codeSpan   = regexp.MustCompile("`((?:kstate|go|make|bash|sudo)(?: [^`]*)?)`")
	shellBlock = regexp.MustCompile("^```(bash|sh|console)?$")
)

// ManualCommand is a command line of a page.
type ManualCommand struct {
	Line   string
	Runner string // empty for TestTheCommandsOfTheManual
}

// CommandsOf finds the commands in the blocks and in the sentences of a page.
func CommandsOf(t *testing.T, page string) (found []ManualCommand) {
	t.Helper()
	var fence, by string
	for line := range strings.Lines(string(Contents(t, ProjectRoot+page))) {
		switch line = strings.TrimSpace(line); {
		case fence != "" && line == "```":
			fence, by = "", ""
		case fence != "":
			command, prompted := strings.CutPrefix(line, "$ ")
			if command, _, _ = strings.Cut(command, " # "); command != "" && shellBlock.MatchString(fence) && (prompted || fence != "```console") {
				found = append(found, ManualCommand{strings.TrimSpace(command), by})
			}
		case strings.HasPrefix(line, "```"):
			fence = line
		case runner.MatchString(line):
			by = runner.FindStringSubmatch(line)[1]
		default:
			for _, m := range codeSpan.FindAllStringSubmatch(line, -1) {
				found = append(found, ManualCommand{Line: m[1]})
			}
		}
	}
	return found
}

// Arguments are those of a command line of the manual, with what stands for the reader's cluster and files replaced.
func (c ManualCommand) Arguments(t *testing.T, examples *strings.Replacer) []string {
	t.Helper()
	words := strings.Fields(strings.Replace(c.Line, "go run ./cmd/kstate", "kstate", 1))
	if words[0] != "kstate" {
		t.Fatalf("nothing runs %q: put it into a block below a line that names its runner", c.Line)
	}
	for i, word := range words {
		if _, err := os.Stat(ProjectRoot + word); err == nil && strings.Contains(word, "/") {
			words[i] = AbsolutePath(t, ProjectRoot+word) // on Windows it has a colon, and is no address
			continue
		}
		if words[i] = examples.Replace(word); strings.Contains(word, ":") && words[i] == word {
			t.Fatalf("%q: %s may be an address, and only those of the test's own cluster are used", c.Line, word)
		}
	}
	return words[1:]
}
