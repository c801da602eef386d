//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

func TestHostedLabIsNamedByControl(t *testing.T) {
	t.Parallel()
	at := clitest.Keeper(t).Addr()
	p := clitest.OpenPane(t, 80, 24, "control", "--zookeeper", at, "--listener", "127.0.0.1:0")
	p.Await(clitest.Timeout, "the way out", clitest.Holding("[1 Home]", "kstate lab --zookeeper "+at))
	if said := clitest.Kstate(t, "audit", "--zookeeper", at).Err; !strings.Contains(said, "kstate lab --zookeeper "+at) {
		t.Errorf("audit says %q", said)
	}
}

func TestHostedLabPlaysTheDemos(t *testing.T) {
	t.Parallel()
	clitest.PlayDemosAt(t, clitest.Keeper(t).Addr())
}

func TestHostedLabEndsWithItsTerminal(t *testing.T) {
	t.Parallel()
	outside := clitest.Keeper(t)
	p, chroot := clitest.OpenHostedLab(t, outside.Addr())
	p.Tmux("kill-server")
	wait.For(t, "the removal", func() bool { return outside.Read(chroot).Missing })
}
