//go:build real

package zookeeper_test

import (
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

func TestRealHostedLab(t *testing.T) {
	for name, start := range map[string]func(*testing.T) string{
		"ZooKeeper 3.4": func(t *testing.T) string { return realkafka.StartZooKeeper(t, realkafka.Require(t, "2.2.2")).Addr },
		"ZooKeeper 3.8": func(t *testing.T) string { return realkafka.StartZooKeeper(t, realkafka.Require(t, "3.9.2")).Addr },
		"an ensemble": func(t *testing.T) string {
			return strings.TrimSuffix(realkafka.StartSecured(t, realkafka.Require(t, "3.9.2"), realkafka.Security{Servers: 3}).Connect, "/kafka")
		},
	} {
		t.Run(name, func(t *testing.T) {
			servers := start(t)
			t.Run("demos", func(t *testing.T) { clitest.PlayDemosAt(t, servers) })
			clitest.PlayScenariosAt(t, servers, script.Names())
		})
	}
}

func TestRealHostedLabOutlastsItsServer(t *testing.T) {
	server := realkafka.StartZooKeeper(t, realkafka.Require(t, "3.9.2"))
	p, chroot := clitest.OpenHostedLab(t, server.Addr)
	server.Stop()
	p.Await(clitest.Timeout, "the loss", clitest.Holding("no connection", "health unknown"))
	p.Follow([][]string{{"X", "y reset"}, {"y", "does not answer"}})
	server.Start()
	// A broker that connects while the server starts may get no answer and lose its session, so leaders may have moved.
	p.Await(clitest.Timeout, "the return", clitest.Holding("0 offline  0 under-replicated", "controller kstate"))
	p.Follow([][]string{{"D", "Type to filter"}, {"orders"}, {"Enter", "y delete"}, {"y", "2 topics"}})
	server.Stop()
	p.Keys("q")
	p.Await(clitest.Timeout, "the command", clitest.Holding("deleteall", chroot))
}
