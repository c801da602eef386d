package clitest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
)

// Pane is kstate in a tmux terminal.
type Pane struct {
	T      testing.TB
	Socket string
	syncs  int // how often sync has asked
}

// NeedTmux skips a test if there is no tmux, but fails it if CI=true or
// KSTATE_REQUIRE_KAFKA=1, as in the real stages. It also skips with -short, which is used with the
// race detector. That makes kstate slow, and reports a race in Bubble Tea, whose key reader
// may run a moment longer than the program.
func NeedTmux(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: no terminals")
	}
	system.NeedUnix(t, "tmux")
	_, err := exec.LookPath("tmux")
	switch {
	case err == nil:
	case os.Getenv("CI") == "true" || os.Getenv("KSTATE_REQUIRE_KAFKA") == "1":
		t.Fatal("tmux is not there: ", err)
	default:
		t.Skip("tmux is not there: ", err)
	}
}

// OpenPane starts kstate in a terminal of the given size.
func OpenPane(t testing.TB, width, height int, args ...string) *Pane {
	t.Helper()
	NeedTmux(t)
	p := &Pane{T: t, Socket: fmt.Sprintf("kstate-test-%d-%d", os.Getpid(), time.Now().UnixNano())}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	// The setting must be there before kstate starts, which may end at once.
	config := filepath.Join(t.TempDir(), "tmux.conf")
	if err := os.WriteFile(config, []byte("set-option -g remain-on-exit on\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	command := []string{"-f", config, "new-session", "-d", "-x", strconv.Itoa(width), "-y", strconv.Itoa(height),
		"env", AsCommand + "=1", "TERM=xterm-256color", self}
	p.Tmux(append(command, args...)...)
	t.Cleanup(func() {
		if t.Failed() {
			text, _ := p.Capture()
			t.Logf("the pane at the end:\n%s", text)
		}
		_ = exec.Command("tmux", "-L", p.Socket, "kill-server").Run() // fails if the server has already ended
	})
	return p
}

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

// Keys presses keys. The names are those of tmux.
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

// Home waits for the first screen, which has the graphs of the whole cluster.
func (p *Pane) Home() {
	p.T.Helper()
	p.Await(Timeout, "the first screen", Holding("[1 Home]"))
}

// Ended waits until kstate has exited. It leaves the screen earlier, before it closes its files.
func (p *Pane) Ended() {
	p.T.Helper()
	p.Await(Timeout, "its end", func(string) bool { return p.Tmux("display-message", "-p", "#{pane_dead}") == "1\n" })
}

// Holding is a condition for Await: the text contains all words.
func Holding(words ...string) func(string) bool {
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

// Asked opens a dialog with key, waits for it, and presses the other keys.
func (p *Pane) Asked(key, title string, keys ...string) {
	p.T.Helper()
	p.Keys(key)
	p.Await(Timeout, "the dialog "+title, Holding(title))
	p.Keys(keys...)
}

// Follow presses the key that each step begins with, and waits for its texts.
func (p *Pane) Follow(steps [][]string) {
	for _, step := range steps {
		p.Keys(step[0])
		p.Await(Timeout, "after "+step[0], Holding(step[1:]...))
	}
}
