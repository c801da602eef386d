//go:build unix

package terminal_test

import (
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
)

// These tests run kstate without arguments in terminals that lack something. If it can't show its
// dashboard, it must print the demos instead.

// openWrapped runs kstate through a command such as env, which gets the program as its last argument.
func openWrapped(t *testing.T, wrapper ...string) *clitest.Pane {
	pane := clitest.OpenPane(t, 120, 150, "version") // only to get a pane, whose command is then replaced
	respawn := []string{"respawn-pane", "-k", "env", clitest.RunAsKstateEnv + "=1"}
	pane.Tmux(slices.Concat(respawn, wrapper, []string{testBinary(t)})...)
	return pane
}

func TestDemosOnADumbTerminal(t *testing.T) {
	t.Parallel()

	pane := openWrapped(t, "env", "TERM=dumb")

	waitForText(pane, "Demo 1 of 3", "Demo 2 of 3")
}

func TestDemosWithoutAKeyboard(t *testing.T) {
	t.Parallel()
	if exec.Command("setsid", "-w", "true").Run() != nil {
		t.Skip("this needs setsid of util-linux")
	}

	// In a session of its own, kstate can't fall back on /dev/tty for its input.
	pane := openWrapped(t, "sh", "-c", `setsid -w "$0" </dev/null`)

	waitForText(pane, "Demo 1 of 3", "Demo 2 of 3")
}

func TestSelectedRowShowsWithoutTERM(t *testing.T) {
	t.Parallel()
	pane := openWrapped(t, "env", "-u", "TERM")
	pane.AwaitHome()

	pane.Keys("2") // the list of topics, which starts with clicks

	reverseVideoRow := regexp.MustCompile(`\x1b\[(\d+;)*7m.*clicks`)
	waitForScreen(pane, "the selection", func(string) bool { return reverseVideoRow.MatchString(captureWithStyles(pane)) })
}
