//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// A hosted lab (kstate lab --zookeeper) keeps its simulated cluster in a chroot of the operator's own
// ZooKeeper. In these tests, clitest.StartEmptyZooKeeper starts that ZooKeeper, which is empty.

func TestCommandsSuggestHostedLabForEmptyZooKeeper(t *testing.T) {
	t.Parallel()
	addr := clitest.StartEmptyZooKeeper(t).Addr()
	suggestion := "kstate lab --zookeeper " + addr

	pane := clitest.OpenPane(t, 80, 24, "control", "--zookeeper", addr, "--listener", "127.0.0.1:0")
	waitForText(pane, "[1 Home]", suggestion)

	if got := clitest.Kstate(t, "audit", "--zookeeper", addr).Err; !strings.Contains(got, suggestion) {
		t.Errorf("audit printed %q, want it to contain %q", got, suggestion)
	}
}

func TestHostedLabPlaysTheDemos(t *testing.T) {
	t.Parallel()
	clitest.PlayDemosAt(t, clitest.StartEmptyZooKeeper(t).Addr())
}

func TestHostedLabRemovesItsChrootWhenTerminalCloses(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	pane, chroot := clitest.OpenHostedLab(t, zooKeeper.Addr())

	pane.Tmux("kill-server")

	wait.For(t, "the chroot is removed", func() bool { return zooKeeper.Read(chroot).Missing })
}
