//go:build unix

package terminal_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// These tests cover how the dashboard treats the terminal itself: exits, hangups, sizes and colors. They
// run kstate lab in tmux (see helpers_test.go).

// openShell starts a shell in a small terminal, with additional environment variables. In the shell,
// $KSTATE runs kstate.
func openShell(t *testing.T, env ...string) *clitest.Pane {
	t.Helper()
	clitest.NeedTmux(t)
	pane := &clitest.Pane{T: t, Socket: fmt.Sprintf("kstate-shell-%d-%d", os.Getpid(), time.Now().UnixNano())}
	newSession := []string{"-f", os.DevNull, "new-session", "-d", "-x", "80", "-y", "24"}
	baseEnv := []string{"env", clitest.RunAsKstateEnv + "=1", "TERM=xterm-256color", "PS1=$ ", "KSTATE=" + testBinary(t)}
	pane.Tmux(slices.Concat(newSession, baseEnv, env, []string{"sh"})...)
	t.Cleanup(func() {
		if t.Failed() {
			screen, _ := pane.Capture()
			t.Logf("the pane at the end:\n%s", screen)
		}
		_ = exec.Command("tmux", "-L", pane.Socket, "kill-server").Run()
	})

	waitForText(pane, "$")
	return pane
}

func waitForLab(pane *clitest.Pane) {
	pane.T.Helper()
	pane.AwaitHome()
	waitForCounts(pane, stateCounts{"OnlineReplica": labReplicas})
}

// childOf returns the ID of a process's only child.
func childOf(t *testing.T, pid int) int {
	t.Helper()
	out, err := exec.Command("pgrep", "-P", strconv.Itoa(pid)).Output()
	if err != nil {
		t.Fatalf("look for the child of %d: %v", pid, err)
	}
	return mustParsePID(t, string(out))
}

// The dashboard runs in a child process, so that its parent can restore the terminal after a crash. In
// the test binary, SIGUSR1 causes a panic, and SIGUSR2 a fatal runtime error.
func TestTerminalIsRestoredHoweverKstateEnds(t *testing.T) {
	t.Parallel()
	const exited0, exited1 = "\nended 0", "\nended 1" // printed by the shell
	tests := []struct {
		name    string
		key     string         // if set, the key to press
		signal  syscall.Signal // otherwise, the signal to send
		toChild bool           // send it to the child instead of the parent
		want    []string
	}{
		{name: "q", key: "q", want: []string{exited0}},
		{name: "ctrl-c", key: "C-c", want: []string{exited0}},
		{name: "SIGTERM", signal: syscall.SIGTERM, want: []string{exited0}},
		{name: "SIGHUP", signal: syscall.SIGHUP, want: []string{exited0}},
		{name: "SIGINT", signal: syscall.SIGINT, want: []string{exited0}},
		{name: "SIGQUIT", signal: syscall.SIGQUIT, want: []string{"crashed: SIGQUIT", "report is in", exited1}},
		{name: "SIGKILL to the parent", signal: syscall.SIGKILL, want: []string{"the parent process was killed"}},
		{name: "SIGKILL to the child", signal: syscall.SIGKILL, toChild: true, want: []string{"killed from outside", exited1}},
		{
			name:    "panic in a goroutine",
			signal:  syscall.SIGUSR1,
			toChild: true,
			want:    []string{"crashed: panic: on demand", "report is in", exited1},
		},
		{
			name:    "fatal runtime error",
			signal:  syscall.SIGUSR2,
			toChild: true,
			want:    []string{"crashed: fatal error: sync: unlock", "report is in", exited1},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pane, pid := startLabInShell(t)
			if tt.toChild {
				pid = childOf(t, pid)
			}

			if tt.key != "" {
				pane.Keys(tt.key)
			} else if err := syscall.Kill(pid, tt.signal); err != nil {
				t.Fatal(err)
			}

			waitForText(pane, tt.want...)
			checkTerminalIsRestored(pane)
		})
	}
}

// startLabInShell runs kstate lab from a shell, and returns the ID of kstate's parent process. The shell
// saves the terminal's settings in $before, and prints "ended" and the exit code afterwards.
func startLabInShell(t *testing.T) (pane *clitest.Pane, pid int) {
	t.Helper()
	dir := t.TempDir()
	pidFile := filepath.Join(dir, "pid")
	pane = openShell(t, "PIDFILE="+pidFile, "TMPDIR="+dir)
	pane.Keys("before=$(stty -g); sh -c 'echo $$ >$PIDFILE; exec $KSTATE lab'; echo ended $?", "Enter")
	waitForLab(pane)

	// If Bubble Tea ends within its first second, it queries the terminal. The shell gets the reply if
	// that is slow, or if the parent was killed. Nothing signals the end of that second.
	time.Sleep(time.Second)

	text, err := os.ReadFile(pidFile)
	if err != nil {
		t.Fatal(err)
	}
	return pane, mustParsePID(t, string(text))
}

// checkTerminalIsRestored checks the terminal of startLabInShell after kstate has ended.
func checkTerminalIsRestored(pane *clitest.Pane) {
	pane.T.Helper()
	pane.Keys(`test "$before" = "$(stty -g)" && echo sane`, "Enter")
	waitForText(pane, "\nsane")

	const modes = "alternate=#{alternate_on} cursor=#{cursor_flag} mouse=#{mouse_any_flag} keypad=#{keypad_cursor_flag}"
	got := strings.TrimSpace(pane.Tmux("display-message", "-p", modes))
	if want := "alternate=0 cursor=1 mouse=0 keypad=0"; got != want {
		pane.T.Errorf("got the terminal modes %q, want %q", got, want)
	}
}

func TestLabEndsWhenTerminalCloses(t *testing.T) {
	t.Parallel()
	pane, addr := openLab(t, smallTerminal)
	pid := pidOf(pane)

	pane.Tmux("kill-server")

	wait.For(t, "the end of the process", func() bool { return syscall.Kill(pid, 0) != nil })
	if conn, err := net.DialTimeout("tcp", addr, time.Second); err == nil {
		conn.Close()
		t.Error("the lab's ZooKeeper still accepts connections")
	}
}

func TestDashboardFollowsTerminalSize(t *testing.T) {
	t.Parallel()
	pane, _ := openLab(t, smallTerminal)
	resize := func(size terminalSize) {
		pane.Tmux("resize-window", "-x", strconv.Itoa(size.width), "-y", strconv.Itoa(size.height))
	}

	for _, size := range []terminalSize{{160, 50}, {100, 30}, {80, 24}, {200, 60}, {80, 24}} {
		resize(size)
		waitForScreen(pane, "the graphs at "+size.String(), func(screen string) bool {
			lines := linesOf(screen)
			if len(lines) != size.height {
				return false
			}
			header := lines[1]
			fillsWidth := strings.HasSuffix(header, "connected") && ansi.StringWidth(header) == size.width
			return fillsWidth && clitest.GraphCounts(screen)["OnlineReplica"] == labReplicas
		})
		checkScreenIsIntact(pane, size)
	}

	// A smaller terminal shows the counts without graphs, and a tiny one only a notice.
	resize(terminalSize{70, 20})
	waitForText(pane, "Replicas   15 Online", "q quit")
	resize(terminalSize{40, 10})
	waitForText(pane, "Terminal too small.", "but has 40x10")

	resize(smallTerminal)
	waitForCounts(pane, stateCounts{"OnlineReplica": labReplicas})
	checkScreenIsIntact(pane, smallTerminal)
}

func TestColorsCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	// This matches the escape sequences that set a foreground or background color.
	colorSequence := regexp.MustCompile(`\x1b\[[0-9;]*(3[0-7]|4[0-7]|9[0-7]|[34]8;[25])[0-9;]*m`)
	tests := []struct {
		name      string
		env       []string
		command   string
		wantColor bool
	}{
		{name: "default", command: "$KSTATE lab", wantColor: true},
		{name: "NO_COLOR", env: []string{"NO_COLOR=1"}, command: "$KSTATE lab"},
		{name: "flag", command: "$KSTATE lab --no-color"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pane := openShell(t, tt.env...)
			pane.Keys(tt.command, "Enter")
			waitForLab(pane)

			if got := colorSequence.MatchString(captureWithStyles(pane)); got != tt.wantColor {
				t.Errorf("the screen has colors = %t, want %t", got, tt.wantColor)
			}

			pane.Keys("q")
			waitForScreen(pane, "the shell", func(screen string) bool { return clitest.GraphCounts(screen) == nil })
		})
	}
}
