//go:build real

package zookeeper_test

import (
	"os"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// The README's command for a Kerberos cluster must open the dashboard, logged in to both ZooKeeper and
// the broker, for an operator who has no KAFKA_OPTS.
func TestRealReadmeOnKerberos(t *testing.T) {
	setup := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	setup.Kerberos()
	c := setup.Start()
	t.Setenv("KAFKA_OPTS", "")
	t.Setenv("KRB5_CONFIG", setup.KDC.Config) // stands in for /etc/krb5.conf
	examplePaths := strings.NewReplacer(
		"/etc/kafka/server.properties", c.Properties,
		"/etc/kafka/kafka_server_jaas.conf", setup.BrokerJAAS,
	)

	// An HTML comment in the README names this test as the runner of a code block.
	found := false
	for _, command := range clitest.CommandsOf(t, "README.md") {
		if command.Runner != t.Name() {
			continue
		}
		found = true

		dashboard := clitest.OpenPane(t, 120, 30, command.Arguments(t, examplePaths)...)
		dashboard.Await(clitest.Timeout, "a healthy cluster", clitest.ContainsAll("OBSERVE", "1 broker", "No problems found"))

		// The broker logs each login. Only a later round of queries can show the new topic's size.
		clitest.Kstate(t, "topics", "create", "later", "--replica-assignment", "1", "--yes", "--zookeeper-only",
			"--properties", c.Properties, "--jaas", setup.BrokerJAAS).Check(t, clitest.ExitOK, "", "")
		logins := countLogins(t, c)
		dashboard.Keys("2")
		dashboard.Await(clitest.Timeout, "the new topic's size", clitest.ContainsAll("later", " 0 B"))
		if later := countLogins(t, c); later != logins || logins == 0 {
			t.Errorf("the broker had logged %d logins, and %d after more queries; want no new ones", logins, later)
		}
	}
	if !found {
		t.Error("README.md has no block for this test")
	}
}

// countLogins returns how many Kerberos logins the broker has logged.
func countLogins(t *testing.T, c *realkafka.SecuredCluster) int {
	log, err := os.ReadFile(c.BrokerLogPath())
	if err != nil {
		t.Fatal(err)
	}
	return strings.Count(string(log), "Successfully authenticated client")
}
