//go:build real

package zookeeper_test

import (
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// The lab is kstate's simulated Kafka cluster. A hosted lab keeps its znodes in a real ZooKeeper, under
// a chroot of its own.

func TestRealHostedLabPlaysDemosAndScenarios(t *testing.T) {
	tests := []struct {
		name     string
		release  string
		ensemble bool
	}{
		{name: "ZooKeeper 3.4", release: "3.4.14"},
		{name: "ZooKeeper 3.10", release: "3.10.0"},
		{name: "an ensemble", release: realkafka.DefaultZooKeeper, ensemble: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			jars := realkafka.Require(t, "3.9.2").WithZooKeeper(tt.release)
			var servers string
			if tt.ensemble {
				ensemble := realkafka.StartSecured(t, jars, realkafka.Security{Servers: 3})
				servers = strings.TrimSuffix(ensemble.Connect, "/kafka")
			} else {
				servers = realkafka.StartZooKeeper(t, jars).Addr
			}

			t.Run("demos", func(t *testing.T) { clitest.PlayDemosAt(t, servers) })
			clitest.PlayScenariosAt(t, servers, script.Names())
		})
	}
}

func TestRealHostedLabSurvivesZooKeeperOutage(t *testing.T) {
	server := realkafka.StartZooKeeper(t, realkafka.Require(t, "3.9.2"))
	lab, chroot := clitest.OpenHostedLab(t, server.Addr)

	// Without its server, the lab reports the outage and can't be reset. Each step of PressAndAwait is a key,
	// and then the texts to wait for.
	server.Stop()
	lab.Await(clitest.Timeout, "the outage", clitest.ContainsAll("no connection", "health unknown"))
	lab.PressAndAwait([][]string{
		{"X", "y reset"},
		{"y", "does not answer"},
	})

	// When the server returns, the lab recovers and can delete a topic. Leaders may have moved, because a
	// broker that connects while the server starts may get no response and lose its session.
	server.Start()
	lab.Await(clitest.Timeout, "the recovery", clitest.ContainsAll("0 offline  0 under-replicated", "controller kstate"))
	lab.PressAndAwait([][]string{
		{"D", "Type to filter"},
		{"orders"},
		{"Enter", "y delete"},
		{"y", "2 topics"},
	})

	// If the lab can't remove its chroot on exit, it prints the command that does.
	server.Stop()
	lab.Keys("q")
	lab.Await(clitest.Timeout, "the cleanup command", clitest.ContainsAll("deleteall", chroot))
}
