//go:build real

package zookeeper_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// These tests check that kstate explains why a real ZooKeeper rejects a login, and that it copes with
// Kerberos tickets that expire. A login is the body of the Client section of a JAAS file.

// ZooKeeper 3.5 rejects a login by closing the connection, and 3.8 with an error code.
func TestRealDigestLoginFailuresAreExplained(t *testing.T) {
	newest := realkafka.Versions[0]
	oldest := realkafka.Versions[len(realkafka.Versions)-1]
	for _, version := range []string{newest, oldest} {
		t.Run(version, func(t *testing.T) {
			setup := realtest.NewSecuredSetup(t, version)
			setup.Digest()
			setup.ZooKeeperOptions = append(setup.ZooKeeperOptions, "-Dfile.encoding=UTF-8")
			c := startZooKeeperWithTopic(t, setup)

			nonASCII := clitest.PasswordLogin(clitest.DigestModule, "ann", "päss")
			checkLoginWorks(setup, "non-ASCII password", c.Connect, nonASCII)

			wrongPassword := clitest.PasswordLogin(clitest.DigestModule, "kafka", realtest.LoginSecret+"x")
			checkLoginFails(setup, c.Connect, wrongPassword, "as kafka with DIGEST-MD5", "the password is wrong")

			// A valid Kerberos login is the wrong mechanism for this server.
			kdc := realkafka.StartKDC(t)
			kdc.AddPrincipal("zookeeper/localhost")
			t.Setenv("KRB5_CONFIG", kdc.Config)
			kerberos := realtest.KeytabLogin("ann", kdc.AddPrincipal("ann"))
			checkLoginFails(setup, c.Connect, kerberos, "the server wants DIGEST-MD5")
		})
	}
}

func TestRealKerberosLoginFailuresAreExplained(t *testing.T) {
	setup := realtest.NewSecuredSetup(t, realkafka.Versions[0])
	setup.Kerberos()
	ticketCache := setup.UseTicketCache()
	c := startZooKeeperWithTopic(t, setup)

	brokerLogin := realtest.KeytabLogin("kafka/localhost", setup.Keytab)
	checkLoginWorks(setup, "server given by IP address", c.ZooKeepers[0].Addr+"/kafka", brokerLogin)
	checkLoginWorks(setup, "empty ticket cache and a keytab", c.Connect, brokerLogin+" useTicketCache=true")

	// A password is the wrong mechanism for this server.
	digestLogin := clitest.PasswordLogin(clitest.DigestModule, "kafka", realtest.LoginSecret)
	checkLoginFails(setup, c.Connect, digestLogin, "probably wants Kerberos")

	// A password change invalidates a keytab, until the new key is added to it.
	keytab := setup.KDC.AddPrincipal("ann")
	keytabLogin := realtest.KeytabLogin("ann", keytab)
	setup.KDC.Run("kadmin.local", "change_password", "-pw", realtest.LoginSecret, "ann")
	checkLoginFails(setup, c.Connect, keytabLogin,
		"as ann@KSTATE.TEST with the keytab "+keytab, "the keytab is out of date")
	setup.KDC.Run("kadmin.local", "ktadd", "-norandkey", "-k", keytab, "ann")
	checkLoginWorks(setup, "keytab with an old and a new key", c.Connect, keytabLogin)

	// For an expired ticket, kstate prints a kinit command that fixes the problem.
	cacheLogin := clitest.KerberosModule + " useTicketCache=true"
	setup.KDC.Run("kinit", "-c", ticketCache, "-l", "1s", "-k", "-t", keytab, "ann")
	time.Sleep(2 * time.Second)
	message := checkLoginFails(setup, c.Connect, cacheLogin,
		"as ann@KSTATE.TEST with the ticket cache", "the ticket expired")
	kinit := regexp.MustCompile(`Run: (kinit .*)`).FindStringSubmatch(message)
	if kinit == nil {
		t.Fatalf("the error suggests no kinit command: %s", message)
	}
	setup.KDC.Run("sh", "-c", "echo "+realtest.LoginSecret+" | "+kinit[1])
	checkLoginWorks(setup, "after the suggested kinit", c.Connect, cacheLogin)

	// kstate control refuses a listener on a host for which it has no keys.
	control := clitest.Kstate(t, "control", "--headless", "--zookeeper", c.Connect, "--jaas", setup.BrokerJAAS,
		"--listener", "SASL_PLAINTEXT://other:0", "--override", "security.inter.broker.protocol=SASL_PLAINTEXT")
	control.Check(t, clitest.ExitUsage, "", "kstate has the keys of kafka/localhost@KSTATE.TEST")

	// These Java properties make kstate request a ticket for the wrong service.
	wrongServices := []struct{ property, wantError string }{
		{"zookeeper.sasl.client.username=other", "does not know the service other/localhost@KSTATE.TEST"},
		{"zookeeper.server.principal=kafka/localhost", "the ticket is for kafka/localhost@KSTATE.TEST"},
	}
	for _, tt := range wrongServices {
		t.Setenv("KAFKA_OPTS", "-D"+tt.property)
		result := clitest.Kstate(t, "topics", "list", "--zookeeper", c.Connect, "--jaas", setup.BrokerJAAS)
		result.Check(t, clitest.ExitUnknown, "", tt.wantError)
	}
}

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

	ticketCache := setup.UseTicketCache()
	setup.KDC.Run("kinit", "-c", ticketCache, "-r", "1h", "-k", "-t", keytab, "ann")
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
		created.Check(t, clitest.ExitOK, "written", "")
		for _, dashboard := range dashboards {
			dashboard.Await(2*time.Minute, topic, clitest.ContainsAll(topic))
		}
	}

	// A new process can't use the expired cache, and the servers accept nobody without a login.
	withExpiredCache := clitest.Kstate(t, "topics", "list", "--properties", c.Properties)
	withExpiredCache.Check(t, clitest.ExitUnknown, "", "requires authentication")

	withoutLogin := clitest.Kstate(t, "topics", "list", "--properties", c.Properties, "--jaas", "none")
	withoutLogin.Check(t, clitest.ExitUnknown, "", "requires SASL authentication")

	servers, _, _ := strings.Cut(c.Connect, "/")
	lab := clitest.Kstate(t, "lab", "--headless", "--yes", "--zookeeper", servers)
	lab.Check(t, clitest.ExitUnknown, "", "simulated brokers have no login")
}

const existingTopic = "there"

// startZooKeeperWithTopic starts a ZooKeeper without brokers, and creates just enough world-readable
// znodes for "kstate topics list" to print existingTopic.
func startZooKeeperWithTopic(t *testing.T, setup *realtest.SecuredSetup) *realkafka.SecuredCluster {
	c := realkafka.StartSecured(t, setup.Jars, setup.Security)
	conn := realkafka.Dial(t, c.ZooKeepers[0].Addr)

	topicData := []byte(`{"version":1,"partitions":{"0":[1]}}`) // ignored in the parent znodes
	paths := []string{"", model.BrokersPath, model.BrokerIDsPath, model.TopicsPath, model.TopicPath(existingTopic)}
	for _, path := range paths {
		if _, err := conn.Create("/kafka"+path, topicData, 0, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// checkLoginWorks checks that a command succeeds with a login, and prints no warning.
func checkLoginWorks(setup *realtest.SecuredSetup, name, zooKeeper, login string) {
	t := setup.T
	t.Helper()
	jaasFile := setup.JAAS("works.jaas", "Client", login)
	result := clitest.Kstate(t, "topics", "list", "--zookeeper", zooKeeper, "--jaas", jaasFile)
	if result.Code != clitest.ExitOK || result.Err != "" {
		t.Errorf("%s: got exit code %d and stderr %q, want 0 and no stderr", name, result.Code, result.Err)
	}
}

// checkLoginFails tries a bad login in two ways. With --jaas, its failure is an error. From KAFKA_OPTS,
// it is only a warning, and the command continues without a login. Both messages must contain wantTexts
// and name the JAAS file. checkLoginFails returns the error message.
func checkLoginFails(setup *realtest.SecuredSetup, zooKeeper, login string, wantTexts ...string) string {
	t := setup.T
	t.Helper()
	jaasFile := setup.JAAS("tried.jaas", "Client", login)
	fromFlag := clitest.Kstate(t, "topics", "list", "--zookeeper", zooKeeper, "--jaas", jaasFile)
	t.Setenv("KAFKA_OPTS", clitest.JaasOption+jaasFile)
	fromEnv := clitest.Kstate(t, "topics", "list", "--zookeeper", zooKeeper)

	for _, want := range append(wantTexts, "section Client of "+jaasFile) {
		fromFlag.Check(t, clitest.ExitUnknown, "", want)
		fromEnv.Check(t, clitest.ExitOK, existingTopic, want)
	}
	checkNoPassword(t, "an error message", fromFlag.Err+fromEnv.Err)
	return fromFlag.Err
}
