package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/realkafka"
)

// The README's one command must open the screen, logged in, for an operator who has no KAFKA_OPTS.
func TestRealReadmeOnKerberos(t *testing.T) {
	s := newSecuredSetup(t, realkafka.Versions[0])
	s.kerberos()
	c := s.start()
	t.Setenv("KAFKA_OPTS", "")
	t.Setenv("KRB5_CONFIG", s.kdc.Config) // stands in for /etc/krb5.conf
	examples := strings.NewReplacer("/etc/kafka/server.properties", c.Properties, "/etc/kafka/kafka_server_jaas.conf", s.brokerJAAS)
	ran := false
	for _, command := range commandsOf(t, "README.md") {
		if command.runner != t.Name() {
			continue
		}
		ran = true
		p := openPane(t, 120, 30, command.arguments(t, examples)...)
		p.await(testTimeout, "a healthy cluster", holding("OBSERVE", "1 broker", "nothing wrong"))
		p.keys("a")
		p.await(testTimeout, "the broker's answer", holding("Nothing is wrong"))
	}
	if !ran {
		t.Error("README.md has no block for this test")
	}
}
