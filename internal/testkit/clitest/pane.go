package clitest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
)

// A Pane is kstate running in a tmux terminal. A test presses keys and waits for text on the screen:
//
//	p := clitest.OpenPane(t, 120, 40, "lab")
//	p.Keys("Enter")
//	p.Await(clitest.Timeout, "the first demo", clitest.ContainsAll("press s"))
type Pane struct {
	T              testing.TB
	Socket         string // the name of its own tmux server's socket
	statusRequests int    // how often awaitStatus has pressed F12
}

// NeedTmux skips the test if tmux is missing, or fails it if CI=true or KSTATE_REQUIRE_KAFKA=1.
//
// It also skips with -short, which is used with the race detector. The detector makes kstate slow, and
// reports a race in Bubble Tea, whose key reader may outlive the program by a moment.
func NeedTmux(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: no terminals")
	}
	system.NeedUnix(t, "tmux")

	if _, err := exec.LookPath("tmux"); err != nil {
		if os.Getenv("CI") == "true" || os.Getenv("KSTATE_REQUIRE_KAFKA") == "1" {
			t.Fatal("tmux is not there: ", err)
		}
		t.Skip("tmux is not there: ", err)
	}
}

// OpenPane starts kstate in a terminal of the given size.
func OpenPane(t testing.TB, width, height int, args ...string) *Pane {
	t.Helper()
	NeedTmux(t)
	p := &Pane{T: t, Socket: fmt.Sprintf("kstate-test-%d-%d", os.Getpid(), time.Now().UnixNano())}
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	// Keep the screen after kstate exits. This must be set beforehand, because it may exit at once.
	config := filepath.Join(t.TempDir(), "tmux.conf")
	if err := os.WriteFile(config, []byte("set-option -g remain-on-exit on\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	newSession := []string{"-f", config, "new-session", "-d", "-x", strconv.Itoa(width), "-y", strconv.Itoa(height)}
	kstate := []string{"env", RunAsKstateEnv + "=1", "TERM=xterm-256color", testBinary}
	p.Tmux(slices.Concat(newSession, kstate, args)...)
	t.Cleanup(func() {
		if t.Failed() {
			text, _ := p.Capture()
			t.Logf("the pane at the end:\n%s", text)
		}
		_ = exec.Command("tmux", "-L", p.Socket, "kill-server").Run() // fails if the server has already ended
	})
	return p
}

// Tmux runs a tmux command on the pane's server, and returns its output.
func (p *Pane) Tmux(args ...string) string {
	p.T.Helper()
	out, err := exec.Command("tmux", append([]string{"-L", p.Socket}, args...)...).CombinedOutput()
	if err != nil {
		p.T.Fatalf("tmux %v: %v: %s", args, err, out)
	}
	return string(out)
}

// Capture returns the text in the terminal. Any goroutine may call it.
func (p *Pane) Capture() (string, error) {
	out, err := exec.Command("tmux", "-L", p.Socket, "capture-pane", "-p").Output()
	return string(out), err
}

// Keys presses keys, which have tmux's names, such as "Enter" or "C-u".
func (p *Pane) Keys(keys ...string) {
	p.T.Helper()
	p.Tmux(append([]string{"send-keys", "--"}, keys...)...)
}

// Await waits until the terminal's text meets a condition.
func (p *Pane) Await(limit time.Duration, what string, shows func(text string) bool) {
	p.T.Helper()
	text := ""
	shown := wait.Within(limit, func() bool {
		var err error
		text, err = p.Capture()
		return err == nil && shows(text)
	})
	if !shown {
		p.T.Fatalf("the pane did not show %s within %v:\n%s", what, limit, text)
	}
}

// AwaitHome waits for the first screen, which has the graphs of the whole cluster.
func (p *Pane) AwaitHome() {
	p.T.Helper()
	p.Await(Timeout, "the first screen", ContainsAll("[1 Home]"))
}

// AwaitExit waits until kstate has exited. The screen can't show that, because kstate leaves it before it
// closes its files.
func (p *Pane) AwaitExit() {
	p.T.Helper()
	p.Await(Timeout, "that kstate has exited", func(string) bool {
		return p.Tmux("display-message", "-p", "#{pane_dead}") == "1\n"
	})
}

// ContainsAll returns a condition for Await: that the screen contains all the given texts.
func ContainsAll(words ...string) func(string) bool {
	return func(text string) bool {
		for _, w := range words {
			if !strings.Contains(text, w) {
				return false
			}
		}
		return true
	}
}

// ClearLine is the key that empties a field.
const ClearLine = "C-u"

// AnswerDialog opens a dialog with key, waits for its title, and then presses keys.
func (p *Pane) AnswerDialog(key, title string, keys ...string) {
	p.T.Helper()
	p.Keys(key)
	p.Await(Timeout, "the dialog "+title, ContainsAll(title))
	p.Keys(keys...)
}

// PressAndAwait goes through steps, each of which is a key to press, followed by texts that must then appear:
//
//	p.PressAndAwait([][]string{{"f", "y apply"}, {"y", "That was the last demo"}})
func (p *Pane) PressAndAwait(steps [][]string) {
	p.T.Helper()
	for _, step := range steps {
		p.press(step[0], step[1:]...)
	}
}

// press presses a key, and waits until the screen contains the wanted texts.
func (p *Pane) press(key string, want ...string) {
	p.T.Helper()
	p.Keys(key)
	p.Await(Timeout, fmt.Sprintf("%q after the key %s", want, key), ContainsAll(want...))
}
