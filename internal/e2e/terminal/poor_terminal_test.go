//go:build unix

package terminal_test

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
)

// openBehind runs kstate behind a command such as env, which gets the program as its last argument.
func openBehind(t *testing.T, wrapper ...string) *clitest.Pane {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	p := clitest.OpenPane(t, 120, 150, "version")
	p.Tmux(slices.Concat([]string{"respawn-pane", "-k", "env", clitest.AsCommand + "=1"}, wrapper, []string{self})...)
	return p
}

func TestDemosOnADumbTerminal(t *testing.T) {
	t.Parallel()
	openBehind(t, "env", "TERM=dumb").Await(clitest.Timeout, "the demos", clitest.Holding("Demo 1 of 3", "Demo 2 of 3"))
}

func TestDemosWithoutAKeyboard(t *testing.T) {
	t.Parallel()
	if exec.Command("setsid", "-w", "true").Run() != nil {
		t.Skip("this needs setsid of util-linux")
	}
	p := openBehind(t, "sh", "-c", `setsid -w "$0" </dev/null`)
	p.Await(clitest.Timeout, "the demos", clitest.Holding("Demo 1 of 3", "Demo 2 of 3"))
}

func TestSelectedRowShowsWithoutTERM(t *testing.T) {
	t.Parallel()
	p := openBehind(t, "env", "-u", "TERM")
	p.Await(clitest.Timeout, "Home", clitest.Holding("[1 Home]"))
	p.Keys("2")
	reversedRow := regexp.MustCompile(`\x1b\[(\d+;)*7m.*clicks`)
	p.Await(clitest.Timeout, "the selection", func(string) bool { return reversedRow.MatchString(p.Tmux("capture-pane", "-e", "-p")) })
}
