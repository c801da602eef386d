package cli

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/texttest"
	"kstate/internal/util/term"
)

// These helpers let terminal_test.go compare what a command prints on a terminal and in a pipe.

// runOnTerminal runs a command line on a color terminal of 80 columns.
func runOnTerminal(stdin string, args ...string) clitest.Output {
	var stdout, stderr strings.Builder
	terminal := &term.Terminal{Writer: &stdout, Width: 80, Colors: colorprofile.ANSI256}
	code := clitest.Execute(context.Background(), args, strings.NewReader(stdin), terminal, &stderr)
	return clitest.Output{Code: code, Out: stdout.String(), Err: stderr.String()}
}

var styleSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")

// neverPrinted must not appear in any output, once the colors are removed.
var neverPrinted = []string{
	"\x1b",   // any other escape sequence
	"\u202e", // the raw right-to-left override
	"%!",     // a broken format string
}

// A bothWays is the output of a command on a terminal, without its colors, and in a pipe.
type bothWays struct {
	t              *testing.T
	terminal, pipe string
}

// runBothWays runs a command on troubledTree, and checks the rules that hold for every command.
func runBothWays(t *testing.T, line string) bothWays {
	t.Helper()
	tree := troubledTree()
	args := strings.Fields(line + " --tree -")
	terminal := runOnTerminal(tree, args...)
	pipe := clitest.KstateWithInput(t, tree, args...)

	got := bothWays{t: t, terminal: styleSequence.ReplaceAllString(terminal.Out, ""), pipe: pipe.Out}
	if got.terminal == terminal.Out {
		t.Errorf("got no colors on the terminal; stderr: %s", terminal.Err)
	}
	if terminal.Code != pipe.Code {
		t.Errorf("got exit code %d on the terminal, want %d as in a pipe", terminal.Code, pipe.Code)
	}
	got.wantInNeither(neverPrinted...)
	checkWrappedAt80(t, got.terminal)
	return got
}

func (b bothWays) wantOnTerminal(phrasesInOrder ...string) {
	b.t.Helper()
	texttest.CheckInOrder(b.t, b.terminal, phrasesInOrder...)
}

func (b bothWays) wantInPipe(phrasesInOrder ...string) {
	b.t.Helper()
	texttest.CheckInOrder(b.t, b.pipe, phrasesInOrder...)
}

func (b bothWays) wantInNeither(phrases ...string) {
	b.t.Helper()
	checkOmits(b.t, "the terminal's output", b.terminal, phrases...)
	checkOmits(b.t, "the piped output", b.pipe, phrases...)
}

// checkWrappedAt80 checks the width of each line. Commands are exempt, so that they can be copied.
func checkWrappedAt80(t *testing.T, text string) {
	t.Helper()
	for line := range strings.Lines(text) {
		isCommand := strings.HasPrefix(strings.TrimSpace(line), "kstate ") || strings.Contains(line, ".sh ")
		if ansi.StringWidth(line) > 80 && !isCommand {
			t.Errorf("got a line wider than 80 columns: %s", line)
		}
	}
}
