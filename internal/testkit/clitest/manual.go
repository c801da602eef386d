package clitest

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// These helpers extract the example commands from the Markdown manual, so that tests can run them.

var (
	// runnerComment matches the comment above a code block that needs more than a lab. It names the
	// script or test that runs the block.
	runnerComment = regexp.MustCompile(`^<!-- (\S+) runs the next block`)
	inlineCommand = regexp.MustCompile("`((?:kstate|go|make|bash|sudo)(?: [^`]*)?)`")
)

// ManualCommand is a command line in the manual.
type ManualCommand struct {
	Line   string
	Runner string // the script or test that runs it; empty for the manual's general test
}

// CommandsOf returns the commands in a page's code blocks and inline code. page is relative to ProjectRoot.
func CommandsOf(t *testing.T, page string) []ManualCommand {
	t.Helper()
	var commands []ManualCommand
	var fence string // the line that opened the current code block; empty outside of one
	var runner string
	for line := range strings.Lines(string(MustReadFile(t, ProjectRoot+page))) {
		line = strings.TrimSpace(line)
		inBlock := fence != ""
		switch {
		case inBlock && line == "```":
			fence = ""
			runner = ""
		case inBlock:
			if command := commandInBlock(fence, line); command != "" {
				commands = append(commands, ManualCommand{Line: command, Runner: runner})
			}
		case strings.HasPrefix(line, "```"):
			fence = line
		case runnerComment.MatchString(line):
			runner = runnerComment.FindStringSubmatch(line)[1]
		default:
			for _, match := range inlineCommand.FindAllStringSubmatch(line, -1) {
				commands = append(commands, ManualCommand{Line: match[1]})
			}
		}
	}
	return commands
}

// commandInBlock returns the command on a line of a code block, without prompt and comment, or "".
func commandInBlock(fence, line string) string {
	command, hasPrompt := strings.CutPrefix(line, "$ ")
	command, _, _ = strings.Cut(command, " # ")
	switch fence {
	case "```", "```bash", "```sh":
		return strings.TrimSpace(command)
	case "```console":
		if hasPrompt { // the other lines are output
			return strings.TrimSpace(command)
		}
	}
	return ""
}

// Arguments returns the arguments of a kstate command. It makes paths in the repository absolute, and
// uses examples to replace the placeholders for the reader's cluster and files. It fails the test if a
// word that may be an address is not replaced, so that no test contacts a host from the manual.
func (c ManualCommand) Arguments(t *testing.T, examples *strings.Replacer) []string {
	t.Helper()
	words := strings.Fields(strings.Replace(c.Line, "go run ./cmd/kstate", "kstate", 1))
	if words[0] != "kstate" {
		t.Fatalf("nothing runs %q: put it into a block below a line that names its runner", c.Line)
	}

	for i, word := range words {
		if _, err := os.Stat(ProjectRoot + word); err == nil && strings.Contains(word, "/") {
			words[i] = AbsolutePath(t, ProjectRoot+word)
			continue // on Windows the path has a colon, but it is not an address
		}

		words[i] = examples.Replace(word)
		if words[i] == word && strings.Contains(word, ":") {
			t.Fatalf("%q: %s may be an address, and only those of the test's own cluster are used", c.Line, word)
		}
	}
	return words[1:]
}
