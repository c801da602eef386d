package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kstate/internal/testkit/clitest"
	"kstate/internal/util/term"
)

func helpText(t *testing.T, name string) string {
	t.Helper()
	o := clitest.Kstate(t, strings.Fields("help "+name)...)
	o.Check(t, exitOK, "", "")
	return o.Out
}

func checkWidth(t *testing.T, help, examples string, width int) {
	t.Helper()
	for line := range strings.SplitSeq(help, "\n") {
		if len(line) > width && !strings.Contains(examples, line) {
			t.Errorf("wider than %d columns: %q", width, line)
		}
	}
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
	if rows := strings.Count(clitest.Kstate(t, "check", "--help").Out, "\n"); rows > 50 {
		t.Errorf("check --help has %d rows", rows)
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
