//go:build unix

package terminal_test

import (
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
)

// A lab in a pane serves its own ZooKeeper. That gives a test an independent view of the cluster: it
// reads the znodes with kstate state, as a clitest.ClusterState, and compares them with the screen.

var loopbackAddress = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// openLab runs kstate lab in a terminal, and waits until all partitions are online. It also returns the
// address of the lab's ZooKeeper.
func openLab(t *testing.T, size terminalSize, flags ...string) (pane *clitest.Pane, addr string) {
	t.Helper()
	args := append([]string{"lab", "--zookeeper-tick", "1000"}, flags...)
	pane = clitest.OpenPane(t, size.width, size.height, args...)
	pane.AwaitHome()
	waitForCounts(pane, stateCounts{"OnlinePartition": labPartitions, "OnlineReplica": labReplicas})

	screen, _ := pane.Capture()
	addr = loopbackAddress.FindString(screen)
	if addr == "" {
		t.Fatalf("found no address on the screen:\n%s", screen)
	}
	return pane, addr
}

func killBroker(pane *clitest.Pane, id string) {
	pane.T.Helper()
	pane.AnswerDialog("K", "Kill a broker", clitest.ClearLine, id, "y")
}

func startBroker(pane *clitest.Pane, id string) {
	pane.T.Helper()
	pane.AnswerDialog("S", "Start a broker", clitest.ClearLine, id, "y")
}

// A clusterCondition is a condition on the cluster as ZooKeeper shows it.
type clusterCondition = func(*clitest.ClusterState) bool

// online returns the condition that exactly this many partitions and replicas are online.
func online(partitions, replicas int) clusterCondition {
	return func(state *clitest.ClusterState) bool { return clitest.HasOnline(state, partitions, replicas) }
}

// ordersDeleted reports whether the default lab has finished deleting its topic orders.
func ordersDeleted(state *clitest.ClusterState) bool {
	return clitest.HasOnline(state, 3, 6) && len(state.Deletion.Queued) == 0
}

func isrOf(state *clitest.ClusterState, topic string, partition int32) []int32 {
	for i := range state.Partitions {
		if p := &state.Partitions[i]; p.Topic == topic && p.Partition == partition {
			return p.ISR
		}
	}
	return nil
}

func mustReadState(t testing.TB, addr string) *clitest.ClusterState {
	t.Helper()
	state, err := clitest.LiveState(t, addr)
	if err != nil {
		t.Fatal(err)
	}
	return &state
}

// countsOf returns the counts that the dashboard's graphs show for a cluster in the given state.
func countsOf(state *clitest.ClusterState) stateCounts {
	counts := stateCounts{}
	maps.Copy(counts, state.Counts.Partitions)
	maps.Copy(counts, state.Counts.Replicas)
	delete(counts, "unreadable")
	return counts
}

// waitForGraphsToMatch waits until ZooKeeper shows that an action is done, and then until the graphs
// show the same counts as ZooKeeper.
func waitForGraphsToMatch(pane *clitest.Pane, addr, action string, isDone clusterCondition) {
	t := pane.T
	t.Helper()
	clitest.AwaitState(t, addr, "the end of: "+action, isDone)

	start := time.Now()
	for {
		screen, err := pane.Capture()
		if err != nil {
			t.Fatal(err)
		}
		got := clitest.GraphCounts(screen)
		want := countsOf(mustReadState(t, addr))
		elapsed := time.Since(start).Round(time.Millisecond)

		if maps.Equal(got, want) {
			t.Logf("%s: the graphs matched after %v", action, elapsed)
			return
		}
		if elapsed > clitest.Timeout {
			t.Errorf("%s: after %v, the graphs show %v, want %v:\n%s", action, elapsed, got, want, screen)
			return
		}
	}
}

// checkScreenIsIntact waits until the lab is idle. It then checks that the screen has the terminal's
// height, that no line is too wide, and that the header and the graphs are in place.
func checkScreenIsIntact(pane *clitest.Pane, size terminalSize) {
	t := pane.T
	t.Helper()
	screen := pane.AwaitIdle()
	lines := linesOf(screen)

	if len(lines) != size.height {
		t.Errorf("got %d lines, want %d:\n%s", len(lines), size.height, screen)
	}
	for i, line := range lines {
		if width := ansi.StringWidth(line); width > size.width {
			t.Errorf("line %d has %d columns, want at most %d: %s", i+1, width, size.width, line)
		}
	}
	if !strings.HasPrefix(lines[0], " kstate ") || !strings.HasPrefix(lines[1], " LAB ") {
		t.Errorf("the header is damaged:\n%s", screen)
	}
	if clitest.GraphCounts(screen) == nil {
		t.Errorf("the graphs are damaged:\n%s", screen)
	}
}

func linesOf(screen string) []string { return strings.Split(strings.TrimSuffix(screen, "\n"), "\n") }
