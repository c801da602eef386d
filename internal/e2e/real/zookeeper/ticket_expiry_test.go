//go:build real

package zookeeper_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// Two dashboards must be able to reconnect after their first Kerberos tickets have expired. One has a
// keytab, and the other a renewable ticket in a cache that nobody refreshes.
func TestRealDashboardsOutliveKerberosTickets(t *testing.T) {
	const ticketLifetime = 20 * time.Second
	setup := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	setup.Kerberos()
	setup.Servers = 3
	setup.ZooKeeper["sessionRequireClientSASLAuth"] = "true"
	c := setup.Start()

	keytab := setup.KDC.AddPrincipal("ann", "-maxlife", ticketLifetime.String())
	keytabJAAS := setup.JAAS("ann.jaas", "Client", realtest.KeytabLogin("ann", keytab))
	withKeytab := clitest.OpenPane(t, 120, 40, "observe", "--properties", c.Properties, "--jaas", keytabJAAS)

	ticketCache := setup.UseTicketCache() // from now on, a kstate without --jaas logs in from that cache
	getRenewableTicket(setup.KDC, "ann", keytab, ticketCache)
	expiry := time.Now().Add(ticketLifetime + time.Second)
	withCache := clitest.OpenPane(t, 120, 40, "observe", "--properties", c.Properties)

	dashboards := []*clitest.Pane{withKeytab, withCache}
	for _, dashboard := range dashboards {
		dashboard.Await(time.Minute, "the cluster", clitest.ContainsAll("OBSERVE", "1 broker"))
	}
	time.Sleep(time.Until(expiry))

	// Restarting each server forces both to log in again. A new topic shows that they are up to date.
	for i, server := range c.ZooKeepers {
		server.Stop()
		server.Start()
		topic := fmt.Sprintf("after-restart-%d", i+1)
		created := clitest.Kstate(t, "topics", "create", "--topic", topic, "--replica-assignment", "1",
			"--yes", "--timeout", "0", "--properties", c.Properties, "--jaas", setup.BrokerJAAS)
		created.Check(t, clitest.ExitOK, "written", anyOutput)
		for _, dashboard := range dashboards {
			dashboard.Await(2*time.Minute, topic, clitest.ContainsAll(topic))
		}
	}

	// A new process can't use the expired cache, and the servers accept nobody without a login.
	withExpiredCache := clitest.Kstate(t, "topics", "list", "--properties", c.Properties)
	withExpiredCache.Check(t, clitest.ExitUnknown, anyOutput, "requires authentication")

	withoutLogin := clitest.Kstate(t, "topics", "list", "--properties", c.Properties, "--jaas", "none")
	withoutLogin.Check(t, clitest.ExitUnknown, anyOutput, "requires SASL authentication")

	servers, _, _ := strings.Cut(c.Connect, "/")
	lab := clitest.Kstate(t, "lab", "--headless", "--yes", "--zookeeper", servers)
	lab.Check(t, clitest.ExitUnknown, anyOutput, "simulated brokers have no login")
}
