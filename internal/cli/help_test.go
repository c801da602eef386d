package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/term"
)

// helpText returns the output of kstate help for a command or a help topic.
func helpText(t *testing.T, name string) string {
	t.Helper()
	return runKstate(t, "help "+name).wantExit(exitOK).stdout
}

// checkWidth checks that no line of help is too wide. Examples are exempt, because they aren't wrapped.
func checkWidth(t *testing.T, help, examples string, width int) {
	t.Helper()
	for line := range strings.SplitSeq(help, "\n") {
		if len(line) > width && !strings.Contains(examples, line) {
			t.Errorf("wider than %d columns: %q", width, line)
		}
	}
}

func TestHelpAndVersion(t *testing.T) {
	tests := []struct{ line, wantStdout string }{
		{"help", "\nInspect a cluster:\n"},
		{"--help", "\nInspect a cluster:\n"},
		{"help topics list", "Usage:\n  kstate topics list [flags]\n"},
		{"topics describe x --help", "Usage:\n  kstate topics describe [TOPIC...] [flags]\n"},
		{"topics --help", "\n  describe "},
		{"state -h", "--limit N"},
		{"state --tree --help", "--limit N"},
		{"state --nonsense --help", "--limit N"},
		{"--version", "kstate "},
		{"version", "go1."},
	}
	for _, tt := range tests {
		runKstate(t, tt.line).wantExit(exitOK).wantInStdout(tt.wantStdout)
	}

	// After "--", --help is an ordinary argument.
	got := runKstate(t, "topics describe --tree", reportFile("14-delete-zero-partition-topic.json"), "--", "--help")
	got.wantExit(exitError).wantInStderr("no such topic: --help")
}

func TestHelpInPipeFits80Columns(t *testing.T) {
	var visit func(c *cobra.Command)
	visit = func(c *cobra.Command) {
		checkWidth(t, helpText(t, commandName(c)), c.Example, 80)
		for _, sub := range c.Commands() {
			visit(sub)
		}
	}
	visit(commands())

	for _, topic := range helpTopics() {
		checkWidth(t, helpText(t, topic.name), "", 80)
	}

	if rows := strings.Count(runKstate(t, "check --help").stdout, "\n"); rows > 50 {
		t.Errorf("check --help: got %d rows, want at most 50", rows)
	}
}

func TestHelpFitsNarrowTerminal(t *testing.T) {
	var out strings.Builder
	run(t.Context(), []string{"check", "--help"}, console{out: &term.Terminal{Writer: &out, Width: 60}, err: &out})
	checkWidth(t, out.String(), checkCommand().Example, 60)
}

func TestHelpNamesEveryFlag(t *testing.T) {
	for _, c := range leafCommands(commands()) {
		words := strings.Fields(helpText(t, commandName(c)))
		for _, f := range flagsOf(c) {
			if !slices.Contains(words, "--"+f.Name) {
				t.Errorf("the help of %s lacks --%s", commandName(c), f.Name)
			}
		}
	}
}

// Wrapping must not break a flag such as --solution after one of its dashes.
func TestHelpKeepsFlagsInOnePiece(t *testing.T) {
	for _, c := range leafCommands(commands()) {
		runKstate(t, "help "+commandName(c)).wantNotInStdout("-\n")
	}
}

func TestHelpAndReadmeShareIntroduction(t *testing.T) {
	readme := mustReadFile(t, clitest.ProjectRoot+"README.md")
	help := runKstate(t, "--help").stdout

	sentence, _, _ := strings.Cut(help, "\n")
	if !strings.HasPrefix(readme, "# kstate\n\n"+sentence+"\n") {
		t.Errorf("README.md does not begin with %q", sentence)
	}

	const example = "kstate replay server.log"
	checkContains(t, "README.md", readme, example)
	checkContains(t, "--help", help, example)
}
