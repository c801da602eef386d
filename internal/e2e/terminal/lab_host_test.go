//go:build unix

package terminal_test

import (
	"strings"
	"testing"

	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

func TestHostedLabIsNamedByControl(t *testing.T) {
	t.Parallel()
	at := Keeper(t).Addr()
	p := OpenPane(t, 80, 24, "control", "--zookeeper", at, "--listener", "127.0.0.1:"+FreePort(t))
	p.Await(Timeout, "the way out", Holding("[1 Home]", "kstate lab --zookeeper "+at))
	if said := Kstate(t, "audit", "--zookeeper", at).Err; !strings.Contains(said, "kstate lab --zookeeper "+at) {
		t.Errorf("audit says %q", said)
	}
}

func TestHostedLabPlaysTheDemos(t *testing.T) {
	t.Parallel()
	PlayDemosAt(t, Keeper(t).Addr())
}

func TestHostedLabEndsWithItsTerminal(t *testing.T) {
	t.Parallel()
	outside := Keeper(t)
	p, chroot := OpenHostedLab(t, outside.Addr())
	p.Tmux("kill-server")
	wait.For(t, "the removal", func() bool { return outside.Read(chroot).Missing })
}
