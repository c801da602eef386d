//go:build unix

package terminal_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
)

// The tests in this package run kstate in a tmux pane (see clitest.Pane), press keys, and wait for text:
//
//	pane := clitest.OpenPane(t, 80, 24, "lab")        // the width, the height, and kstate's arguments
//	pane.AwaitHome()                                  // wait for the first screen
//	pane.AnswerDialog("K", "Kill a broker", "3", "y") // press K, wait for that dialog, and press 3 and y
//	pane.PressAndAwait([][]string{{"2", "clicks"}})   // in each row, press a key and wait for the texts
//	waitForText(pane, "orders")
//
// Outside a dialog, a digit opens the view with that number. The default lab has three brokers and the
// topics clicks, orders and visits.

// The size of the default lab.
const (
	labPartitions = 6
	labReplicas   = 15
)

// waitForText waits until the screen contains all the given texts.
func waitForText(pane *clitest.Pane, want ...string) {
	pane.T.Helper()
	pane.Await(clitest.Timeout, fmt.Sprintf("%q", want), clitest.ContainsAll(want...))
}

// waitForScreen waits until the screen meets a condition, which what describes.
func waitForScreen(pane *clitest.Pane, what string, condition func(screen string) bool) {
	pane.T.Helper()
	pane.Await(clitest.Timeout, what, condition)
}

// stateCounts maps states, such as "OnlinePartition", to the number of partitions or replicas in them.
type stateCounts = map[string]int

// waitForCounts waits until the dashboard's state graphs show the wanted counts, whatever the others
// are, and the screen also contains the given texts.
func waitForCounts(pane *clitest.Pane, want stateCounts, texts ...string) {
	pane.T.Helper()
	waitForScreen(pane, fmt.Sprintf("the counts %v and the texts %q", want, texts), func(screen string) bool {
		got := clitest.GraphCounts(screen)
		for state, count := range want {
			if got[state] != count {
				return false
			}
		}
		return clitest.ContainsAll(texts...)(screen)
	})
}

// captureWithStyles returns the screen with its escape sequences for colors and attributes.
func captureWithStyles(pane *clitest.Pane) string { return pane.Tmux("capture-pane", "-e", "-p") }

// pidOf returns the ID of the process that tmux has started in a pane.
func pidOf(pane *clitest.Pane) int {
	pane.T.Helper()
	return mustParsePID(pane.T, pane.Tmux("display-message", "-p", "#{pane_pid}"))
}

func mustParsePID(t testing.TB, text string) int {
	t.Helper()
	pid, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil {
		t.Fatal(err)
	}
	return pid
}

// testBinary returns the path of the test binary, which acts as kstate if clitest.RunAsKstateEnv is set.
func testBinary(t *testing.T) string {
	t.Helper()
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// startCluster starts the default lab inside the test's process, for a kstate in a pane to connect to.
// It also returns the address of the lab's ZooKeeper.
func startCluster(t *testing.T) (cluster *labtest.Lab, addr string) {
	t.Helper()
	cluster = labtest.Start(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	return cluster, cluster.Cluster().Addr()
}

type terminalSize struct{ width, height int }

func (s terminalSize) String() string { return fmt.Sprintf("%dx%d", s.width, s.height) }

var (
	smallTerminal = terminalSize{80, 24}
	largeTerminal = terminalSize{160, 50}
)

// testSizes returns the sizes at which to repeat a test.
func testSizes() []terminalSize {
	if rounds.Thorough() {
		return []terminalSize{smallTerminal, largeTerminal}
	}
	return []terminalSize{smallTerminal}
}
