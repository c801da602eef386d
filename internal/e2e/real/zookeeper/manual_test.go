//go:build real

package zookeeper_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// The README's one command must open the screen, logged in, for an operator who has no KAFKA_OPTS.
func TestRealReadmeOnKerberos(t *testing.T) {
	s := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	s.Kerberos()
	c := s.Start()
	t.Setenv("KAFKA_OPTS", "")
	t.Setenv("KRB5_CONFIG", s.KDC.Config) // stands in for /etc/krb5.conf
	examples := strings.NewReplacer("/etc/kafka/server.properties", c.Properties, "/etc/kafka/kafka_server_jaas.conf", s.BrokerJAAS)
	ran := false
	for _, command := range clitest.CommandsOf(t, "README.md") {
		if command.Runner != t.Name() {
			continue
		}
		ran = true
		p := clitest.OpenPane(t, 120, 30, command.Arguments(t, examples)...)
		p.Await(clitest.Timeout, "a healthy cluster", clitest.Holding("OBSERVE", "1 broker", "no problems"))
		p.Keys("a")
		p.Await(clitest.Timeout, "the broker's answer", clitest.Holding("No problems found"))
	}
	if !ran {
		t.Error("README.md has no block for this test")
	}
}
