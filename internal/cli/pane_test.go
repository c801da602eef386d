package cli

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	. "kstate/internal/testkit/clitest"
	"kstate/model"
)

// pane is kstate in a tmux terminal.
type pane struct {
	t      testing.TB
	socket string
}

// needTmux skips a test if there is no tmux, but fails it if CI=true or
// KSTATE_REQUIRE_KAFKA=1, as in .ci/run. It also skips with -short, which is used with the
// race detector. That makes kstate slow, and reports a race in Bubble Tea, whose key reader
// may run a moment longer than the program.
func needTmux(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: no terminals")
	}
	_, err := exec.LookPath("tmux")
	switch {
	case err == nil:
	case os.Getenv("CI") == "true" || os.Getenv("KSTATE_REQUIRE_KAFKA") == "1":
		t.Fatal("tmux is not there: ", err)
	default:
		t.Skip("tmux is not there: ", err)
	}
}

// openPane starts kstate in a terminal of the given size.
func openPane(t testing.TB, width, height int, args ...string) *pane {
	t.Helper()
	needTmux(t)
	p := &pane{t: t, socket: fmt.Sprintf("kstate-test-%d-%d", os.Getpid(), time.Now().UnixNano())}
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
	p.tmux(append(command, args...)...)
	t.Cleanup(func() {
		if t.Failed() {
			text, _ := p.capture()
			t.Logf("the pane at the end:\n%s", text)
		}
		_ = exec.Command("tmux", "-L", p.socket, "kill-server").Run() // fails if the server has already ended
	})
	return p
}

func (p *pane) tmux(args ...string) string {
	p.t.Helper()
	out, err := exec.Command("tmux", append([]string{"-L", p.socket}, args...)...).CombinedOutput()
	if err != nil {
		p.t.Fatalf("tmux %v: %v: %s", args, err, out)
	}
	return string(out)
}

// capture returns the text in the terminal. Any goroutine may call it.
func (p *pane) capture() (string, error) {
	out, err := exec.Command("tmux", "-L", p.socket, "capture-pane", "-p").Output()
	return string(out), err
}

// keys presses keys. The names are those of tmux.
func (p *pane) keys(keys ...string) {
	p.t.Helper()
	p.tmux(append([]string{"send-keys", "--"}, keys...)...)
}

// await waits until the terminal's text meets a condition.
func (p *pane) await(limit time.Duration, what string, shows func(text string) bool) {
	p.t.Helper()
	text := ""
	for end := time.Now().Add(limit); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		var err error
		if text, err = p.capture(); err == nil && shows(text) {
			return
		}
	}
	p.t.Fatalf("the pane did not show %s within %v:\n%s", what, limit, text)
}

// home waits for the first screen, which has the graphs of the whole cluster.
func (p *pane) home() {
	p.t.Helper()
	p.await(testTimeout, "the first screen", holding("[1 Home]"))
}

// ended waits until kstate has exited. It leaves the screen earlier, before it closes its files.
func (p *pane) ended() {
	p.t.Helper()
	p.await(testTimeout, "its end", func(string) bool { return p.tmux("display-message", "-p", "#{pane_dead}") == "1\n" })
}

// quiet waits until the terminal shows these words and has stopped changing.
func (p *pane) quiet(words ...string) {
	p.t.Helper()
	looks, last := 0, ""
	p.await(testTimeout, fmt.Sprintf("%q at rest", words), func(text string) bool {
		if looks++; text != last || !holding(words...)(text) {
			looks, last = 0, text
		}
		return looks > 15
	})
}

var dialogTitle = regexp.MustCompile(`╭─ [A-Z][a-z ]*|Elect leaders, for|Leaders per broker|enter keeps`)

// paneTitles are those in the frames of Home and Step, which look like a dialog's.
var paneTitles = regexp.MustCompile(`.*╮╭.*|├─ Leaders per broker`)

// leaveDialogs presses Escape until no dialog is open. After each one it waits for the effect: on a slow machine, one
// Escape too many would also leave the view below the dialogs.
func (p *pane) leaveDialogs() {
	p.t.Helper()
	for open := p.openDialogs(nil); len(open) > 0; open = p.openDialogs(open) {
		p.keys("Escape")
	}
}

// openDialogs returns the titles of the dialogs on a screen at rest. If before is not nil, it waits until they differ
// from those, or for a long time, because an Escape may only clear a dialog's filter.
func (p *pane) openDialogs(before []string) (titles []string) {
	p.t.Helper()
	looks, last := 0, ""
	giveUp := time.Now().Add(testTimeout / 4)
	p.await(testTimeout, "a screen at rest", func(text string) bool {
		if text != last {
			looks, last = 0, text
		}
		looks++
		titles = dialogTitle.FindAllString(paneTitles.ReplaceAllString(text, ""), -1)
		return looks > 3 && (before == nil || !slices.Equal(titles, before) || time.Now().After(giveUp))
	})
	return titles
}

// holding is a condition for await: the text contains all words.
func holding(words ...string) func(string) bool {
	return func(text string) bool {
		for _, w := range words {
			if !strings.Contains(text, w) {
				return false
			}
		}
		return true
	}
}

var (
	aNumber    = regexp.MustCompile(`^ ?(\d*)`)
	graphTitle = regexp.MustCompile(`\n│? *(Partitions|Replicas) `)
	stateWords = strings.NewReplacer("Partition", "", "Replica", "")
)

// graphCounts reads the number of members of each state in both graphs. It returns nil if one is
// not visible, or not known.
func graphCounts(text string) map[string]int {
	if m := halfGraphs.FindStringSubmatch(text); m != nil {
		return halfCounts(m[1:])
	}
	graphs := graphTitle.Split(text, 3)
	if len(graphs) < 3 {
		return nil
	}
	partitions, replicas := graphs[1], graphs[2]
	out := map[string]int{}
	for _, s := range model.PartitionStates {
		out[s.String()] = nodeCount(partitions, s.String())
	}
	for _, s := range model.ReplicaStates {
		out[s.String()] = nodeCount(replicas, s.String())
	}
	if slices.Contains(slices.Collect(maps.Values(out)), -1) {
		return nil
	}
	return out
}

// halfGraphs are those of only Online and Offline, side by side: the rest of each title, and the four numbers.
var halfGraphs = regexp.MustCompile(`\nPartitions(.*) Replicas(.*)\n┌─Online.*\n` + strings.Repeat(`.*?│ (\d*) .*?► (\d*) `, 2))

func halfCounts(parts []string) map[string]int {
	out := map[string]int{}
	count := func(state, title, online, offline string) {
		short := stateWords.Replace(state)
		text := map[string]string{"Online": online, "Offline": offline}[short]
		if m := regexp.MustCompile(`\+(\d+) ` + short + `\b`).FindStringSubmatch(title); m != nil {
			text = m[1]
		}
		out[state], _ = strconv.Atoi(text) // an empty box has no number
	}
	for _, s := range model.PartitionStates {
		count(s.String(), parts[0], parts[2], parts[3])
	}
	for _, s := range model.ReplicaStates {
		count(s.String(), parts[1], parts[4], parts[5])
	}
	return out
}

// nodeCount reads the number below the name of a state, or behind it in brackets; or is -1.
func nodeCount(graph, state string) int {
	lines := strings.Split(graph, "\n")
	name := regexp.MustCompile(`(?:\[|[│►◄┤┥╡ ] )(` + stateWords.Replace(state) + `)\b`)
	for y := range lines {
		at := name.FindStringSubmatchIndex(lines[y])
		if at == nil {
			continue
		}
		members := lines[y][at[3]:]
		if x := len([]rune(lines[y][:at[2]])); lines[y][at[0]] != '[' && y+1 < len(lines) {
			below := []rune(lines[y+1])
			members = string(below[min(x, len(below)):])
		}
		if strings.HasPrefix(strings.TrimPrefix(members, " "), "-") {
			return -1
		}
		n, _ := strconv.Atoi(aNumber.FindStringSubmatch(members)[1]) // an empty box has no number
		return n
	}
	return -1
}
